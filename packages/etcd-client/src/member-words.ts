import type { MemberInfo } from './wire/responses.ts';

/**
 * Returns a word for each member that people can also use in commands: its name, or its hexadecimal id where it has no name (before its first
 * start) or shares it. etcd accepts equal names: members with data that are restarted without `--name` are all called `default`.
 */
export function memberWords(members: readonly Pick<MemberInfo, 'id' | 'name'>[]): (id: bigint) => string {
  const counts = new Map<string, number>();
  for (const { name } of members) counts.set(name, (counts.get(name) ?? 0) + 1);
  const words = new Map(
    members.map(({ id, name }) => [id, name === '' || counts.get(name)! > 1 ? id.toString(16) : name]),
  );
  return (id) => words.get(id) ?? id.toString(16);
}
