import { askForFull } from '@etcd-ops/actions/backup';
import { apiEndpoint, serveApi, snapshotAnswerSchema, snapshotRequestSchema } from '@etcd-ops/bus';
import { currentPace, workingFor } from '@etcd-ops/core';
import { createTaskService } from '@etcd-ops/service-kit';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { acceptSnapshot } from './accept-request.ts';

test.for([
  { full: 'an ordinary full is paced', isRecovery: false, isPaced: true },
  { full: 'that of a recovery is not', isRecovery: true, isPaced: false },
])('$full', skipFor(missingServers()), async ({ isRecovery, isPaced }) => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
  const context = await fixture.createContext('restorer');
  const endpoint = apiEndpoint({
    name: 'snapshot',
    request: snapshotRequestSchema,
    answer: snapshotAnswerSchema,
    handler: (asked, { signal }) => acceptSnapshot(asked, context, signal),
  });
  await using _api = await serveApi(fixture.bus, { version: '0.0.0', endpoints: [endpoint] });
  const seen = Promise.withResolvers<boolean>();
  const handler = async () => {
    seen.resolve(currentPace() !== undefined);
    return undefined;
  };
  await using _uploader = await fixture.run(
    createTaskService({ name: 'uploader', context, kind: 'full', concurrencyMax: 1, handler }),
  );
  const ask = () => askForFull(fixture.bus, 'prod');
  expect(await (isRecovery ? workingFor('repair', ask) : ask())).toMatchObject({ outcome: 'accepted' });
  expect(await seen.promise).toBe(isPaced);
});
