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
    if (firstValueOf('LoadState') !== 'loaded' || id.startsWith('etcd-ops')) continue;
    const files = [...valuesOf('EnvironmentFiles'), ...valuesOf('EnvironmentFile')].map(
      (line) => parts('environment').get(line.replace(/ \(ignore_errors=\w+\)$/, '')) ?? '',
    );
    const variables = {
      ...parseAssignments(firstValueOf('Environment') ?? ''),
      ...Object.fromEntries(files.flatMap(parseEnvironmentFile)),
    };
    const text = (parts('unit-text').get(name) ?? '')
      .split(/^(?=# \/)/m)
      .filter((file) => !file.split('\n', 1)[0]!.endsWith(JOIN_FILE))
      .join('');
    const isDisabled = text.includes(DISABLE_FILE);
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
      onHost: (path) => (path.startsWith('/') || folder.startsWith('/') ? posix.resolve(folder, path) : undefined),
    });
  }
  return [...units.values()];
}

/** Reads environment variables as `systemctl` prints them: separated by blanks or lines, and quoted as for a shell. */
export function parseAssignments(text: string): Record<string, string> {
  return variablesOf(splitWords(text.replaceAll(/^(\w+)=\$'/gm, "$1='")));
}

/** Parses `NAME=value` assignments. If a name is assigned several times, the last value is used. */
export function variablesOf(assignments: readonly string[]): Record<string, string> {
  const pairs = assignments.map((one) => /^(\w+)=(.*)$/s.exec(one)).filter((found) => found !== null);
  return Object.fromEntries(pairs.map(([, name, value]) => [name!, value!]));
}

function commandOf(text: string, specifiers: Record<string, string>, variables: Record<string, string>): string[] {
  const joined = text.replaceAll(/^[ \t]*[#;].*\n/gm, '').replaceAll(/\\\r?\n/g, ' ');
  const line = [...joined.matchAll(/^[ \t]*ExecStart[ \t]*=[ \t]*[-+!]*(.*)$/gm)].at(-1)?.[1] ?? '';
  const expand = (word: string): string[] =>
    /^\$\w+$/.test(word)
      ? splitWords(variables[word.slice(1)] ?? '')
      : [
          word.replaceAll(/\$\$|\$\{(\w+)\}/g, (_, name?: string) =>
            name === undefined ? '$' : (variables[name] ?? ''),
          ),
        ];
  const words = splitWords(line.replaceAll(/%(.)/g, (whole, key: string) => specifiers[key] ?? whole)).flatMap(expand);
  // Red Hat's unit starts etcd through a shell, to set GOMAXPROCS.
  if (!/^(?:ba)?sh$/.test(programOf({ words })) || words[1] !== '-c' || /[;&|<>]/.test(words[2] ?? ';')) return words;
  return splitWords(words[2]!.replace(/^(?:GOMAXPROCS=\S+ +|exec +)+/, '')).flatMap(expand);
}

/** Returns the values of systemd's specifiers, such as `%H` for the hostname. */
function specifiersOf(unit: string, parts: Parts): Record<string, string> {
  const [host = '', m = ''] = ['name', 'machine'].map((key) => parts('host').get(key)?.trim());
  const name = unit.replace(/\.service$/, '');
  const [p = '', i = ''] = name.split('@');
  return { '%': '%', H: host, l: host.split('.')[0]!, m, n: unit, N: name, p, i, S: '/var/lib', E: '/etc', t: '/run' };
}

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
