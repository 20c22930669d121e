import { failureOf } from '@etcd-ops/bus';
import { EtcdOpsError, sendWarnings, sentWarningsOn, Warning } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { describeFailure } from './conditions.ts';
import { resourceSurface } from './field-names.ts';

const say = resourceSurface('undelete.from');

test('the options in the failure of a service become fields, and a key that looks like one stays', () => {
  const error = EtcdOpsError.relayed('USAGE', {
    message: 'The key --prefix is missing',
    remedy: ({ option }) =>
      `For --time give ${option('time')}, ${option('timeline', 2)}, ${option('bucket')} or ${option('wal-dir')}.`,
  });
  expect(describeFailure(structuredClone(failureOf(error)), say)).toBe(
    "USAGE: The key --prefix is missing. For --time give undelete.from.time, undelete.from.timeline 2, the EtcdStore's bucket or --wal-dir.",
  );
});

test.for([undefined, '[[5,"opt', '7', '[[2,"option","time"]]'])(
  'a remedy whose parts are %s stays as it was sent',
  (remedyParts) => {
    const failure = {
      code: 'USAGE',
      message: 'No',
      remedy: 'Give --time.',
      facts: remedyParts === undefined ? {} : { remedyParts },
    };
    expect(describeFailure(failure, say)).toBe('USAGE: No. Give --time.');
  },
);

test('a port that speaks TLS leads to etcd.tls', () => {
  expect(describeFailure({ code: 'ETCD_TLS', message: 'No', facts: { speaks: 'tls' } })).toContain('Set etcd.tls');
});

test('the warnings of a plan name fields, and those without an id stay', () => {
  const sent = sendWarnings([new Warning('timesEncrypted', { key: 'k' })]);
  expect(sentWarningsOn(say, sent)[0]).toContain('With encryption.identity, the requested time');
  expect(sentWarningsOn(say, { warnings: sent.warnings })).toEqual(sent.warnings);
});

test('the command for a diverged history becomes the field that selects it', () => {
  const error = EtcdOpsError.relayed('PROOF_FAILED', {
    message: 'Two histories',
    remedy: ({ command }) =>
      `To use its revision 55: ${command('restore', '--snapshot', 'rev55@52-61-1799428151253')}.`,
  });
  expect(describeFailure(structuredClone(failureOf(error)), say)).toBe(
    'PROOF_FAILED: Two histories. To use its revision 55: undelete.from.pin rev55@52-61-1799428151253.',
  );
});
