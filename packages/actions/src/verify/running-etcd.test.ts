import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { openRunningEtcds } from './running-etcd.ts';

const STRANGER = 54_321;
const OWN_UID = process.getuid!();
const STATIC_POD = {
  file: 'etcd',
  mode: 0o755,
  owner: OWN_UID,
  uids: [0, 0, 0, 0],
  network: 'net:[1]',
  address: 'published' as 'published' | 'guessed',
  published: [] as string[],
};

/** Imitates one process called etcd, and returns the contents of the binaries that are found, after the process has ended. */
async function binariesFound(changes: Partial<typeof STATIC_POD>): Promise<string[]> {
  const { file, mode, owner, uids, network, address, published } = { ...STATIC_POD, ...changes };
  await using proc = tempDir();
  for (const [pid, link] of Object.entries({ self: 'net:[1]', 7: network })) {
    mkdirSync(proc.file(pid, 'ns'), { recursive: true });
    symlinkSync(link, proc.file(pid, 'ns', 'net'));
  }
  writeFileSync(proc.file(file), 'binary');
  chownSync(proc.file(file), owner, process.getgid!());
  chmodSync(proc.file(file), mode);
  symlinkSync(proc.file(file), proc.file('7', 'exe'));
  writeFileSync(proc.file('7', 'comm'), 'etcd\n');
  writeFileSync(proc.file('7', 'status'), `Name:\tetcd\nUid:\t${uids.join('\t')}\n`);
  const listContainers = async () => [{ process: proc.file('7'), address, client: { endpoints: published } }];
  using opened = new DisposableStack();
  const paths = await openRunningEtcds({ endpoints: ['localhost:12379'], opened }, { proc: proc.path, listContainers });
  for (const name of ['7', file]) rmSync(proc.file(name), { recursive: true });
  return paths.map((path) => readFileSync(path, 'utf8'));
}

describe('the binary of a running etcd', skipFor(process.platform === 'linux' ? undefined : 'no /proc'), () => {
  const container = { network: 'net:[2]', published: ['http://127.0.0.1:12379'] };
  const unprivileged = { uids: [STRANGER, STRANGER, STRANGER, STRANGER] };

  test.each([
    ['a static pod', {}],
    ['a binary with a version in its name', { file: 'etcd-3.5.21' }],
    ['the container that is backed up', container],
    ['that container, if etcd has its own user', { ...container, ...unprivileged }],
  ])('is used for %s', async (_, process) => expect(await binariesFound(process)).toEqual(['binary']));

  test.each([
    ["another user's process", unprivileged],
    ['a setuid program that another user started', { uids: [STRANGER, 0, 0, 0] }],
    ['another program under the name etcd', { file: 'sudo' }],
    ['a file that everyone can write', { mode: 0o757 }],
    ['an ordinary pod', { network: 'net:[2]' }],
    ['another container', { ...container, published: ['http://127.0.0.1:2379'] }],
    ['a container that the engine does not know', { ...container, address: 'guessed' as const }],
  ])('is not used for %s', async (_, process) => expect(await binariesFound(process)).toEqual([]));

  test("is not used if it is another user's file", skipFor(OWN_UID === 0 ? undefined : 'needs root'), async () => {
    expect(await binariesFound({ owner: STRANGER })).toEqual([]);
  });
});
