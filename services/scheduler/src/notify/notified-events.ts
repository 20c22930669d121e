import {
  clusterOfTask,
  deadLetterSchema,
  taskResultSchema,
  taskSchema,
  type NotifiedEvent,
  type TaskResult,
} from '@etcd-ops/bus';
import { chainProofs, edgeVerdict, lossOf, startsOf, type LossFacts, type StartFact } from '../result-facts.ts';

/** The notifications that a line of the history causes. Their ids follow from the line alone, so a repeated line causes the same ones. */
export function eventsOfResult(text: string): NotifiedEvent[] {
  const parsed = taskResultSchema.safeParse(parse(text));
  if (!parsed.success) return [];
  const result = parsed.data;
  const { taskId, kind: taskKind, cluster, finishedAt: at, failure } = result;
  const base = { at, cluster, taskId, taskKind };
  if (!result.ok) {
    const why = failure === undefined ? '' : `: ${failure.message}`;
    const said = `The task ${taskKind} of ${cluster} was given up after ${result.attempt} attempts${why}`;
    const event = { ...base, id: `failure/${cluster}/${taskId}`, what: 'failure' as const, text: cut(said) };
    return [failure === undefined ? event : { ...event, failure }];
  }
  return [
    ...startsOf(result).flatMap((start) => eventOfStart(start, base)),
    ...proofsThatFailed(result).map((said, index) => ({
      ...base,
      id: `proof/${cluster}/${taskId}/${index}`,
      what: 'proof' as const,
      text: cut(said),
    })),
    ...eventsOfLoss(lossOf(result), base),
  ];
}

/** Tasks that were given up appear in the history; only unreadable ones are reported here. */
export function eventsOfDead(
  text: string,
  { subject, sequence }: { subject: string; sequence: number },
): NotifiedEvent[] {
  const letter = deadLetterSchema.safeParse(parse(text)).data;
  if (letter === undefined || taskSchema.safeParse(letter.task).success) return [];
  const cluster = clusterOfTask(subject);
  return [
    {
      id: `dead-letter/${sequence}/${letter.deadAt}`,
      what: 'dead-letter',
      at: letter.deadAt,
      ...(cluster === undefined ? {} : { cluster }),
      text: cut(`A task on ${letter.subject} could not be read and was put aside: ${letter.cause.message}`),
      failure: letter.cause,
    },
  ];
}

function eventsOfLoss({ keys, cluster: ids }: LossFacts, base: Base): NotifiedEvent[] {
  const { cluster, taskId } = base;
  const stays = 'What was backed up before stays restorable: see `etcd-ops check`';
  return [
    ...(keys === undefined
      ? []
      : [{ id: 'keys', text: `Most keys of ${cluster} are gone: ${keys.now} of ${keys.before} are left. ${stays}` }]),
    ...(ids === undefined
      ? []
      : [
          {
            id: 'cluster',
            text: `The endpoints of ${cluster} now belong to another cluster: ${ids.now}, before ${ids.before}. ${stays}`,
          },
        ]),
  ].map(({ id, text }) => ({ ...base, id: `loss/${id}/${cluster}/${taskId}`, what: 'fork' as const, text }));
}

type Base = Pick<NotifiedEvent, 'at' | 'taskId' | 'taskKind'> & { cluster: string };

function eventOfStart({ cause, timeline, revision, after, compacted }: StartFact, base: Base): NotifiedEvent[] {
  const id = `${cause}/${base.cluster}/${timeline}/${revision}`;
  if (cause === 'gap') {
    const until = compacted === undefined ? '' : `; etcd had compacted up to revision ${compacted}`;
    const text = `Revisions of ${base.cluster} are lost between ${after} and ${revision}${until}`;
    return [{ ...base, id, what: 'gap', text }];
  }
  if (cause !== 'fork') return [];
  const text = `The cluster ${base.cluster} does not continue from what was captured up to revision ${after}: it was restored or replaced, and timeline ${timeline} begins at revision ${revision}`;
  return [{ ...base, id, what: 'fork', text }];
}

function proofsThatFailed(result: TaskResult): string[] {
  const { cluster, summary } = result;
  if (edgeVerdict(result) === 'failed') {
    return [`A full snapshot of ${cluster} differs from the state that the previous full and its deltas give`];
  }
  if (result.kind !== 'verify') return [];
  const chains = chainProofs(result)
    .filter(({ verdict }) => verdict === 'failed')
    .map(({ to, unusable }) =>
      typeof unusable === 'string'
        ? `A test restore of ${cluster} failed. ${unusable}`
        : `A chain of ${cluster} up to revision ${to} differs from the hash that the cluster gave`,
    );
  if (chains.length > 0) return chains;
  const { verdict } = summary;
  if (verdict !== 'failed' && verdict !== 'damaged') return [];
  return [`Verification of the backups of ${cluster} ended with: ${verdict}`];
}

function cut(text: string): string {
  return text.slice(0, 4_096);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
