import { posix } from 'node:path';
import { parseEnvironmentFile } from '@etcd-ops/core';
import { programOf, type HostService } from './host-service.ts';
import type { Parts } from './survey-host.ts';

/** The name of the systemd drop-in file that keeps a unit stopped. */
export const DISABLE_FILE = 'zz-etcd-ops-hold.conf';
/** The temporary drop-in with the flags for joining a cluster. It sorts after `DISABLE_FILE`, and so overrides it. */
export const JOIN_FILE = 'zz-etcd-ops-join.conf';

/**
 * Works out each unit's command line and environment from the output of `systemctl show` and `systemctl cat` in `parts`. It follows the
 * rules of systemd.service(5) and systemd.exec(5).
 */
export function readUnits(parts: Parts): HostService[] {
  const units = new Map<string, HostService>();
  for (const [name, properties] of parts('unit')) {
    const valuesOf = (key: string): string[] =>
      properties.split('\n').flatMap((line) => (line.startsWith(`${key}=`) ? [line.slice(key.length + 1)] : []));
    const firstValueOf = (key: string): string | undefined => valuesOf(key)[0] || undefined;
    const id = firstValueOf('Id') ?? name;
    // The units of etcd-ops itself match the search for `etcd*` too.
    if (firstValueOf('LoadState') !== 'loaded' || id.startsWith('etcd-ops')) continue;
    const files = [...valuesOf('EnvironmentFiles'), ...valuesOf('EnvironmentFile')].map(
      (line) => parts('environment').get(line.replace(/ \(ignore_errors=\w+\)$/, '')) ?? '',
    );
    const variables = {
      ...parseAssignments(firstValueOf('Environment') ?? ''),
      ...Object.fromEntries(files.flatMap(parseEnvironmentFile)),
    };
    // `systemctl cat` starts each file with a line `# /path`. The temporary drop-in for joining is not part of the unit's own settings.
    const text = (parts('unit-text').get(name) ?? '')
      .split(/^(?=# \/)/m)
      .filter((file) => !file.split('\n', 1)[0]!.endsWith(JOIN_FILE))
      .join('');
    const isDisabled = text.includes(DISABLE_FILE);
    // A leading `-` or `!` marks a directory that may be missing.
    const folder = firstValueOf('WorkingDirectory')?.replace(/^[!-]/, '') ?? '/';
    units.set(id, {
      kind: 'unit',
      id,
      words: commandOf(text, specifiersOf(id, parts), variables),
      variables,
      text,
      isDisabled,
      isIdle: !isDisabled && firstValueOf('ActiveState') === 'inactive' && firstValueOf('UnitFileState') !== 'enabled',
      user: firstValueOf('User'),
      group: firstValueOf('Group'),
      // A relative path cannot be resolved if the working directory is not absolute, such as `~`.
      onHost: (path) => (path.startsWith('/') || folder.startsWith('/') ? posix.resolve(folder, path) : undefined),
    });
  }
  return [...units.values()];
}

/** Reads environment variables as `systemctl` prints them: separated by blanks or lines, and quoted as for a shell. */
export function parseAssignments(text: string): Record<string, string> {
  // Turn `NAME=$'...'` into `NAME='...'`, which `splitWords` understands.
  return variablesOf(splitWords(text.replaceAll(/^(\w+)=\$'/gm, "$1='")));
}

/** Parses `NAME=value` assignments. If a name is assigned several times, the last value is used. */
export function variablesOf(assignments: readonly string[]): Record<string, string> {
  const pairs = assignments.map((one) => /^(\w+)=(.*)$/s.exec(one)).filter((found) => found !== null);
  return Object.fromEntries(pairs.map(([, name, value]) => [name!, value!]));
}

/** Returns the words of a unit's `ExecStart`, with specifiers and environment variables expanded. */
function commandOf(text: string, specifiers: Record<string, string>, variables: Record<string, string>): string[] {
  // Remove the comments, and join continued lines. The last `ExecStart` counts, because a drop-in can replace an earlier one.
  const joined = text.replaceAll(/^[ \t]*[#;].*\n/gm, '').replaceAll(/\\\r?\n/g, ' ');
  const line = [...joined.matchAll(/^[ \t]*ExecStart[ \t]*=[ \t]*[-+!]*(.*)$/gm)].at(-1)?.[1] ?? '';
  // `$NAME` as a whole word is split into words. `${NAME}` is replaced within its word, and `$$` is a literal dollar sign.
  const expand = (word: string): string[] =>
    /^\$\w+$/.test(word)
      ? splitWords(variables[word.slice(1)] ?? '')
      : [
          word.replaceAll(/\$\$|\$\{(\w+)\}/g, (_, name?: string) =>
            name === undefined ? '$' : (variables[name] ?? ''),
          ),
        ];
  const words = splitWords(line.replaceAll(/%(.)/g, (whole, key: string) => specifiers[key] ?? whole)).flatMap(expand);
  // Red Hat's unit starts etcd through `sh -c`, to set GOMAXPROCS. Unwrap such a command, unless it uses further shell syntax.
  if (!/^(?:ba)?sh$/.test(programOf({ words })) || words[1] !== '-c' || /[;&|<>]/.test(words[2] ?? ';')) return words;
  return splitWords(words[2]!.replace(/^(?:GOMAXPROCS=\S+ +|exec +)+/, '')).flatMap(expand);
}

/** Returns the values of systemd's specifiers, such as `%H` for the hostname. */
function specifiersOf(unit: string, parts: Parts): Record<string, string> {
  const [host = '', m = ''] = ['name', 'machine'].map((key) => parts('host').get(key)?.trim());
  const name = unit.replace(/\.service$/, '');
  // The one-letter names are the specifiers: `m` is the machine id, and `etcd@a` has the prefix `p` etcd and the instance `i` a.
  const [p = '', i = ''] = name.split('@');
  return { '%': '%', H: host, l: host.split('.')[0]!, m, n: unit, N: name, p, i, S: '/var/lib', E: '/etc', t: '/run' };
}

/** Splits a line at blanks, except within quotes or after a backslash. Then removes the quotes and backslashes from each word. */
function splitWords(line: string): string[] {
  const words = line.match(/(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^\s"'\\])+/gs) ?? [];
  return words.map((word) =>
    word.replaceAll(
      /\\(.)|"((?:\\.|[^"\\])*)"|'([^']*)'/gs,
      (_, escaped?: string, double?: string, single?: string) =>
        escaped ?? single ?? double!.replaceAll(/\\(.)/gs, '$1'),
    ),
  );
}
