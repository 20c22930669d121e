import { nearestName } from '@etcd-ops/core';
import { z } from 'zod';
import { apiSubject } from '../names.ts';
import type { ApiErrorBody } from './api-error.ts';

const ISSUES_MAX = 20;
const SUGGESTIONS_MAX = 5;

/** Describes what is wrong with a request and what to write instead. */
export function invalidRequest(
  error: z.ZodError,
  { name, request: requestSchema }: { name: string; request: z.ZodType },
): ApiErrorBody {
  const issues = error.issues
    .slice(0, ISSUES_MAX)
    .map((issue) => ({ path: issue.path.join('.'), message: issue.message }));
  // An issue with the whole request has an empty path, which would leave two spaces after the colon.
  const firstIssue = issues[0] === undefined ? '' : `: ${issues[0].path} ${issues[0].message}`.replace(':  ', ': ');
  const knownFields = requestSchema instanceof z.ZodObject ? Object.keys(requestSchema.shape) : [];
  const unknownFields = error.issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' && issue.path.length === 0 ? issue.keys : [],
  );
  const suggestions = unknownFields.slice(0, SUGGESTIONS_MAX).flatMap((key) => nearestName(key, knownFields) ?? []);
  const remedy =
    [
      ...suggestions.map((field) => `Did you mean ${field}?`),
      // List all fields if some unknown field has no suggestion.
      ...(suggestions.length < unknownFields.length
        ? [`The fields of ${apiSubject(name)} are: ${knownFields.join(', ') || 'none'}.`]
        : []),
    ].join(' ') || 'Correct the request, and send it again.';
  return { error: { code: 'USAGE', message: `The request is not valid${firstIssue}`, remedy, issues } };
}
