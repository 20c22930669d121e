import { nearestName } from '@etcd-ops/core';
import { z } from 'zod';
import { apiSubject } from '../names.ts';
import type { ApiErrorBody } from './api-error.ts';

const ISSUES_MAX = 20;
const NAMES_MAX = 5;

/** Describes what is wrong with a request and what to write instead. */
export function invalidRequest(
  error: z.ZodError,
  { name, request }: { name: string; request: z.ZodType },
): ApiErrorBody {
  const issues = error.issues
    .slice(0, ISSUES_MAX)
    .map((issue) => ({ path: issue.path.join('.'), message: issue.message }));
  const first = issues[0] === undefined ? '' : `: ${issues[0].path} ${issues[0].message}`.replace(':  ', ': ');
  const known = request instanceof z.ZodObject ? Object.keys(request.shape) : [];
  const unknown = error.issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' && issue.path.length === 0 ? issue.keys : [],
  );
  const meant = unknown.slice(0, NAMES_MAX).flatMap((key) => nearestName(key, known) ?? []);
  const remedy =
    [
      ...meant.map((field) => `Did you mean ${field}?`),
      ...(meant.length < unknown.length
        ? [`The fields of ${apiSubject(name)} are: ${known.join(', ') || 'none'}.`]
        : []),
    ].join(' ') || 'Correct the request, and send it again.';
  return { error: { code: 'USAGE', message: `The request is not valid${first}`, remedy, issues } };
}
