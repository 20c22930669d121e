import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { eventually } from '@etcd-ops/local-servers';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { encodeManifest } from '../../repository/full-manifest.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import { fullEntry, SAMPLE_CLUSTER, sampleManifest } from '../../repository/testing/repository-samples.ts';
import { ImitatedS3 } from '../../storage/testing/imitated-s3.ts';
import { copyRepository } from './copy-repository.ts';
import { contentOf, TwoStores } from './testing/two-stores.ts';

const CLUSTER = SAMPLE_CLUSTER;
const LARGE_BYTES = 11_000_000;

describe('from a directory to S3', () => {
  let fixture: TwoStores;
  let s3: ImitatedS3;
  beforeEach(async () => {
    s3 = await ImitatedS3.start();
    fixture = await TwoStores.make(
      [{ revision: 10 }],
      [
        { first: 11, last: 20 },
        { first: 21, last: 30 },
      ],
    );
    const full = { revision: 30 };
    const bytes = randomBytes(LARGE_BYTES);
    await fixture.source.put(fullEntry(full).key, bytes);
    await fixture.source.put(manifestKey(fullEntry(full).key), encodeManifest(sampleManifest(full, bytes)));
  });
  afterEach(async () => {
    await s3[Symbol.asyncDispose]();
    await fixture[Symbol.asyncDispose]();
  });

  test('resumes after an interruption at every write; in the end, everything is copied once', async () => {
    const expected = await contentOf(fixture.source);
    // No retries: the store stays unavailable.
    const target = await s3.open({ retryDeadlineMs: 0, partsInFlightMax: 1 });
    let done = 0;
    for (let writes = 1; writes < 100 && done === 0; writes++) {
      s3.server.faults.clear();
      s3.server.faults.add({
        matches: ({ operation }) => ['PutObject', 'UploadPart', 'CompleteMultipartUpload'].includes(operation),
        every: writes,
        times: 1_000,
        effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
      });
      const copying = copyRepository({ source: fixture.source, target, cluster: CLUSTER, parallel: 1 });
      const failure: unknown = await copying.then(
        () => undefined,
        (error: unknown) => error,
      );
      if (failure === undefined) done = writes;
      else expect(failure).toMatchObject({ code: 'STORE_DENIED' });
      const { incomplete, damaged } = await readInventory(target, CLUSTER);
      expect(damaged).toEqual([]);
      expect(incomplete.filter(({ missing }) => missing === 'data')).toEqual([]);
    }
    expect(done).toBeGreaterThan(3);
    expect(await contentOf(target)).toEqual(expected);
    s3.server.faults.clear();
    const { copied, present } = await copyRepository({ source: fixture.source, target, cluster: CLUSTER });
    expect([copied.objects, present.objects]).toEqual([0, expected.size]);
    expect(s3.server.bucket('backups').uploads.size).toBe(0);
  });

  test.each(['UploadPart', 'CompleteMultipartUpload', 'PutObject'])(
    'killed at %s: no incomplete object is visible, and the next run finishes the copy',
    async (operation) => {
      const paused = Promise.withResolvers<void>();
      let arrived = false;
      s3.server.faults.add({
        operation,
        matches: () => (arrived = true),
        effect: { kind: 'hold', until: paused.promise },
      });
      const specs = [{ provider: 'Local', bucket: fixture.source.root }, s3.spec()].map((spec) => JSON.stringify(spec));
      const child = spawn(process.execPath, [join(import.meta.dirname, 'testing', 'copier.ts'), CLUSTER, ...specs], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let told = '';
      child.stdout.setEncoding('utf8').on('data', (text: string) => (told += text));
      await eventually(() => arrived);
      child.kill('SIGKILL');
      await once(child, 'close');
      paused.resolve();
      expect(told).toBe('');

      const target = await s3.open();
      const { incomplete, damaged } = await readInventory(target, CLUSTER);
      expect(damaged).toEqual([]);
      expect(incomplete.filter(({ missing }) => missing === 'data')).toEqual([]);
      await copyRepository({ source: fixture.source, target, cluster: CLUSTER });
      const copied = await contentOf(target);
      const isHold = ([key]: [string, string]): boolean => key.includes('/hold/');
      expect(copied).toEqual(new Map([...(await contentOf(fixture.source))].filter((one) => !isHold(one))));
    },
  );

  test('and back to a directory', async () => {
    const target = await s3.open();
    await copyRepository({ source: fixture.source, target, cluster: CLUSTER });
    await copyRepository({ source: target, target: fixture.target, cluster: CLUSTER });
    expect(await contentOf(fixture.target)).toEqual(await contentOf(fixture.source));
  });
});
