import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { restoreRequestSchema } from '@etcd-ops/bus';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { acceptRestore } from './accept-request.ts';
import { planOfRequest } from './plan-of-request.ts';
import { CLUSTER, RestorerFixture } from './testing/restorer-fixture.ts';

test(
  'a request and its plan are refused before anything is queued or read',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using fixture = await RestorerFixture.openWithoutRestorer();
    const context = await fixture.createContext('restorer');
    const settings = { restoreRoots: [fixture.root], restorePool: 'any' };
    const [inside, outside] = [join(fixture.root, 'data'), `${fixture.root}-beside`];
    const requestOf = (fields: object) => restoreRequestSchema.parse({ cluster: CLUSTER, ...fields });
    const plan = (fields: object) =>
      planOfRequest(requestOf(fields), context, settings, { identities: undefined, signal });
    for (const [fields, code] of [
      [{ dataDir: outside }, 'TARGET_REFUSED'],
      [{ dataDirs: [{ member: 'default', dataDir: inside, walDir: outside }] }, 'TARGET_REFUSED'],
      [{ dataDir: inside, cluster: 'prod' }, 'USAGE'],
    ] as const) {
      await expect(acceptRestore(requestOf(fields), context, settings, signal)).rejects.toMatchObject({ code });
      await expect(plan(fields)).rejects.toMatchObject({ code });
    }
    await expect(plan({ dataDir: inside })).rejects.toMatchObject({ code: 'NO_BACKUP' });
    mkdirSync(join(inside, 'member'), { recursive: true });
    await expect(plan({ dataDir: inside })).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
    // The caller has been told of a timeout by then.
    await expect(acceptRestore(requestOf({ dataDir: inside }), context, settings, AbortSignal.abort())).rejects.toThrow(
      /abort|cancel/i,
    );
  },
);
