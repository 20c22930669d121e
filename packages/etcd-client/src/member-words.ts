import type { MemberInfo } from './wire/responses.ts';

/**
 * Returns a label for each member that users can also pass to commands. It is the member's name, or its hexadecimal id if the member has no
 * name yet (before its first start) or shares its name. etcd allows duplicate names: members that are restarted on existing data without
 * `--name` are all called `default`.
 */
export function memberWords(members: readonly Pick<MemberInfo, 'id' | 'name'>[]): (id: bigint) => string {
  const counts = new Map<string, number>();
  for (const { name } of members) counts.set(name, (counts.get(name) ?? 0) + 1);
  const words = new Map(
    members.map(({ id, name }) => [id, name === '' || counts.get(name)! > 1 ? id.toString(16) : name]),
  );
  return (id) => words.get(id) ?? id.toString(16);
}
