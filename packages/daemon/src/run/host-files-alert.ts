import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectories, tryReadJson } from '@etcd-ops/core';
import { failureOf, standingFailureSchema, type StandingFailure } from '@etcd-ops/bus';
import type { Metrics } from '@etcd-ops/service-kit';

/**
 * The file in the state directory that records a failed backup of the host's files. The failure is not sent through NATS, because only this
 * process handles the host's files.
 */
const FAILURE_FILE = 'host-files-failure.json';

export function createHostFilesMetrics(metrics: Metrics) {
  return {
    failing: metrics.gauge({
      name: 'host_files_failing',
      help: '1 while the files of --with-files cannot be backed up; the backups of etcd continue.',
      labels: { cluster: 'cluster' },
    }),
  };
}

/** Reports to Prometheus and `status` that the files of this host cannot be backed up. */
export class HostFilesAlert {
  readonly #cluster: string;
  readonly #stateDir: string;
  #isRaised = false;

  constructor(cluster: string, stateDir: string) {
    this.#cluster = cluster;
    this.#stateDir = stateDir;
  }

  get isRaised(): boolean {
    return this.#isRaised;
  }

  /**
   * Adds the gauge for failed backups of host files to a metrics registry. This is needed repeatedly, because a daemon creates a new
   * registry after each restart, and another while it is a standby.
   */
  readonly addTo = (metrics: Metrics): void => {
    const { failing } = createHostFilesMetrics(metrics);
    metrics.onScrape(() => Promise.resolve(failing.set({ cluster: this.#cluster }, this.#isRaised ? 1 : 0)));
  };

  /** Records the failure in the state directory. A write error is ignored, because the log and the metric report the failure too. */
  async raise(error: unknown): Promise<void> {
    this.#isRaised = true;
    const failure: StandingFailure = { of: 'host files', at: new Date().toISOString(), ...failureOf(error) };
    await makeDirectories(this.#stateDir, 0o700)
      .then(() => writeFile(join(this.#stateDir, FAILURE_FILE), JSON.stringify(failure)))
      .catch(() => undefined);
  }

  async clear(): Promise<void> {
    this.#isRaised = false;
    await rm(join(this.#stateDir, FAILURE_FILE), { force: true }).catch(() => undefined);
  }
}

/** Returns the unresolved failure that is recorded in a daemon's state directory, if there is one. */
export async function readHostFilesFailures(stateDir: string): Promise<StandingFailure[]> {
  const failure = standingFailureSchema.safeParse(await tryReadJson(join(stateDir, FAILURE_FILE))).data;
  return failure === undefined ? [] : [failure];
}
