import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { AGE_KEY, Keys, OTHER_AGE_KEY, runCliOk, startS3Bucket, startWebhook } from '../../fixture/index.ts';
import { Oracle } from './oracle.ts';

test(
  'the oracle refutes a stale backup, a wrong key and the state of another etcd',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await using other = await startEtcd();
    await using s3 = await startS3Bucket();
    await using webhook = await startWebhook();
    const keys = new Keys(etcd);
    await keys.put('/key', 'stored');
    await new Keys(other).put('/key', 'of the clone');
    const flags = ['--endpoints', etcd.endpoint, '--state-dir', scratch.file('state'), ...s3.flags];
    await runCliOk(['snapshot', '--once', ...flags, '--encryption-recipients', AGE_KEY.recipient]);
    await keys.put('/key', 'not stored');
    let key = AGE_KEY;
    const options = { s3, webhook, deltaPeriodMs: 1_000, recoveryKey: () => key.identity };
    await using oracle = await Oracle.start({ ...options, keys });
    await using ofOther = await Oracle.start({ ...options, keys: new Keys(other) });

    await fetch(`${webhook.url}/heartbeat`);
    oracle.noteStatus('etcd: 1 problem');
    oracle.noteStatus('etcd: all is well\n\nrestorable  until 2999-01-01 00:00:00Z (1 s ago), revision 3');
    key = OTHER_AGE_KEY;
    oracle.noteStatus('etcd: all is well');

    expect(await oracle.verdict()).toMatchObject({
      claims: 3,
      findings: [
        expect.stringMatching(/^the status .* s old/),
        expect.stringContaining('cannot decrypt the newest backup'),
      ],
    });
    expect((await ofOther.verdict()).findings).toEqual([expect.stringContaining('never had')]);
  },
);
