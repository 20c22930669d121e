import { chmod, chown, stat } from 'node:fs/promises';
import { isEtcdOpsError, orError, writeFileAtomic } from '@etcd-ops/core';
import { readYaml } from '@etcd-ops/service-kit/settings-files';
import { ownText, shellLine } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { Pair, Scalar, type Document } from 'yaml';
import { readConfigText } from '../settings/config-file.ts';
import { emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { emitHosts } from '../recover/hosts-report.ts';
import { rehearseOnHosts, type Rehearsal } from '../recover/rehearse-on-hosts.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';

const QUESTION = {
  en: 'To rehearse a recovery without changing anything, name an SSH login on a host of etcd (user@host; empty skips this):',
  zh: '若要演练恢复（不做任何改动），请给出一台 etcd 主机的 SSH 登录（user@host；留空则跳过）：',
};
const COMMENT = {
  en: ' The hosts on which `recover` works. `etcd-ops check --recovery` tries them.',
  zh: ' `recover` 所操作的主机；可用 `etcd-ops check --recovery` 测试。',
};

/**
 * Rehearses a recovery on the hosts of --ssh, or offers to do so on a workstation. It saves all hosts in the configuration file, because
 * any one may be the only survivor.
 * @param config The `--config` flag for printed commands; empty for a default file.
 * @returns The hosts that were tried, as `member=destination`.
 * @throws EtcdOpsError of the recovery's plan, for the hosts of --ssh.
 */
export async function rehearseSsh(
  plan: InitPlan,
  context: InitContext,
  config: readonly string[],
): Promise<string[] | undefined> {
  const { given, draft, warnings, signal } = context;
  const isShown = given.output !== 'json';
  // If the file now names another cluster, drop its saved hosts. Otherwise `recover` would change the hosts of the wrong cluster.
  if (!given.plan && (draft.earlier.get('clusterName')?.[0] ?? plan.name) !== plan.name) {
    await saveHosts(draft.path, []);
  }
  if (given.plan && (given.ssh === undefined || plan.stored === undefined)) return undefined;
  if (given.ssh === undefined && (plan.etcd !== undefined || (await hasSavedHosts(draft.path)))) return undefined;

  const { sudoPasswordFile } = given;
  const rehearse = async (ssh: string[]): Promise<Rehearsal> =>
    await rehearseOnHosts({ ...(await draft.options()), ssh, ...(sudoPasswordFile && { sudoPasswordFile }) }, signal);
  const rehearsal = given.ssh === undefined ? await askAndRehearse(context, rehearse) : await rehearse(given.ssh);
  if (rehearsal === undefined) {
    const command = shellLine(['etcd-ops', 'init', ...config, '--ssh', 'user@host']);
    const hint = {
      en: `No recovery was rehearsed. \`${command}\` does that, and saves the hosts for the commands that alerts print.`,
      zh: `尚未演练恢复。\`${command}\` 可进行演练，并保存各主机，供告警中的命令使用。`,
    };
    if (isShown) emitText(ownText(hint));
    return undefined;
  }
  warnings.push(...rehearsal.warnings);
  const hosts = rehearsal.hosts.map(({ name, host }) => `${name}=${host}`);
  if (!given.plan) await saveHosts(draft.path, hosts);
  if (isShown) {
    emitText(
      ownText({ en: 'The plan of a recovery succeeds on these hosts:', zh: '已在以下主机上成功生成恢复计划：' }),
    );
    emitHosts(rehearsal.hosts);
  }
  return hosts;
}

/**
 * Asks for ssh hosts and rehearses a recovery on them. A failure does not end the set-up, because after a disaster the hosts may be gone.
 */
async function askAndRehearse(
  { ask }: InitContext,
  rehearse: (ssh: string[]) => Promise<Rehearsal>,
): Promise<Rehearsal | undefined> {
  for (;;) {
    const answer = await ask.text(QUESTION);
    if (answer === undefined) return undefined;
    const ssh = answer
      .replace(/^(?:--)?ssh\s+/, '')
      .split(/[\s,，]+/)
      .filter(Boolean);
    if (ssh.length === 0) return undefined;
    const rehearsal = await orError(() => rehearse(ssh));
    if (!isEtcdOpsError(rehearsal)) return rehearsal;
    if (rehearsal.code === 'CANCELLED') throw rehearsal;
    const { message, remedy } = failureTexts(rehearsal);
    say(message);
    say(remedy);
  }
}

async function readDocument(path: string): Promise<Document> {
  return readYaml(await readConfigText(path), { schema: 'failsafe', uniqueKeys: false }).document;
}

async function hasSavedHosts(path: string): Promise<boolean> {
  const document = await readDocument(path);
  return document.has('ssh') || document.hasIn(['recover', 'ssh']);
}

async function saveHosts(path: string, hosts: readonly string[]): Promise<void> {
  const document = await readDocument(path);
  document.delete('ssh');
  if (document.hasIn(['recover', 'ssh'])) document.deleteIn(['recover', 'ssh']);
  const key = Object.assign(new Scalar('ssh'), { commentBefore: ownText(COMMENT), spaceBefore: true });
  if (hosts.length > 0) document.add(new Pair(key, document.createNode(hosts)));
  const { uid, gid, mode } = await stat(path);
  await writeFileAtomic(path, Buffer.from(document.toString({ lineWidth: 0 })));
  await chown(path, uid, gid);
  await chmod(path, mode);
}
