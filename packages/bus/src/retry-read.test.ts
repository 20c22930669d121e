import { EtcdOpsError } from '@etcd-ops/core';
import { ErrorCode, NatsError } from 'nats';
import { expect, test, vi } from 'vitest';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { retryRead } from './retry-read.ts';

const TIMEOUT = NatsError.errorForCode(ErrorCode.Timeout);
const REFUSAL = NatsError.errorForCode(ErrorCode.PermissionsViolation);

test.for([
  { after: 'a timeout', error: TIMEOUT, reads: 2 },
  { after: 'a wrapped timeout', error: toBusError(TIMEOUT, 'Reading'), reads: 2 },
  { after: 'a lost connection', error: TIMEOUT, connected: false, reads: 1 },
  { after: 'a refusal', error: REFUSAL, reads: 1 },
  { after: 'a wrapped refusal', error: toBusError(REFUSAL, 'Reading'), reads: 1 },
  { after: 'an invalid document', error: new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'not JSON' }), reads: 1 },
])('$after leads to $reads reads', async ({ error, connected = true, reads }) => {
  const read = vi.fn<() => Promise<string>>(async () => 'answer').mockRejectedValueOnce(error);
  const outcome = await retryRead({ connected } as Bus, 'Reading', read).catch((failure: unknown) => failure);
  expect(outcome).toEqual(reads === 2 ? 'answer' : expect.any(EtcdOpsError));
  expect(read).toHaveBeenCalledTimes(reads);
});
