import { keyText, Warning } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';

const NAMES_MAX = 5;

/** The location of the old data. `host` is set if the data is on another machine. */
interface OldData {
  host?: string | undefined;
  dataDir: string;
  walDir?: string | undefined;
}

/** Returns the first few top-level names among the keys of etcd's v2 API. */
export function v2NamesOf(keys: readonly { key: string }[]): string[] {
  return [...new Set(keys.map(({ key }) => key.split('/', 2).join('/')))].toSorted().slice(0, NAMES_MAX);
}

/**
 * Returns a warning that lists the v2 API keys that a restore drops, with the command that exports them. If `names` is empty, it is unknown
 * whether such keys exist.
 */
export function v2Warning(names: readonly string[], { host, dataDir, walDir }: OldData): Warning {
  const log = walDir === undefined ? [] : ['--wal-dir', walDir];
  const words = [...(host === undefined ? [] : ['sudo']), 'etcd-ops', 'v2', 'export', dataDir, ...log, '-o', 'json'];
  return new Warning('v2KeysLost', {
    names: [...names.map((name) => keyText(Buffer.from(name))), ...(names.length < NAMES_MAX ? [] : ['...'])],
    host,
    save: `${shellLine(words)} >v2-keys.json`,
  });
}

/** Returns the `v2Warning` if the old data contains any v2 API keys. */
export function v2Warnings(keys: readonly { key: string }[], oldData: OldData): Warning[] {
  return keys.length === 0 ? [] : [v2Warning(v2NamesOf(keys), oldData)];
}
