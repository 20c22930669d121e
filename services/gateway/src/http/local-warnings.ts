import type { SentWarnings } from '@etcd-ops/core';
import { sentWarningsIn, type Language } from '@etcd-ops/texts';
import type { FastifyInstance } from 'fastify';
import { languageOf } from './problems.ts';

/**
 * Adds a hook that translates the `warnings` of a response into the request's language. The translation uses `warningFacts`, which has each
 * warning's id and parameters. Both fields may also be nested in the response's `moment` field, which describes a point in time.
 */
export function translateWarnings(app: FastifyInstance): void {
  app.addHook('preSerialization', async ({ headers }, _reply, payload) => {
    return translated(payload, languageOf(headers['accept-language']));
  });
}

function translated(answer: unknown, language: Language): unknown {
  if (typeof answer !== 'object' || answer === null) return answer;
  const { warnings, warningFacts, moment } = answer as Partial<SentWarnings> & { moment?: unknown };
  if (warnings !== undefined) return { ...answer, warnings: sentWarningsIn(language, { warnings, warningFacts }) };
  return moment === undefined ? answer : { ...answer, moment: translated(moment, language) };
}
