import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findBinary, missingServers } from '@etcd-ops/test-kit';
import { findApiServer, NO_API_SERVER, type TestKubernetes } from '../kubernetes/start-kubernetes.ts';

export const DEPLOY = join(import.meta.dirname, '..', '..', '..', 'deploy');
const CHART = join(DEPLOY, 'helm', 'etcd-ops');

/** The reason for skipping a test that installs the chart and runs its pods. */
export function missingForChart(): string | undefined {
  if (process.platform !== 'linux') return 'only Linux answers on all of 127.0.0.0/8';
  if (findApiServer() === undefined) return NO_API_SERVER;
  if (findBinary('helm', '3') === undefined) {
    return 'no helm 3: bin/test --slow fetches it where micromamba is installed';
  }
  if (findBinary('nats-server', '2.10') === undefined) return 'no nats-server 2.10 or newer';
  return missingServers();
}

export interface Clients {
  /** `kubectl` and `helm` return the standard output. On failure, they throw an error that contains the standard error. */
  kubectl: (...args: string[]) => Promise<string>;
  helm: (...args: string[]) => Promise<string>;
  /** Installs or upgrades the release `etcd-ops`. */
  install: (namespace: string, values: object) => Promise<string>;
}

/** The real kubectl and Helm, as the administrator of a test's cluster. `home` takes their caches. */
export function clientsOf({ kubeconfig }: TestKubernetes, home: string): Clients {
  const env = { PATH: process.env['PATH'], GOGC: process.env['GOGC'], HOME: home, KUBECONFIG: kubeconfig };
  const runner =
    (program: string) =>
    async (...args: string[]): Promise<string> =>
      (await promisify(execFile)(program, args, { env, maxBuffer: 64 * 1024 * 1024 })).stdout;
  const helm = runner(findBinary('helm', '3')!);
  return {
    kubectl: runner(join(dirname(findApiServer()!), 'kubectl')),
    helm,
    async install(namespace, values) {
      const file = join(home, 'values.json');
      await writeFile(file, JSON.stringify(values));
      return await helm('upgrade', '--install', 'etcd-ops', CHART, '--namespace', namespace, '--values', file);
    },
  };
}
