import { missingBinary, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { etcdVersions } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { readV2Keys } from './read-v2-keys.ts';

interface V2Node {
  key: string;
  value?: string;
  nodes?: V2Node[];
}

/** 3.6 has no v2 API any more. */
const versions = etcdVersions().filter((version) => /^3\.[45]\./.test(version));

test.for(versions.length === 0 ? [missingBinary('etcd', '3.4')] : [])(
  'the tests of each version of etcd',
  (why, context) => context.skip(why),
);

/** Snapshots after 20 entries: the keys are partly in a snapshot and partly in the log. */
describe.each(versions)('the v2 keys of etcd %s', (version) => {
  test.each([20, 10_000])('are those that its API shows, with a snapshot every %i entries', async (entries) => {
    await using dir = tempDir();
    const dataDir = dir.file('m1.etcd');
    const extraFlags = ['--enable-v2', `--snapshot-count=${entries}`];
    await using etcd = await startEtcd({ version, dataDir, extraFlags });
    const call = async (method: string, path: string, body = ''): Promise<{ node?: V2Node }> => {
      const headers = { 'content-type': 'application/x-www-form-urlencoded' };
      const answer = await fetch(`${etcd.endpoint}/v2/keys${path}`, { method, headers, ...(body && { body }) });
      return (await answer.json()) as { node?: V2Node };
    };
    for (let key = 0; key < 30; key++) await call('PUT', `/many/k${key}`, `value=v${key}`);
    await call('PUT', '/app/changed', 'value=old');
    await call('PUT', '/app/changed?prevValue=old', 'value=new');
    await call('PUT', '/app/changed?prevValue=old', 'value=refused');
    await call('PUT', '/app/changed?prevExist=false', 'value=refused');
    await call('POST', '/queue', 'value=first');
    await call('POST', '/queue', 'value=second');
    await call('PUT', '/app/text', 'value=%E4%B8%AD%E6%96%87+%26+more');
    await call('PUT', '/app/lives?ttl=600', 'value=for+a+while');
    await call('DELETE', '/many/k3');
    await call('DELETE', '/many?dir=true');
    await call('PUT', '/gone/deep/key', 'value=x');
    await call('DELETE', '/gone?recursive=true');
    const shown = (node: V2Node): [string, string][] =>
      node.nodes === undefined ? (node.value === undefined ? [] : [[node.key, node.value]]) : node.nodes.flatMap(shown);
    const found = shown((await call('GET', '/?recursive=true')).node!);
    const expected = found.toSorted(([left], [right]) => (left < right ? -1 : 1));
    await etcd.stop();

    const keys = await readV2Keys({ dataDir });
    expect(keys.map(({ key, value }) => [key, value])).toEqual(expected);
    expect(expected).toHaveLength(34);
    expect(keys.find(({ key }) => key === '/app/lives')?.expiresMs).toBeGreaterThan(Date.now());
  });
});
