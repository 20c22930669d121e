import { shellSequence, shellWord, type LocalizedText } from '@etcd-ops/texts';
import type { MemberStart } from './member-start.ts';
import { renderEnvironment } from './render.ts';

/**
 * Returns the commands to run on the host of a member that rejoins. They move the old data aside instead of deleting it, because no other
 * copy may exist. The data directory itself stays in place, because it may be a mount point, and it already has the right owner for etcd.
 */
export function rejoinCommands(start: MemberStart, files: string | undefined): LocalizedText {
  const { name, dataDir } = start;
  // Also show the member's address, because a member that never started has no name, only an id.
  const address = new URL(start.advertisePeerUrls[0]!).host;
  const settings = files ?? '/etc/etcd/etcd.env';
  const lines = (hint: string): string =>
    `  # ${hint}\n  ${shellSequence(['systemctl stop etcd', moveAside(dataDir)], '\n  ')}`;
  const environment = files === undefined ? `\n\n${renderEnvironment(start).trimEnd()}\n` : '';
  return {
    en: `On the host of ${name} (${address}):\n${lines('for a static pod: move its manifest elsewhere, wait until the pod has stopped, and run only the mv command')}\n  # then start etcd with the settings in ${settings}${files === undefined ? ':' : ''}${environment}`,
    zh: `在 ${name} 的主机（${address}）上执行：\n${lines('若为静态 Pod：移走其清单，等它结束后只执行 mv')}\n  # 然后用 ${settings} 中的设置启动 etcd${files === undefined ? '：' : ''}${environment}`,
  };
}

function moveAside(dataDir: string): string {
  const data = shellWord(`${dataDir}/member`);
  return `mv ${data} ${data}.lost-$(date +%Y%m%dT%H%M%S)`;
}
