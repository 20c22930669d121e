import { monotonicMs } from '@etcd-ops/core';
import { keptTextPathSchema, keptTextSchema } from '@etcd-ops/http-api';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';

const KEPT_MAX = 1_000;
const KEPT_MS = 3_600_000;

/**
 * Routes that keep the text of a value search on the server, so that the text survives a reload of the page. The browser must not store the
 * text, because it may be part of a secret value.
 */
export function keptTextRoutes(): FastifyPluginAsyncZod {
  /** The search texts by user and id, oldest first. */
  const kept = new Map<string, { text: string; atMs: number }>();
  return async (app) => {
    const config = { needs: 'read', values: 'none', clusters: 'none', isAudited: false } as const;
    app.post(
      '/searches/:id',
      {
        config,
        schema: {
          ...answer(
            'Saves the text that a user searched for. The server keeps the text in memory for an hour',
            keptTextSchema,
          ),
          params: keptTextPathSchema,
          body: keptTextSchema,
        },
      },
      async ({ session, params, body }) => {
        const name = JSON.stringify([session.user, params.id]);
        kept.delete(name);
        kept.set(name, { text: body.text, atMs: monotonicMs() });
        if (kept.size > KEPT_MAX) kept.delete(kept.keys().next().value!);
        return body;
      },
    );
    app.get(
      '/searches/:id',
      {
        config,
        schema: {
          ...answer('Returns the saved text of a search, or an empty string if no text is saved', keptTextSchema),
          params: keptTextPathSchema,
        },
      },
      async ({ session, params }) => {
        const found = kept.get(JSON.stringify([session.user, params.id]));
        return { text: found === undefined || monotonicMs() - found.atMs > KEPT_MS ? '' : found.text };
      },
    );
  };
}
