import type { Salvage, StoreInfo } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { isNewerThanBackups, type BackupsEnd, type DirectoryState } from './directory-states.ts';
import { describeSalvage } from './directory-texts.ts';
import { describeChoice } from './restore-directory.ts';

function stateAt(revision: number, authRevision = 1, authEnabled = false): DirectoryState {
  const info = { revision, authRevision: BigInt(authRevision), authEnabled } as StoreInfo;
  return { dataDir: 'kept', clusterId: 1n, database: 'db', info, revision, end: { index: 1, term: 1 } };
}

test.each<[string, DirectoryState, BackupsEnd['users'], boolean, RegExp]>([
  ['more keys', stateAt(11), {}, true, /revision 11, and the backups end at 10$/],
  ['the same keys and no users', stateAt(10), {}, false, /end at revision 10, and kept has revision 10$/],
  ['a later change of users', stateAt(10, 5), { authRevision: 4 }, true, /newest users/],
  ['authentication switched on', stateAt(10, 4, true), { authRevision: 4, authEnabled: false }, true, /newest users/],
  ['the same users', stateAt(10, 4, true), { authRevision: 4, authEnabled: true }, false, /^the backups are used/],
  ['older users', stateAt(10, 3, true), { authRevision: 4 }, false, /^the backups are used/],
  ['fewer keys and newer users', stateAt(9, 5), { authRevision: 4 }, false, /but those are not restored/],
])('a directory with %s, beside backups at revision 10', (_, state, users, isUsed, said) => {
  const end = { revision: 10, users };
  expect(isNewerThanBackups(state, end)).toBe(isUsed);
  expect(describeChoice(state, end).at(-1)!.en).toMatch(said);
});

test('a gap in the log is told with its entries and keys, and an open end as such', () => {
  const salvage = {
    state: {
      info: { revision: 40 },
      source: { kind: 'database', name: 'kept/db' },
      appliedEntries: 1,
      doubts: {},
    },
    missing: { appliedIndex: 44, lastIndex: 50, unreadableEntries: 4, unappliedWrites: 2, keys: ['a', 'b\n'] },
  } as Salvage;
  expect(describeSalvage('kept', salvage).map(({ en }) => en)).toEqual([
    'kept was salvaged up to revision 40, from its database file db and 1 entry of its write-ahead log (WAL)',
    'the WAL entries 45 to 50 were not applied: 4 cannot be read, and the readable entries after them contain 2 writes ("a", "b\\n")',
    'the end of the WAL is damaged or lost, so writes after revision 40 may be missing',
  ]);
});
