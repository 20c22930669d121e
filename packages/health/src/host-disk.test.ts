import { fakeDisk, fakeHost } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { describeNearlyFull, judgeDisk, readHostDisk, type HostDisk } from './host-disk.ts';

const GB = 1e9;
const DISK = { path: '/state', totalBytes: 50 * GB, reserveBytes: 2 * GB, spooledBytes: 0, evictionPercent: 10 };

test.for<[string, Partial<HostDisk> & Pick<HostDisk, 'freeBytes'>, object[]]>([
  ['has space', { freeBytes: 7.2 * GB }, []],
  ['would cross the eviction threshold', { freeBytes: 7 * GB }, [{ id: 'disk-low', facts: { evictionPercent: 10 } }]],
  ['holds a running proof', { freeBytes: 5.2 * GB, spooledBytes: 2 * GB }, []],
  ['is 92 % full', { freeBytes: 4 * GB }, [{ id: 'disk-low' }]],
  ['has a reserve that the user has set', { freeBytes: 4.2 * GB, evictionPercent: 0 }, []],
  ['is too small for a proof', { freeBytes: 4 * GB, evictionPercent: 0 }, [{ facts: { neededBytes: 4_128e6 } }]],
  ['is almost full', { freeBytes: 0.4 * GB, spooledBytes: 9 * GB }, [{ id: 'disk-full' }]],
  ['has no reserve', { freeBytes: 1, reserveBytes: 0 }, []],
  ['is full without a reserve', { freeBytes: 0, reserveBytes: 0 }, [{ id: 'disk-full' }]],
])('judges a disk that %s', ([, disk, problems]) => {
  expect(judgeDisk({ ...DISK, ...disk }, GB)).toMatchObject(problems);
});

test('reads the disk of a directory that is not made yet, with the reserve of its daemon', async () => {
  await using dir = tempDir();
  const path = dir.file('not', 'yet');
  expect(await readHostDisk(path, 7)).toMatchObject({ path, reserveBytes: 7, evictionPercent: 0, spooledBytes: 0 });
});

const CONFIG = 'var/lib/kubelet/config.yaml';
const NODE = { [CONFIG]: '', 'var/lib/containerd/image': '' };
const K3S = { 'var/lib/kubelet/pods': '', 'var/lib/rancher/k3s/agent/image': '' };
const OWN = 'evictionSoft:\n  nodefs.available: 30%\nevictionHard:\n  nodefs.available: "7%"\n';

test.for<[string, Record<string, string>, number, Record<string, string>?]>([
  ['no kubelet', { 'var/lib/containerd/image': '' }, 0],
  ['a kubelet and its images', NODE, 15],
  ['images on another disk', NODE, 10, { 'var/lib/containerd': '8:2' }],
  ['a kubelet on another disk', NODE, 0, { var: '8:2' }],
  ['k3s', K3S, 5],
  ['a flag of k3s', { ...K3S, 'etc/rancher/k3s/config.yaml': '- "eviction-hard=imagefs.available<1G"' }, 2],
  ['a flag in a comment', { ...NODE, 'etc/default/kubelet': '# --eviction-hard=nodefs.available<1%' }, 15],
  ['its own threshold', { ...NODE, [CONFIG]: OWN }, 7],
  ['merged defaults', { ...NODE, [CONFIG]: `${OWN}mergeDefaultEvictionSettings: true` }, 15],
  ['eviction turned off', { ...NODE, [CONFIG]: '{"evictionHard":{"nodefs.available":"100%"}}' }, 0],
  ['a last separator', { ...NODE, [CONFIG]: `${OWN}---\n` }, 7],
  ['a value that is no size', { ...NODE, [CONFIG]: 'evictionHard:\n  nodefs.available: seven' }, 10],
  ['a damaged file', { ...NODE, [CONFIG]: 'evictionHard: {' }, 15],
])('the eviction threshold with %s', async ([, files, evictionPercent, mounts = {}]) => {
  using host = fakeHost({ files, mounts });
  using _disk = fakeDisk(() => GB, { sizeBytes: 50 * GB });
  expect(await readHostDisk(host.path('state'))).toMatchObject({ evictionPercent });
});

test.for([
  ['- "eviction-hard=memory.available<500Mi, nodefs.available<7%"', 7],
  ['kubelet-arg: [eviction-hard=nodefs.available<7%]', 7],
  ['kubelet-arg: ["eviction-hard=nodefs.available<7%", "eviction-soft=nodefs.available<30%"]', 7],
  ['kubelet-arg: ["eviction-soft=nodefs.available<30%", "eviction-hard=nodefs.available<7%"]', 7],
  ['- eviction-hard=nodefs.available < 7% # nodefs.available<30%', 7],
  ['- eviction-hard=memory.available<500Mi,\r\n  nodefs.available<7%\r\n', 7],
  ['- eviction-hard=memory.available<500Mi\n- eviction-hard=nodefs.available<7%', 7],
  [String.raw`ARGS="--eviction-hard=\"memory.available<500Mi,nodefs.available<7%\" --v=2"`, 7],
  [String.raw`ARGS=--eviction-hard nodefs.available\<7%`, 7],
  [String.raw`{"kubelet-arg": ["eviction-hard=nodefs.available\u003c7%"]}`, 7],
  ['- eviction-hard=nodefs.available<some', 5],
  ['ARGS=--eviction-hard=$THRESHOLDS', 5],
  ['- eviction-hard=memory.available<500Mi', 0],
  ['- "eviction-hard="', 0],
] as const)('the flag %j gives %i percent', async ([text, evictionPercent]) => {
  using host = fakeHost({ files: { ...K3S, 'etc/rancher/k3s/config.yaml': text } });
  using _disk = fakeDisk(() => GB, { sizeBytes: 50 * GB });
  expect(await readHostDisk(host.path('state'))).toMatchObject({ evictionPercent });
});

test("the recorded threshold stands in for the kubelet's closed files", async () => {
  using host = fakeHost({ files: K3S });
  using _disk = fakeDisk(() => GB);
  host.record({ evictionHard: { 'nodefs.available': '20%' } });
  expect(await readHostDisk(host.path('state'))).toMatchObject({ evictionPercent: 20 });
});

test.for([
  ['8:1', 7, 1],
  ['8:1', 7.2, 0],
  ['8:2', 7, 0],
] as const)('with etcd on %s and %d GB free, a set-up gets %i notes', ([data, free, count]) => {
  using _host = fakeHost({ etcd: { data } });
  using _disk = fakeDisk(() => free * GB);
  expect(describeNearlyFull({ ...DISK, freeBytes: free * GB }, GB)).toHaveLength(count);
});
