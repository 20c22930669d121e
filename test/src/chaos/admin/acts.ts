import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Identities, type Random } from '@etcd-ops/core';
import type { CliResult } from '../../fixture/index.ts';
import { copyFolder, Host } from './host.ts';
import type { Site } from './site.ts';

/** An administrator action. It returns a description of what happened, if its name is not enough. */
type Act = (site: Site, random: Random) => Promise<string | void>;

/** A standby takes over within this time. */
const SLOW_REBOOT_MS = 170_000;
/** The clone's head start. A clone waits two minutes for the original host, which needs most of that time to start on a busy machine. */
const HEAD_START_MS = 20_000;
/** These give a clone its own host name, and hide the processes of production from it. */
const NAMESPACES = ['--map-root-user', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];
const RENAME = ['sh', '-c', 'hostname clone && exec "$@"', 'sh'];

/** The actions. Consecutive rounds begin with consecutive actions, so adjacent actions are of different kinds. */
export const ACTS = {
  'delete-object': deleteObjects((keys, random) => {
    // Choose the kind of object first, because most objects are deltas.
    const sorts = Map.groupBy(keys, (key) => key.replaceAll(/[\da-f]{4,}/g, ''));
    return keys.length === 0 ? [] : [random.pick(random.pick([...sorts.values()]))];
  }),
  'clone-host': (site) => startClone(site, { hasState: true }),
  'revert-host': (site) => revert(site, '.'),
  'change-key': changeKey,
  'init-again': async ({ init }) => describeExit(await init()),
  'delete-delta': deleteObjects((keys) => keys.filter((key) => key.includes('/delta/')).slice(-3, -2)),
  'clone-settings': (site) => startClone(site, { hasState: false }),
  'revert-daemon': (site) => revert(site, 'home'),
  'delete-full': deleteObjects((keys) => keys.filter((key) => /\/full\/.*\.age$/.test(key)).slice(-1)),
  reinstall: (site) => reinstall(site, { hasKey: true }),
  'delete-records': deleteObjects((keys) => keys.filter((key) => /\/(?:cluster|timeline)\.json$/.test(key))),
  'revert-etcd': (site) => revert(site, 'etcd'),
  'empty-bucket': deleteObjects((keys) => keys),
  'reinstall-without-key': (site) => reinstall(site, { hasKey: false }),
  'reboot-slowly': ({ host }) => host.whileDown(() => delay(SLOW_REBOOT_MS)),
  'clone-first': (site, random) => startClone(site, { hasState: random.pick([true, false]), isFirst: true }),
} satisfies Record<string, Act>;

export type ActName = keyof typeof ACTS;
export const ACT_NAMES = Object.keys(ACTS) as ActName[];

function deleteObjects(choose: (keys: readonly string[], random: Random) => readonly string[]): Act {
  return ({ s3: { bucket }, oracle }, random) => {
    const keys = choose(bucket.keys(), random);
    oracle.noteDeletion();
    for (const key of keys) bucket.remove(key);
    return Promise.resolve(keys.length === 1 ? keys[0] : `${keys.length} objects`);
  };
}

/** Starts a clone of the production host. It has the same cluster id, credentials and heartbeat URL, but writes different etcd keys. */
async function startClone(
  { host, clones, scratch, s3, owned }: Site,
  { hasState, isFirst = false }: { hasState: boolean; isFirst?: boolean },
) {
  const name = `clone-${clones.length + 1}`;
  const disk = scratch.file(name);
  const isApart = spawnSync('unshare', [...NAMESPACES, ...RENAME, 'true']).status === 0;
  // The clone may start first only if it has its own host name. Otherwise it would be indistinguishable from the original host.
  const hasHeadStart = isFirst && isApart;
  if (hasHeadStart) await host.stopDaemon();
  await host.whileDown(() => copyFolder(host.disk, disk));
  const through = isApart ? ['unshare', ...NAMESPACES, ...RENAME] : [];
  const clone = owned.use(await Host.boot({ name, disk, variables: s3.variables, through }));
  clones.push(clone);
  await clone.editConfig((text) =>
    text.replaceAll(host.disk, disk).replaceAll(host.etcd.endpoint, clone.etcd.endpoint),
  );
  if (!hasState) await rm(join(clone.home, '.local', 'state'), { recursive: true, force: true });
  clone.startDaemon();
  if (hasHeadStart) {
    await delay(HEAD_START_MS);
    host.startDaemon();
  }
  return `${hasState ? 'with' : 'without'} its state, under ${isApart ? 'another' : 'the same'} host name`;
}

async function revert({ host, image, safe }: Site, folder: '.' | 'home' | 'etcd'): Promise<void> {
  await host.whileDown(async () => {
    await copyFolder(join(image.disk, folder), join(host.disk, folder));
    // Use the recovery key of the old disk. The manual says to keep earlier keys, and etcd-ops can check only the key in its settings.
    if (folder !== 'etcd') safe.recoveryKey = image.recoveryKey;
  });
}

/** Replaces the recovery key with a new one, without taking a full snapshot. */
async function changeKey({ host, safe }: Site): Promise<void> {
  const before = await Identities.from({ texts: [{ name: 'safe', text: safe.recoveryKey }] });
  const next = await Identities.generate({ beside: before.recipients });
  await host.stopDaemon();
  await host.editConfig((text) => text.replace(before.recipients[0]!, next.recipients[0]!));
  safe.recoveryKey = next.keyFileText();
  host.startDaemon();
}

/** Runs `init` on a host that has lost all files of etcd-ops. If it refuses to write settings, the old files are put back. */
async function reinstall({ host, init, safe, scratch }: Site, { hasKey }: { hasKey: boolean }): Promise<string> {
  const [keyFile, oldHome] = [scratch.file('from-the-safe.txt'), scratch.file('old-home')];
  await host.stopDaemon();
  await copyFolder(host.home, oldHome);
  await rm(host.home, { recursive: true });
  await writeFile(keyFile, safe.recoveryKey, { mode: 0o600 });
  const result = await init(...(hasKey ? ['--identity-file', keyFile] : []));
  if (!existsSync(host.configFile)) await copyFolder(oldHome, host.home);
  host.startDaemon();
  return describeExit(result);
}

function describeExit({ exitCode, stderr }: CliResult): string {
  return exitCode === 0 ? 'exit 0' : `exit ${exitCode}\n${stderr.trim()}`;
}
