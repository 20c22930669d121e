import type { PlanRequest, UndeleteDone, UndeleteSummary } from '@etcd-ops/http-api';
import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { MomentPlace, Reads } from '../../browse/reads.ts';
import { LiveRefusal } from '../../live/live-refusal.ts';
import { planOutdated } from '../confirm-plan.ts';
import { reportProgress, requestOfPage, SEAL, withPast, type UndeleteWork } from '../console-undelete.ts';
import { summarizeOutcome, summarizePlan } from '../../browse/undelete/summarize-plan.ts';
import { undeleteCommand } from '../undelete-command.ts';
import type { UndeleteProgress } from '../undelete-result.ts';
import { applyThroughApi } from './apply-through-api.ts';
import { planThroughApi } from './plan-through-api.ts';

const NAME_LENGTH_MAX = 63;

export interface KubeTargetOptions {
  api: KubernetesApi;
  /** With which a command reaches the same API server. */
  flags: readonly string[];
  /** Whether the backups of a cluster may be written there. */
  mayWrite: (cluster: string) => boolean;
}

/** An API server through which a console undeletes in its own process. */
export class KubeTarget {
  /** What `kubeTarget` of a request calls it: its context, in the characters that the field allows. */
  readonly name: string;
  readonly #options: KubeTargetOptions;

  constructor(options: KubeTargetOptions) {
    // The long names of cloud providers end with the name of the cluster.
    const plain = options.api.context.replaceAll(/[^\w.-]+/g, '-').slice(-NAME_LENGTH_MAX);
    this.name = plain.replace(/^[_.-]+/, '') || 'kubeconfig';
    this.#options = options;
  }

  /** Compares a moment with the API server; writes nothing. Only a plan that may be written has a confirmation. */
  async plan({ pasts }: Pick<Reads, 'pasts'>, place: MomentPlace, body: PlanRequest): Promise<UndeleteSummary> {
    const { api, flags, mayWrite } = this.#options;
    const { kubeTarget: _, ...request } = requestOfPage(place, body);
    return await withPast(pasts, { place, body }, async ({ past, flags: ofBackups }) => {
      const { result, confirmation } = await planThroughApi(request, past, { api });
      return {
        ...(await summarizePlan(result)),
        // An API server has no revision of its own.
        comparedWith: { revision: result.revision, time: new Date().toISOString() },
        command: undeleteCommand({ ...request, registryPrefix: [...past.registryPrefixes] }, [...ofBackups, ...flags]),
        ...(mayWrite(place.cluster) && { plan: SEAL.close(confirmation) }),
      };
    });
  }

  /** @throws LiveRefusal; EtcdOpsError UNDELETE_INCOMPLETE when the API server gives another plan by now. */
  async undelete({ pasts }: Pick<Reads, 'pasts'>, work: UndeleteWork): Promise<UndeleteDone> {
    const { api, mayWrite } = this.#options;
    const { place, request: body } = work;
    if (!mayWrite(place.cluster)) throw new LiveRefusal('WRITES_OFF');
    const onProgress = (progress: UndeleteProgress): void => reportProgress(progress, work.onProgress);
    return await withPast(pasts, { place, body }, async ({ past }) => {
      const plan = await planThroughApi(requestOfPage(place, body), past, { api });
      if (SEAL.open(body.plan) !== plan.confirmation) throw planOutdated();
      // Begins the answer, and with it the audit.
      work.onProgress({ state: 'opening' });
      return summarizeOutcome(await applyThroughApi(plan, { api, onProgress }));
    });
  }
}
