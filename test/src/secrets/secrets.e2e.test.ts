import { callApi, jobAnswerSchema, restoreAnswerSchema, type JobAnswer } from '@etcd-ops/bus';
import { eventually, missingServers, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findSecrets } from './find-secrets.ts';
import { SecretFleet, SERVICES } from './secret-fleet.ts';
import { seenOf } from './seen-of.ts';

const WAIT = { timeoutMs: 60_000 };

test.for(['password', 'nkey'] as const)(
  'every secret is replaced in a running fleet, and no packet, file, log or answer contains one; NATS with %s',
  async (auth, context) => {
    const reason = missingServers();
    if (reason !== undefined) return context.skip(reason);
    await using scratch = tempDir();
    await using fleet = await SecretFleet.start(auth, scratch);
    const logs = (): string => fleet.services.map((service) => service.errors()).join('\n');
    const withLogs = async (what: string, isDone: () => boolean): Promise<void> => {
      await eventually(isDone, WAIT).catch((cause: unknown) => {
        const ends = fleet.services.map((service) => service.errors().slice(-4_000));
        throw new Error(`${what}; ${ends.join('\n\n')}`, { cause });
      });
    };
    const isStored = async (key: string): Promise<void> => {
      const revision = await fleet.put(key);
      await withLogs(`${key}: not stored`, () => fleet.storedTo() >= revision);
    };
    const isTold = async (text: string): Promise<void> => {
      await withLogs(`${text} is not told`, () => logs().includes(text));
    };
    await isStored('at first');

    // The store and etcd do not depend on how services sign in to NATS, so one of the two runs replaces their secrets.
    if (auth === 'password') {
      // The services are refused until their files contain the new secrets: the errors are logged, with the credentials that were tried.
      const installStoreKey = fleet.rotateStoreKey();
      await fleet.put('kept back by the store');
      await isTold('"code":"STORE_CREDENTIALS"');
      installStoreKey();
      await isStored('with a new key of the store');

      const installPasswords = await fleet.rotateEtcdPasswords();
      // The next request to etcd reports the error. Changes to its users are checked every 30 s, and a full snapshot is attempted every 10
      // s.
      await isTold('etcd rejected the user name');
      installPasswords();
      await isStored('with new passwords of etcd');
    }

    await fleet.rotateNatsUsers();
    await eventually(() => expect(fleet.loggedIn()).toEqual([...SERVICES, 'restorer-ops'].toSorted()), WAIT);
    await isStored('with new users of NATS');

    await using operator = await fleet.connect('operator-ops');
    const restore = async (): Promise<JobAnswer> => {
      const request = { cluster: 'prod', dataDir: scratch.file('restored', 'm1') };
      const { id } = await callApi(operator, 'restore', request, { answer: restoreAnswerSchema });
      return await eventually(async () => {
        const job = await callApi(operator, 'job', { id }, { answer: jobAnswerSchema });
        return ['done', 'failed'].includes(job.state) && job;
      }, WAIT);
    };
    const first = await restore();
    expect(first.state, first.failure?.message).toBe('done');
    // A second restore to the same place fails. It triggers a notification, and the webhook does not answer.
    expect(await restore()).toMatchObject({ state: 'failed', failure: { code: 'TARGET_OCCUPIED' } });
    await isTold('"event":"notify-retried"');

    const seen = await seenOf(fleet);
    expect(findSecrets(fleet.secrets.known, seen)).toEqual([]);
  },
);
