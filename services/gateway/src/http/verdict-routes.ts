import { clusterVerdictSchema, type ClusterVerdict } from '@etcd-ops/http-api';
import type { Language } from '@etcd-ops/texts';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { clusterAnswer } from './answers.ts';
import { languageOf } from './problems.ts';

/** Returns what `etcd-ops status` says about a cluster on this machine, or undefined if it says nothing about that cluster. */
export type ReadVerdict = (cluster: string, language: Language) => Promise<ClusterVerdict | undefined>;

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Whether the route answers without waiting for the cluster's settings, because their daemon may have stopped. */
    isWithoutDaemon?: boolean;
  }
}

/** The route of a cluster's verdict. Unlike `/state`, it needs no daemon on this machine. */
export function verdictRoutes(readVerdict: ReadVerdict | undefined): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/verdict',
      {
        config: { needs: 'see', values: 'none', clusters: 'own', isWithoutDaemon: true },
        schema: clusterAnswer(
          'Returns the verdict and the problems that `etcd-ops status` reports on the machine of `etcd-ops ui`',
          clusterVerdictSchema,
        ),
      },
      async ({ params, headers }) =>
        (await readVerdict?.(params.cluster, languageOf(headers['accept-language']))) ?? {
          asOf: new Date().toISOString(),
          verdict: 'unknown' as const,
          problems: [],
          invariants: {},
        },
    );
  };
}
