import { mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { createRecord } from './claim-cluster.ts';

const service = { uid: 12_345, gid: 12_345 };

test.for([true, false])(
  'the service gets only what init creates in a folder (a new one: %s)',
  async (isNew, context) => {
    context.skip(process.getuid?.() !== 0, 'only root can give a folder to another user');
    await using scratch = tempDir();
    const bucket = scratch.file('backups');
    if (!isNew) mkdirSync(bucket);
    const storeSpec = { provider: 'Local', bucket } as const;
    await createRecord(
      { store: new LocalStore(bucket), storeSpec, name: 'prod', service },
      Buffer.from('{}'),
      context.signal,
    );
    const owners = ['', 'prod', 'prod/cluster.json'].map((path) => statSync(join(bucket, path)).uid);
    expect(owners).toEqual([isNew ? service.uid : 0, service.uid, service.uid]);
  },
);
