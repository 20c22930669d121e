import { readPages, undeleteAnswerSchema, type Bus, type MomentDescription } from '@etcd-ops/bus';
import { EtcdOpsError, keyBytes } from '@etcd-ops/core';
import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { z } from 'zod';
import { describeKey } from './plan-in-etcd.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';

export interface RemoteUndelete {
  moment: MomentDescription;
  result: UndeleteResult;
  confirmation: string;
  /** What `kubeTarget` may name. */
  kubeTargets?: string[] | undefined;
}

export interface RemoteContext {
  /** Connection of a user who may order writes to live clusters. */
  bus: Bus;
  cluster: string;
  /** The `confirmation` of an earlier answer: the restorer writes that plan, and goes on if this process ends. */
  write?: string | undefined;
  /** For the audit trail. */
  user?: string | undefined;
  signal?: AbortSignal | undefined;
  onOpening?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
  onProgress?: OnUndeleteProgress | undefined;
}

/** Has a restorer plan a request, and with `write` apply it, with the restorer's own credential for etcd. */
export async function undeleteOverNats(request: UndeleteRequest, context: RemoteContext): Promise<RemoteUndelete> {
  const answer = await askRestorer('undelete', request, undeleteAnswerSchema, context);
  const { moment, plan: confirmation, kubeTargets, present = 0, returns, leftOut, changedMeanwhile, ...rest } = answer;
  // Restorers of 0.2 use the prefixes of the request, and do not name them.
  const registryPrefixes = rest.registryPrefixes ?? request.registryPrefix ?? [REGISTRY_PREFIX];
  const described = await keyDescriber(registryPrefixes);
  const result: UndeleteResult = {
    revision: moment.revision,
    timeline: moment.timeline,
    ...rest,
    registryPrefixes,
    returns: returns.map((entry) => ({ ...described(entry), orphaned: entry.orphaned ?? false })),
    present,
    leftOut: leftOut.map(described),
    ...(context.write === undefined ? {} : { changedMeanwhile: changedMeanwhile.map(({ key }) => key) }),
  };
  return { moment, result, confirmation, kubeTargets };
}

type PlanPage = Pick<z.infer<typeof undeleteAnswerSchema>, 'moment' | 'plan' | 'next' | 'progress'> & { read: string };

/** Sends a request that is answered with a plan, and returns the fields of all its pages. */
export async function askRestorer<Page extends PlanPage>(
  endpoint: 'undelete' | 'rollback',
  request: object,
  schema: z.ZodType<Page>,
  context: RemoteContext,
) {
  const { bus, cluster, write, user, signal, onOpening, onProgress } = context;
  const pages = readPages(
    bus,
    endpoint,
    { cluster, ...request, write, user },
    {
      answer: schema,
      ...(signal === undefined ? {} : { signal }),
      onProgress: (phase, bytesDone, bytesTotal, { keysDone, keysTotal }) => {
        if (phase === 'pinned' || phase === 'await-deletions') return;
        if (phase === 'await-backups' || phase === 'await-collector' || phase === 'read-back') onProgress?.({ phase });
        else if (keysDone === undefined || keysTotal === undefined) onOpening?.(phase, bytesDone, bytesTotal);
        else onProgress?.({ phase: 'write', keysDone, keysTotal, bytesDone, bytesTotal });
      },
    },
  );
  const { read: _read, next: _next, progress: _progress, moment, plan, ...answer } = await joined(pages);
  if (moment === undefined || plan === undefined) {
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'The answer has no plan' });
  }
  return { ...answer, moment, plan };
}

/** Returns a function that adds kind, namespace and name to an entry with the key of an object. */
export async function keyDescriber(registryPrefixes: readonly string[]) {
  return <Entry extends { key: string }>(entry: Entry) => {
    const key = keyBytes(entry.key);
    return { ...describeKey({ key, object: locateIn(key.toString('latin1'), registryPrefixes) }), ...entry };
  };
}

/** Lists continue from page to page; every other field is on one of them. */
async function joined<Page extends object>(pages: AsyncIterable<Page>): Promise<Page> {
  const fields: Record<string, unknown> = {};
  for await (const page of pages) {
    for (const [name, value] of Object.entries(page)) {
      const before = fields[name];
      fields[name] = Array.isArray(before) ? before.concat(value) : value;
    }
  }
  return fields as Page;
}
