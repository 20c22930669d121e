import { apiSubject, requestCommand } from '@etcd-ops/bus';
import { NATS_FLAGS } from '../waiting-reply.ts';
import type { Fields } from './loose-fields.ts';

const UNFINISHED =
  'This reply is not the result, because the request is still running. To wait for the result, run the command in the field "follow" within a minute.';
const MAY_WRITE =
  'If the request has the field "write", the keys are written even if you do not wait, so do not send the request again.';

/**
 * Rewrites a page that only reports progress. Its empty lists are left out, because they would read as a result without keys. The command
 * is not called `command`, because in a finished plan that field applies the plan. Other replies are returned unchanged.
 */
export function wordUnfinished(answer: Fields): Fields {
  const { read, progress, next } = answer;
  if (read === undefined || progress === undefined || typeof next !== 'string') return answer;
  return {
    read,
    unfinished: true,
    note: read === 'undelete' || read === 'rollback' ? `${UNFINISHED} ${MAY_WRITE}` : UNFINISHED,
    follow: requestCommand(next.slice(apiSubject('').length), { wait: true }, NATS_FLAGS),
    progress,
    next,
  };
}
