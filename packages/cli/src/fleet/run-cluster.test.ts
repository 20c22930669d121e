import { expect, test } from 'vitest';
import { clusterCommand } from './cluster-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import { runCluster, type ClusterAction } from './run-cluster.ts';
import type { ClusterCommandOptions } from './cluster-flags.ts';

/** Mistakes in the arguments are reported before a connection to NATS; here there is no NATS. */
async function cluster(action: ClusterAction, ...line: string[]): Promise<void> {
  const read = await readCommandLine(clusterCommand, [action, ...line, '--state-dir', '/nonexistent'], {});
  if (read.kind === 'help') throw new Error('help was asked for');
  await runCluster(read.options as unknown as ClusterCommandOptions, action);
}

test('the name of a cluster is required', async () => {
  for (const action of ['add', 'edit', 'remove', 'show'] as const) {
    await expect(cluster(action)).rejects.toThrow(`etcd-ops cluster ${action} needs a cluster`);
  }
});

test('invalid flags are reported together by name', async () => {
  const wrong = cluster('add', '--cluster-name', 'prod', '--schedule', '61 * * * *', '--defrag-schedule', '@sometimes');
  await expect(wrong).rejects.toThrow(/--schedule: "61 .*; --defrag-schedule: "@sometimes"/);
  await expect(cluster('add', '--cluster-name', 'prod', '--label', 'env')).rejects.toThrow(/env is not key=value/);
  await expect(cluster('add', '--cluster-name', 'prod', '--label', '!=x')).rejects.toThrow(/labels/);
});

test('a password must be in a file, and a literal one appears in no message', async () => {
  const refused: unknown = await cluster('add', '--cluster-name', 'prod', '--etcd-username', 'root:hunter2').catch(
    (error: unknown) => error,
  );
  expect(refused).toMatchObject({ code: 'CONFIG_INVALID', message: 'No password was given for the etcd user root' });
  expect(JSON.stringify(refused)).not.toContain('hunter2');
  await expect(readCommandLine(clusterCommand, ['add', '--etcd-password', 'x'], {})).rejects.toThrow('etcd-password');
});

test('valid arguments lead to a connection to NATS', async () => {
  const asked = cluster('add', '--cluster-name', 'prod', '--endpoints', '10.0.0.1:2379');
  await expect(asked).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
  await expect(cluster('list')).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
});
