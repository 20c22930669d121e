import { keptFilesFolder, type RebuildPlan } from '@etcd-ops/actions/hosts';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { flagName } from '../options/define-command.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { bucketUrl } from '../store/bucket-url.ts';

const FILE_STATE_NOTES = {
  new: { en: '', zh: '' },
  same: { en: ' (already exists)', zh: '（已存在）' },
  replaced: { en: ' (REPLACES the existing file)', zh: '（将替换现有文件）' },
  skipped: { en: ' (NOT written: unexpected location)', zh: '（不写入：不是预期的位置）' },
};

/**
 * Returns the lines of a recovery plan that concern new hosts. The lines say which new members (`standIns`) replace lost members. They also
 * list the files, such as certificates and manifests, that are restored onto freshly installed hosts. A file that is restored onto several
 * hosts is listed once.
 */
export function newHostsLines({ hosts, standIns }: RebuildPlan): LocalizedText[] {
  const [newMembers, replaced] = [standIns.hosts, standIns.replaced].map((members) =>
    members
      .map(({ name, peerUrls }) => `${name} (${peerUrls[0]})`)
      .toSorted()
      .join(', '),
  );
  const standInLines = [
    { en: `New members: ${newMembers}.`, zh: `新成员：${newMembers}。` },
    {
      en: `The new members replace these old members, which do not respond and must stay shut down: ${replaced}.`,
      zh: `它们将替代以下成员；这些成员没有响应，且必须保持停机：${replaced}。`,
    },
  ];
  const fileEntries = hosts.flatMap(({ name, restoredFiles: { files = [], skipped = [] } = {} }) => [
    ...files
      // A directory is listed only if it replaces something.
      .filter(({ type, state }) => type !== 'directory' || state === 'replaced')
      .map(({ path, state }) => ({ name, path, state })),
    ...skipped.map((path) => ({ name, path, state: 'skipped' as const })),
  ]);
  // Group twice: first collect the hosts of each file, and then collect the files that have the same list of hosts under one heading.
  const byFile = Map.groupBy(
    fileEntries.toSorted((left, right) => left.path.localeCompare(right.path)),
    ({ path, state }) => state + path,
  );
  const byHosts = Map.groupBy(byFile.values(), (entriesOfFile) => entriesOfFile.map(({ name }) => name).join(', '));
  const fileLines = [...byHosts].flatMap(([names, files]) => [
    { en: `Files from the backups for ${names}:`, zh: `从备份写入 ${names} 的文件：` },
    ...files.map(([file]) => ({
      en: `  ${file!.path}${FILE_STATE_NOTES[file!.state].en}`,
      zh: `  ${file!.path}${FILE_STATE_NOTES[file!.state].zh}`,
    })),
  ]);
  return [...(replaced === '' ? [] : standInLines), ...fileLines];
}

export function keptFilesLines({ hosts, record }: RebuildPlan): LocalizedText[] {
  const folder = keptFilesFolder(record.keptAs);
  const hasReplaced = hosts.some(({ restoredFiles }) => restoredFiles?.files.some(({ state }) => state === 'replaced'));
  return hasReplaced
    ? [{ en: `The replaced files are kept in ${folder}.`, zh: `被替换的文件保留在 ${folder} 中。` }]
    : [];
}

/** Returns the `etcd-ops init` command that sets up a host to back up the recovered cluster into this repository. */
export function initLine(options: RepositoryOptions & { fromFile?: string }): string {
  const keys = ['storeEndpoint', 'storeRegion', 'storeAccount', 'storeAddressing', 'clusterName'] as const;
  const flags = keys.flatMap((key) =>
    options[key] === undefined || (key === 'storeAddressing' && options[key] === 'auto')
      ? []
      : [`--${flagName(key)}`, options[key]],
  );
  return shellLine([
    'sudo',
    'etcd-ops',
    'init',
    ...(options.fromFile === undefined ? ['--bucket', bucketUrl(options), ...flags] : []),
    '--replace-cluster',
  ]);
}
