import { callApi, snapshotAnswerSchema, verifyAnswerSchema } from '@etcd-ops/bus';
import { eventually } from '@etcd-ops/test-kit';
import { Prometheus } from '../observe/prometheus.ts';
import { prometheusSees } from '../observe/prometheus-sees.ts';
import type { ComposeProject } from './compose-project.ts';
import { isDone, WAIT } from './is-done.ts';

/** The demo fleet has no destinations to copy to, and its test restores do not start etcd. */
const WITHOUT = /^etcdops_destination_|etcdops_chain_recovery_seconds.* > 0/;

/** Checks that the Prometheus of the profile `observe` finds each service by its name, and has all series that rules and dashboards use. */
export async function isObserved(project: ComposeProject, services: readonly string[]): Promise<void> {
  await project.run(
    ['--profile', 'observe', 'up', '--wait', '--wait-timeout', '60', '--no-deps', 'prometheus'],
    90_000,
  );
  // The first scheduled test restore would not run until the night, and it needs a second full snapshot for comparison.
  await using operator = await project.connect();
  for (const cluster of ['lone', 'three']) {
    // Retry, because a request for a full snapshot is not queued while a scheduled one is being taken.
    const full = await eventually(async () => {
      const { id, outcome } = await callApi(operator, 'snapshot', { cluster }, { answer: snapshotAnswerSchema });
      return outcome === 'accepted' && id;
    }, WAIT);
    await isDone(operator, full);
    await isDone(operator, (await callApi(operator, 'verify', { cluster }, { answer: verifyAnswerSchema })).id);
  }
  const targets: string[] = [];
  for (const container of (await Promise.all(services.map((name) => project.containers(name)))).flat()) {
    const { NetworkSettings } = await project.inspect(container);
    targets.push(...Object.values(NetworkSettings.Networks).map(({ IPAddress }) => `${IPAddress}:9100`));
  }
  const address = (await project.run(['--profile', 'observe', 'port', 'prometheus', '9090'])).trim();
  await prometheusSees(new Prometheus(`http://${address}`), targets, WITHOUT);
}
