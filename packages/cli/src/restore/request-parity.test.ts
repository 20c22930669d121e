import { COMMAND_ONLY_OPTIONS, restoreRequestSchema } from '@etcd-ops/bus';
import { durationMs } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { restoreCommand } from './restore-command.ts';

/** The fields of a restore request that the command does not have, each with the reason. */
const REQUEST_ONLY = {
  cluster: 'It is --cluster-name, under the name that all requests use.',
  passwordHashes: 'It is --keep-password, without a password in NATS.',
  id: 'Only a request can lose its reply and be repeated.',
  pool: 'The command restores on its own host.',
  startWithin: 'The command waits in no queue.',
  wait: 'The command always waits.',
  dataDirs: 'Flags have no lists of objects; {name} in --data-dir serves several members.',
  snapshotFile: 'It is --to-file, with a folder for the receipt.',
  token: 'It is the released name of initialClusterToken.',
  safeBump: 'It is the released name of bump, and an alias of that flag.',
  prefix: 'The command reads --prefix as part of --before-delete.',
  leaseUnknownTtlSeconds: 'It is the released form of leaseUnknownTtl as a number.',
};

const read = (fields: object) => restoreRequestSchema.safeParse({ cluster: 'prod', ...fields });

test('an option that only the command or only the request has states its reason', () => {
  const [flags, fields] = [Object.keys(restoreCommand.flags), Object.keys(restoreRequestSchema.shape)];
  expect(new Set(flags.filter((name) => !fields.includes(name)))).toEqual(new Set(COMMAND_ONLY_OPTIONS.keys()));
  expect(new Set(fields.filter((name) => !flags.includes(name)))).toEqual(new Set(Object.keys(REQUEST_ONLY)));
  expect(read({ toFile: 'a.db' }).error?.issues[0]?.message).toContain('"snapshotFile":true');
});

test.for<[keyof typeof restoreRequestSchema.shape, string, (value: string) => unknown]>([
  ['time', '10 minutes ago', Date.parse],
  ['time', '昨天 14:00', Date.parse],
  ['time', '2026-11-20T14:00:00+08:00', Date.parse],
  ['revision', '184,467', Number],
  ['timeline', '2', Number],
  ['bumpRevision', '1_000_000', Number],
  ['maxFetchers', '8', Number],
  ['quotaBackendBytes', '8GiB', Number],
  ['leaseUnknownTtl', '2 minutes', durationMs],
])('%s reads "%s" as its flag does', ([name, typed, toNumber]) => {
  using _ = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2026, 11, 1));
  expect(toNumber(read({ [name]: typed }).data![name] as string)).toBe(restoreCommand.flags[name]!.parse(typed));
  expect(read({ [name]: 'soon' }).error?.issues).toMatchObject([{ path: [name] }]);
});
