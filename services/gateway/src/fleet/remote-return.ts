import { readPages, undeleteAnswerSchema, type Bus } from '@etcd-ops/bus';
import { EtcdOpsError, keyBytes, leftOutReason, loadKubernetes } from '@etcd-ops/core';
import type { BringBackPlan, PlanRequest, Selection } from '@etcd-ops/http-api';
import { parseMomentId, returnCommand, ReturnSummary, type BroughtBack, type MomentPlace } from '@etcd-ops/views';
import { Refusal } from '../http/refusal.ts';
import type { BringBackWork } from '@etcd-ops/actions';
import type { PlanSeal } from './plan-seal.ts';

const REGISTRY_PREFIXES = ['/registry'];

export interface RemoteReturnOptions {
  /** Connection of a user who may order writes to running clusters. */
  writer: Bus;
  seal: PlanSeal;
  /** Flags with which a command reaches the same NATS. */
  flags: readonly string[];
}

/** Has restorers plan and write keys, as `etcd-ops undelete --nats` does. */
export class RemoteReturn {
  readonly #options: RemoteReturnOptions;

  constructor(options: RemoteReturnOptions) {
    this.#options = options;
  }

  async plan(place: MomentPlace, request: PlanRequest): Promise<Omit<BringBackPlan, 'comparedWith'>> {
    const { writer, seal, flags } = this.#options;
    const kubernetes = await loadKubernetes();
    const summary = new ReturnSummary(kubernetes);
    const located = (text: string) => {
      const key = keyBytes(text);
      return { key, object: kubernetes.locateIn(key.toString('latin1'), REGISTRY_PREFIXES) };
    };
    let about: Pick<BringBackPlan, 'plan' | 'terminating' | 'equal'> | undefined;
    const pages = readPages(writer, 'undelete', requestOf(place, request), { answer: undeleteAnswerSchema });
    for await (const { plan: digest, present = 0, terminating, returns, leftOut } of pages) {
      // These are on the first page.
      if (digest !== undefined) {
        about = { plan: seal.close(digest), equal: present, ...(terminating === undefined ? {} : { terminating }) };
      }
      for (const { key, action } of returns) summary.addStep({ ...located(key), action });
      for (const { key, reason } of leftOut) summary.addLeftOut({ ...located(key), reason: leftOutReason(reason) });
    }
    if (about === undefined) throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'The answer has no plan' });
    const command = returnCommand(request, parseMomentId(place.moment), ['--cluster-name', place.cluster, ...flags]);
    return { ...summary.describe(), ...about, command };
  }

  /** Goes on in the restorer if this process ends. */
  async write({ place, request, user, onProgress }: BringBackWork): Promise<BroughtBack> {
    const { writer, seal } = this.#options;
    const digest = seal.open(request.plan);
    if (digest === undefined) throw new Refusal('PLAN_OUTDATED');
    // Begins the answer, and with it the audit: the restorer writes also if this process ends.
    onProgress({ state: 'opening' });
    const done: BroughtBack = { state: 'done', written: 0, changedMeanwhile: [] };
    const pages = readPages(
      writer,
      'undelete',
      { ...requestOf(place, request), write: digest, ...(user === undefined ? {} : { user }) },
      {
        answer: undeleteAnswerSchema,
        onProgress: (_phase, _bytesDone, _bytesTotal, { keysDone: written, keysTotal: keys }) =>
          onProgress(
            written === undefined || keys === undefined ? { state: 'opening' } : { state: 'writing', written, keys },
          ),
      },
    );
    for await (const { written = 0, changedMeanwhile } of pages) {
      done.written += written;
      done.changedMeanwhile.push(...changedMeanwhile.map(({ key }) => key));
    }
    return done;
  }
}

/** Fields of `etcdops.undelete`. */
function requestOf(place: MomentPlace, { select, overwrite }: Pick<PlanRequest, 'select' | 'overwrite'>): object {
  const { cluster, moment } = place;
  return { cluster, ...parseMomentId(moment), ...wordsOf(select), ...(overwrite ? { overwrite } : {}) };
}

function wordsOf(select: Selection): object {
  if ('namespace' in select) return { namespace: [select.namespace], ...(select.kinds && { kind: select.kinds }) };
  return 'key' in select ? { keys: [select.key] } : select;
}
