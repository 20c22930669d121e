import { findBinary, spawnGuarded, type GuardedProcess } from '@etcd-ops/test-kit';
import { setTimeout as delay } from 'node:timers/promises';
import type { Follower, MirrorSetup } from '../chaos/mirror-storm.ts';
import { CommandProcess } from './command-process.ts';

/** `etcd-ops mirror`, which reads the events and the backups of the source. */
export function etcdOpsMirror({ world, nats, target }: MirrorSetup): Follower {
  return followerOf([
    ...['--bucket', world.bucket, '--cluster-name', world.cluster],
    ...['--nats', `nats://127.0.0.1:${nats.port}`, '--to-endpoints', target.url],
    ...['--cache-dir', world.scratch.file('moments')],
  ]);
}

/** Runs `etcd-ops mirror` directly from the running source cluster, like `etcdctl make-mirror`. */
export function etcdOpsMirrorFromCluster({ source, target }: MirrorSetup): Follower {
  return followerOf(['--from-cluster', '--endpoints', source.url, '--to-endpoints', target.url]);
}

function followerOf(flags: readonly string[]): Follower {
  const mirror = new CommandProcess(['mirror', ...flags]);
  return {
    start: () => mirror.start(),
    kill: async () => {
      // Check the exit code, because a restart would hide that a fault made the mirror exit.
      const { exitCode = null, stderr } = (await mirror.stop('SIGKILL')) ?? {};
      if (exitCode !== null) throw new Error(`The mirror had ended by itself: ${stderr}`);
    },
    lastLog: async () => (await mirror.stop('SIGKILL'))?.stderr ?? '',
    [Symbol.asyncDispose]: () => mirror[Symbol.asyncDispose](),
  };
}

const RESTART_MS = 500;

/** `etcdctl make-mirror`, restarted whenever it ends, as by a service manager. */
export function makeMirror({ source, target }: MirrorSetup): Follower {
  let running: GuardedProcess | undefined;
  let isWanted = false;
  const start = async (): Promise<void> => {
    isWanted = true;
    const env = { ...process.env, ETCDCTL_API: '3' };
    const args = ['--endpoints', source.url, 'make-mirror', target.url];
    const started = await spawnGuarded(findBinary('etcdctl')!, args, { env });
    running = started;
    void started.exited.then(async () => {
      await delay(RESTART_MS);
      if (isWanted && running === started) await start();
    });
  };
  const kill = async (): Promise<void> => {
    isWanted = false;
    await running?.kill();
  };
  return { start, kill, [Symbol.asyncDispose]: kill };
}
