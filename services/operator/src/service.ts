import { setFlagsFromString } from 'node:v8';
import { KubernetesApi } from '@etcd-ops/kubernetes/api';
import { runMain, type Service, type ServiceContext } from '@etcd-ops/service-kit';
import { Leadership } from './control/leadership.ts';
import { lead } from './lead.ts';
import { serveRepositories } from './restore/repository-server.ts';
import { settingsWithHost, type OperatorSettings } from './settings.ts';

/** Runs the command `etcd-ops service operator`. It never returns. */
export async function runOperator(): Promise<never> {
  // Limit the growth of the heap. By default, V8 lets it grow fourfold between garbage collections, and each poll of a large fleet produces
  // megabytes of garbage.
  setFlagsFromString('--heap-growing-percent=25');
  return await runMain({ name: 'operator', settings: settingsWithHost, create: createOperatorService });
}

/** Creates the operator service. Every replica serves backups to the Jobs of restores. The leader also reconciles the custom resources. */
function createOperatorService(context: ServiceContext, settings: OperatorSettings): Service {
  let state: 'starting' | 'standing by' | 'leading' = 'starting';
  return {
    name: 'operator',
    async run(signal) {
      using api = await KubernetesApi.connect();
      await using server = await serveRepositories({ api, context, settings, signal });
      state = 'standing by';
      const { operatorNamespace: namespace, operatorLeaseSeconds: seconds } = settings;
      await new Leadership({ api, namespace, seconds, logger: context.logger, clock: context.clock }).run(
        async (term) => {
          state = 'leading';
          await lead({ api, context, settings, certificate: server.certificate, signal: term });
          state = 'standing by';
        },
        signal,
      );
    },
    health: () => ({
      live: true,
      ready: state !== 'starting' && context.bus.connected,
      detail: context.bus.connected ? state : 'NATS is unreachable',
    }),
  };
}
