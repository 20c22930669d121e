import type { StatusAnswer } from '@etcd-ops/bus';
import { formatBytes, shellLine, type Language } from '@etcd-ops/texts';

const SHOWN_MAX = 3;

/**
 * Lists the restored data that was left on the disk of a restorer service. This data does not endanger any backup, so it is not reported as
 * a problem.
 */
export function renderOldRestores(
  { host, count, bytes, largest }: NonNullable<StatusAnswer['oldRestores']>,
  { language, verbose }: { language: Language; verbose: boolean },
): string {
  const head = {
    en: `Old restores on ${host}: ${count}, with ${formatBytes(bytes)} of unencrypted data. To remove them, run on that host:`,
    zh: `${host} 上有 ${count} 份旧的恢复结果，含 ${formatBytes(bytes)} 未加密数据。可在该主机上删除：`,
  };
  const used = {
    en: 'was changed or used by an etcd after the restore, and may still be needed',
    zh: '已被修改或被 etcd 使用过，可能仍然需要',
  };
  const more = { en: '  --verbose shows more.', zh: '  --verbose 可显示更多。' };
  const lines = (verbose ? largest : largest.slice(0, SHOWN_MAX)).map(
    (one) => `  ${formatBytes(one.bytes)}  ${one.command ?? `${shellLine([one.path])} ${used[language]}`}`,
  );
  return [head[language], ...lines, ...(lines.length < largest.length ? [more[language]] : [])].join('\n');
}
