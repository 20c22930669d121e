import { expect, test } from 'vitest';
import { listMembers } from './list-members.ts';

test('a gRPC proxy is not taken for the only member', async () => {
  const itself = { id: 0n, name: 'host', peerUrls: [], clientUrls: ['127.0.0.1:23790'], isLearner: false };
  const endpoint = 'http://127.0.0.1:23790';
  await expect(listMembers({ endpoint, memberList: async () => [itself] })).rejects.toThrow('is a gRPC proxy');
  expect(await listMembers({ endpoint, memberList: async () => [{ ...itself, id: 1n }] })).toHaveLength(1);
});
