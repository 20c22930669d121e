import { eventually } from '@etcd-ops/local-servers';
import type { TestKubernetes } from '../start-kubernetes.ts';
import { PATIENCE } from './cluster-state.ts';

const TRACKING_ID = 'argocd.argoproj.io/tracking-id';

/**
 * Simulates Argo CD for some objects: it creates those that are in Git, and prunes the others. Objects are identified by their API paths.
 */
export class ImitatedGitOps {
  readonly git = new Map<string, object>();
  isPaused = false;
  readonly #call: TestKubernetes['call'];
  readonly #name: string;
  readonly #paths: string[] = [];

  constructor(call: TestKubernetes['call'], name: string) {
    this.#call = call;
    this.#name = name;
  }

  /** Marks an existing object, and puts it into Git. */
  async adopt(path: string): Promise<void> {
    const { metadata, spec } = await eventually(async () => {
      const object = await this.#call('GET', path);
      const annotations = { ...(object.metadata['annotations'] as object), [TRACKING_ID]: `${this.#name}:/:/` };
      return await this.#call('PUT', path, { ...object, metadata: { ...object.metadata, annotations } });
    }, PATIENCE);
    this.#paths.push(path);
    this.git.set(path, {
      metadata: { name: metadata.name, labels: metadata['labels'], annotations: metadata['annotations'] },
      spec,
    });
  }

  async sync(): Promise<void> {
    for (const path of this.isPaused ? [] : this.#paths) {
      const wanted = this.git.get(path);
      // Most requests fail, because the object is as Git wants it already.
      await (wanted ? this.#call('POST', path.replace(/\/[^/]+$/, ''), wanted) : this.#call('DELETE', path)).catch(
        () => undefined,
      );
    }
  }
}
