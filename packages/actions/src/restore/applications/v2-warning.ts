import { keyText, Warning } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';

const NAMES_MAX = 5;

/** Where the old data lies. `host` is set if that is not on this machine. */
interface OldData {
  host?: string | undefined;
  dataDir: string;
  walDir?: string | undefined;
}

/** Returns the first top-level names among keys of the v2 API. */
export function v2NamesOf(keys: readonly { key: string }[]): string[] {
  return [...new Set(keys.map(({ key }) => key.split('/', 2).join('/')))].toSorted().slice(0, NAMES_MAX);
}

/** Names the keys of the v2 API that a restore drops, and the command that saves them. Without names, it is unknown whether there are any. */
export function v2Warning(names: readonly string[], { host, dataDir, walDir }: OldData): Warning {
  const log = walDir === undefined ? [] : ['--wal-dir', walDir];
  const words = [...(host === undefined ? [] : ['sudo']), 'etcd-ops', 'v2', 'export', dataDir, ...log, '-o', 'json'];
  return new Warning('v2KeysLost', {
    names: [...names.map((name) => keyText(Buffer.from(name))), ...(names.length < NAMES_MAX ? [] : ['...'])],
    host,
    save: `${shellLine(words)} >v2-keys.json`,
  });
}

/** Returns that warning if the old data has any such keys. */
export function v2Warnings(keys: readonly { key: string }[], place: OldData): Warning[] {
  return keys.length === 0 ? [] : [v2Warning(v2NamesOf(keys), place)];
}
