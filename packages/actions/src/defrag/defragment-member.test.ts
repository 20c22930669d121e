import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { defragmentMember } from './defragment-member.ts';

async function failureAfter(answer: string): Promise<unknown> {
  const client = { defragment: () => Promise.reject(new EtcdOpsError('ETCD_FAILED', { message: answer })) };
  const member = { name: 'm2', neededBytes: 6_400_000 };
  return await defragmentMember(client, member, { timeoutMs: 1 }).catch((error: unknown) => error);
}

test('a full disk is named with its member and the space that is needed', async () => {
  expect(await failureAfter('Defragment: write /data/member/snap/db.tmp.1: no space left on device')).toMatchObject({
    code: 'ETCD_FAILED',
    message: expect.stringMatching(/^The disk of m2 does not have enough free space .* \(6\.4 MB/),
    remedy: expect.stringMatching(/^Free up 6\.4 MB .* restart etcd on m2/),
  });
});

test('any other failure is passed on', async () => {
  expect(await failureAfter('Defragment: input/output error')).toMatchObject({
    message: 'Defragment: input/output error',
  });
});
