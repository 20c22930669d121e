import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { etcdVersions, eventually, missingBinary, startEtcd } from './index.ts';

const versions = etcdVersions();

test.for(versions.length === 0 ? [missingBinary('etcd')] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

test.each(versions)('etcd %s starts, serves, restarts with its data and ends', async (version) => {
  await using etcd = await startEtcd({ version });
  await etcd.etcdctl('put', 'a', '1');
  const before = etcd.pid;
  await etcd.kill();
  expect(etcd.pid).toBe(-1);
  await etcd.restart();
  expect(etcd.pid).not.toBe(before);
  expect(await etcd.etcdctl('get', 'a', '--print-value-only')).toBe('1\n');
  await etcd.stop();
  expect(etcd.members[0]!.running).toBe(false);
});

test('an etcd that does not start blames its environment only if it had no data', async (context) => {
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  await expect(startEtcd({ extraFlags: ['--unknown'] })).rejects.toHaveProperty('code', 'SERVER_NOT_STARTED');
  await using etcd = await startEtcd();
  await etcd.stop();
  await writeFile(`${etcd.dataDir}/member/snap/db`, Buffer.alloc(32_768, 1));
  await expect(etcd.restart()).rejects.not.toHaveProperty('code');
});

test('three members form one cluster', async (context) => {
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  await using etcd = await startEtcd({ members: 3 });
  const status = JSON.parse(await etcd.etcdctl('endpoint', 'status', '-w', 'json')) as {
    Status: { header: { cluster_id: number } };
  }[];
  expect(status).toHaveLength(3);
  expect(new Set(status.map((member) => member.Status.header.cluster_id)).size).toBe(1);
});

test('an etcd ends with its parent, even when that is killed', async (context) => {
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  const script = `import { startEtcd } from '${import.meta.dirname}/index.ts';
    const etcd = await startEtcd();
    console.log(etcd.pid);
    setInterval(() => {}, 1000);`;
  const parent = execFile(process.execPath, ['--input-type=module-typescript', '-e', script]);
  const pid = await new Promise<number>((resolve, reject) => {
    parent.stdout!.once('data', (line: string) => resolve(Number(line)));
    parent.once('exit', () => reject(new Error('the parent ended early')));
  });
  expect(isAlive(pid)).toBe(true);
  parent.kill('SIGKILL');
  await eventually(() => !isAlive(pid));
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
