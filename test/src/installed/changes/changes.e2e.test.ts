import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite } from '../../fixture/index.ts';
import { CHANGES } from './changes.ts';
import { install, type Installation } from './installation.ts';

/** The daemon reads a repository with a warning again within a minute. */
const WAIT = { timeoutMs: 120_000 };

describe('an ordinary change on the host of init is in force, and quiet', skipFor(missingServers()), () => {
  let host: Installation;
  let heardBefore: number;
  let unfinished: string | undefined;

  beforeSuite(async (owned) => {
    host = await install(owned);
    heardBefore = host.heard().length;
  });

  test.for(CHANGES)('$name', async (change) => {
    const { name, problems = [], sent = [] } = change;
    if (unfinished !== undefined) throw new Error(`This needs "${unfinished}", which has failed`);
    unfinished = name;
    await change.make(host);
    await host.storeWrite(name);

    await eventually(async () => {
      const fleet = await host.askConsole();
      expect([...(fleet.problems ?? []), ...fleet.clusters[0]!.problems]).toMatchObject(problems.map((id) => ({ id })));
    }, WAIT);
    unfinished = undefined;
    const status = await host.status();
    expect(status.problems).toMatchObject(problems.map((id) => ({ id })));
    await change.inForce?.(host, status);

    await eventually(() => host.heard().length >= heardBefore + sent.length, WAIT);
    const heard = host.heard().slice(heardBefore);
    heardBefore += heard.length;
    expect(heard).toEqual(sent.map((pattern): unknown => expect.stringMatching(pattern)));
  });
});
