import type { EtcdContainer, HostFacts } from '@etcd-ops/actions/hosts';
import { expect, test } from 'vitest';
import { chooseContainer } from './choose-container.ts';
import { NON_INTERACTIVE, type Questions } from './questions.ts';
import { SettingsDraft } from './settings-draft.ts';

const TWO = ['apisix', 'milvus'].map((name, at): EtcdContainer => ({
  name,
  process: `/proc/${at}`,
  initialCluster: undefined,
  address: 'published',
  client: { endpoints: [`http://127.0.0.1:${at + 1}`] },
}));
const LAST: Questions = { ...NON_INTERACTIVE, choice: async (_, choices) => choices.at(-1) };

async function chosen(containers: EtcdContainer[], { ask = NON_INTERACTIVE, endpoint = '', id = '/proc/0' } = {}) {
  const draft = new SettingsDraft('/config.yaml', new Map(endpoint ? [['endpoints', [endpoint]]] : []), '');
  const host = { etcd: { service: { id, isIdle: false } } } as HostFacts;
  return (await chooseContainer({ draft, ask, warnings: [] }, host, containers))?.name;
}

test('one of several containers is chosen by an answer or by --endpoints', async () => {
  await expect(chosen(TWO)).rejects.toThrow('apisix (http://127.0.0.1:1), milvus (http://127.0.0.1:2)');
  expect(await chosen(TWO, { ask: LAST })).toBe('milvus');
  expect(await chosen(TWO, { endpoint: 'localhost:2' })).toBe('milvus');
  await expect(
    chosen(
      TWO.map((one) => ({ ...one, address: 'guessed' })),
      { ask: LAST },
    ),
  ).rejects.toThrow('has no known address');
});

test("a single cluster needs no answer, and without one the host's own etcd comes first", async () => {
  expect(await chosen(TWO.slice(0, 1))).toBe('apisix');
  expect(await chosen(TWO.map((one) => ({ ...one, initialCluster: 'a=a,b=b' })))).toBe('apisix');
  expect(await chosen(TWO, { id: 'etcd.service' })).toBeUndefined();
  expect(await chosen(TWO, { id: 'etcd.service', ask: LAST })).toBe('milvus');
});

test.each([
  { port: 2, mayOnlyRead: false, name: 'milvus' },
  { port: 3, mayOnlyRead: true, name: undefined },
])('without a question, the usual port $port leads to $name, with a warning', async ({ port, mayOnlyRead, name }) => {
  const context = { draft: new SettingsDraft('/config.yaml', new Map(), ''), ask: NON_INTERACTIVE, warnings: [] };
  const host = { client: { endpoints: [`http://localhost:${port}`] } };
  expect((await chooseContainer(context, host, TWO, mayOnlyRead))?.name).toBe(name);
  expect(context.warnings).toMatchObject([{ en: expect.stringContaining('Several containers') }]);
});
