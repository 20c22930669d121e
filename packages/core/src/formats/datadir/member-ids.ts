import type { BoltFile } from '../bolt/bolt-file.ts';

/** Returns the IDs of the members that a database lists, in hexadecimal without leading zeros. */
export function readMemberIds(file: BoltFile): string[] {
  const ids: string[] = [];
  const cursor = file.bucket('members')?.cursor();
  if (cursor === undefined) return ids;
  for (let found = cursor.first(); found; found = cursor.next()) {
    ids.push(cursor.key.toString('latin1').replace(/^0+(?=.)/, ''));
  }
  return ids;
}
