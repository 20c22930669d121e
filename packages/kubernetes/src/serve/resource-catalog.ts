import { DEFINITIONS_PATH } from '../objects/definitions.ts';
import { builtInResources } from './built-in-resources.ts';
import { customResources } from './custom-resources.ts';
import { Omissions } from './omissions.ts';
import type { ServedResource } from './served-resource.ts';
import type { StoredObjects } from './stored-objects.ts';

/** The API resources of a backed-up cluster, built-in and custom. Its CRDs are read only when discovery or a custom kind needs them. */
export class ResourceCatalog {
  readonly #objects: StoredObjects;
  #builtIn: ServedResource[] | undefined;
  #custom: { resources: ServedResource[]; omissions: Omissions } | undefined;

  constructor(objects: StoredObjects) {
    this.#objects = objects;
  }

  /** Returns the resources to list in API discovery, and the CRDs that are omitted because they cannot be read. */
  async announced(): Promise<{ resources: ServedResource[]; omissions: Omissions }> {
    const { resources, omissions } = await this.#readCustom();
    return { resources: [...(await this.#readBuiltIn()), ...resources].filter((one) => one.isAnnounced), omissions };
  }

  async find(apiVersion: string, plural: string): Promise<ServedResource | undefined> {
    const isWanted = (one: ServedResource): boolean => one.plural === plural && one.apiVersion === apiVersion;
    return (await this.#readBuiltIn()).find(isWanted) ?? (await this.#readCustom()).resources.find(isWanted);
  }

  async #readBuiltIn(): Promise<ServedResource[]> {
    return (this.#builtIn ??= builtInResources(await this.#objects.names('apiregistration.k8s.io/apiservices/')));
  }

  /** Reads the custom resources from the CRDs. Only a successful result is cached, so that the next request retries a failed read. */
  async #readCustom(): Promise<{ resources: ServedResource[]; omissions: Omissions }> {
    if (this.#custom !== undefined) return this.#custom;
    const custom = { resources: [] as ServedResource[], omissions: new Omissions() };
    for await (const entry of this.#objects.list(`${DEFINITIONS_PATH}/`)) {
      if ('object' in entry) custom.resources.push(...customResources(entry.object));
      else custom.omissions.leaveOut(entry);
    }
    return (this.#custom = custom);
  }
}
