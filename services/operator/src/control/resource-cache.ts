import type { ListWatch } from '@kubernetes/client-node';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { cancelled } from '@etcd-ops/service-kit';
import { API_VERSION, collectionPath, type Kind, type Metadata, type Resource } from '../resources/fields.ts';
import type { LoopTools } from './loop-tools.ts';

const RESTART_MS = 2_000;

/** A cache of all resources of one kind in the watched namespaces, kept current by watches. */
export class ResourceCache<One extends Resource<unknown, unknown>> {
  readonly #kind: Kind;
  readonly #tools: LoopTools;
  /**
   * The informers, by namespace. An informer for all namespaces has the key `undefined`. The informers are untyped, because the library's
   * types expect a Date where the JSON has a string.
   */
  readonly #informers: Map<string | undefined, ListWatch<never>>;

  constructor(kind: Kind, namespaces: readonly (string | undefined)[], tools: LoopTools) {
    this.#kind = kind;
    this.#tools = tools;
    this.#informers = new Map(
      namespaces.map((namespace) => [
        namespace,
        tools.api.informer<never>(collectionPath(API_VERSION, kind.plural, namespace)),
      ]),
    );
  }

  /** Resolves when all resources are listed. Throws CANCELLED if the operator stops first. */
  async start(): Promise<void> {
    await Promise.all([...this.#informers].map(([namespace, informer]) => this.#start(informer, namespace)));
  }

  async #start(informer: ListWatch<never>, namespace: string | undefined): Promise<void> {
    const { logger, clock, signal } = this.#tools;
    const listed = Promise.withResolvers<void>();
    const connect = async (): Promise<void> => {
      await informer.start().catch(restart);
      // Stop the informer again, because an earlier `stop` has no effect on a watch that was still being opened.
      if (signal.aborted) await informer.stop();
      // The informer has a resource version only after a successful listing.
      else if (informer.latestResourceVersion() !== '') listed.resolve();
    };
    // Restart the informer after an error, because it stops at every error.
    const restart = (error: unknown): void => {
      if (signal.aborted) return;
      // The operator loses its permissions in a namespace when the namespace is deleted. That must not block the other namespaces.
      if (namespace !== undefined && isKubernetesError(error, 403)) listed.resolve();
      logger.warn('operator-watch-reopened', { kind: this.#kind.kind, namespace, error });
      void clock.sleep(RESTART_MS, signal).then(connect, () => undefined);
    };
    informer.on('error', restart);
    // `managedFields` is dropped, because it is larger than the rest of a resource and is never read.
    informer.on(
      'change',
      (resource: { metadata: { managedFields?: unknown } }) => void (resource.metadata.managedFields = undefined),
    );
    const stop = (): void => {
      void informer.stop();
      listed.reject(cancelled(signal.reason));
    };
    if (signal.aborted) stop();
    else void connect();
    signal.addEventListener('abort', stop, { once: true });
    await listed.promise;
  }

  get({ namespace, name }: Pick<Metadata, 'namespace' | 'name'>): One | undefined {
    return (this.#informers.get(namespace) ?? this.#informers.get(undefined))?.get(name, namespace);
  }

  list(namespace?: string): readonly One[] {
    return [...this.#informers.values()].flatMap((informer) => informer.list(namespace));
  }

  /** Calls the listener for each existing resource, and then for each resource that is added, changed or deleted. */
  follow(listener: (resource: One) => void): void {
    this.list().forEach((resource) => listener(resource));
    for (const informer of this.#informers.values()) informer.on('change', listener);
  }

  onDelete(listener: (resource: One) => void): void {
    for (const informer of this.#informers.values()) informer.on('delete', listener);
  }

  /** Works like `follow`, but ignores updates that leave `metadata.generation` unchanged, such as status or label updates. */
  followSpecs(listener: (resource: One) => void): void {
    const generations = new Map<string, number | undefined>();
    this.follow((resource) => {
      const { uid, generation } = resource.metadata;
      if (generations.get(uid) === generation) return;
      generations.set(uid, generation);
      listener(resource);
    });
    this.onDelete((resource) => {
      generations.delete(resource.metadata.uid);
      listener(resource);
    });
  }
}

/** Splits a key from `keyOf` into the resource's namespace and name. */
export function splitResourceKey(key: string): Pick<Metadata, 'namespace' | 'name'> {
  const [namespace = '', name = ''] = key.split('/');
  return { namespace, name };
}
