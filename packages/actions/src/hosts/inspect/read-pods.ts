import { posix } from 'node:path';
import { parseDocument, type ScalarTag } from 'yaml';
import { z } from 'zod';
import { programOf, type HostService } from './host-service.ts';
import { PARKED, type Parts } from './survey-host.ts';

const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((list) => list ?? []);
const securitySchema = z.object({ runAsUser: z.int().optional(), runAsGroup: z.int().optional() }).nullish();
const namedSchema = z.object({ metadata: z.object({ name: z.string() }) });
const podSchema = z.object({
  spec: z.object({
    securityContext: securitySchema,
    volumes: listOf(z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() })),
    containers: listOf(
      z.object({
        image: z.string().optional(),
        command: listOf(z.string()),
        args: listOf(z.string()),
        workingDir: z.string().default('/'),
        env: listOf(z.object({ name: z.string(), value: z.string().optional() })),
        securityContext: securitySchema,
        volumeMounts: listOf(z.object({ name: z.string(), mountPath: z.string(), subPath: z.string().default('') })),
      }),
    ),
  }),
});

/**
 * Parses the static pod manifests in a host's inspection output (`parts`), and returns one service for each container. A recovery stops a
 * pod by moving its manifest to a sibling directory. If a manifest is in both directories, the moved one is used.
 */
export function readPods(parts: Parts): HostService[] {
  const folder = parts('host').get('manifests') ?? '';
  return [...parts('manifest')].flatMap(([path, text]) => {
    const name = posix.basename(path);
    const parked = `${folder}${PARKED}/${name}`;
    if (path !== parked && parts('manifest').has(parked)) return [];
    return containersOf({ kind: 'pod', id: `${folder}/${name}`, text, isDisabled: path === parked, isIdle: false });
  });
}

/**
 * Finds manifests that define the same pod twice, such as etcd.yaml and etcd.yaml.bak. The kubelet would read both files, because it skips
 * only names that begin with a dot. The search is limited to pods that run one of `programs`.
 */
export function findDuplicateManifests(services: readonly HostService[], programs: RegExp): string[] {
  const pods = services
    .filter((one) => one.kind === 'pod' && programs.test(programOf(one)))
    .map((one) => ({ ...one, name: namedSchema.safeParse(parseManifest(one.text)).data?.metadata.name }));
  for (const { id, name, words } of pods.filter(({ isDisabled }) => !isDisabled)) {
    // Two manifests define the same pod if they have the same name or the same command line.
    const duplicates = pods.filter(
      (other) => (name !== undefined && other.name === name) || String(other.words) === String(words),
    );
    if (duplicates.some((other) => other.id !== id)) return [...new Set(duplicates.map((other) => other.id))];
  }
  return [];
}

/** Returns the containers of a manifest that is not in the kubelet's folder yet. */
export function readManifest(id: string, text: string): HostService[] {
  return containersOf({ kind: 'pod', id, text, isDisabled: true, isIdle: false });
}

/** Parses the first YAML document of a manifest, as the kubelet does. Returns undefined for a file that the kubelet would also skip. */
export function parseManifest(text: string, scalars: readonly ScalarTag[] = []): unknown {
  try {
    const document = parseDocument(text, {
      uniqueKeys: false,
      merge: true,
      logLevel: 'silent',
      customTags: (tags) => [...scalars, ...tags],
    });
    return document.errors.length === 0 ? document.toJS() : undefined;
  } catch {
    return undefined;
  }
}

function containersOf(pod: Pick<HostService, 'kind' | 'id' | 'text' | 'isDisabled' | 'isIdle'>): HostService[] {
  const spec = podSchema.safeParse(parseManifest(pod.text)).data?.spec;
  if (spec === undefined) return [];
  return spec.containers.map(({ image, command, args, env, workingDir, securityContext, volumeMounts }) => {
    const variables: Record<string, string> = {};
    // Kubernetes replaces `$(NAME)` by a variable that is defined earlier. An unknown one, such as one from `valueFrom`, stays as it is.
    const expand = (word: string): string =>
      word.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables[name] ?? whole);
    for (const { name, value } of env) variables[name] = value === undefined ? `$(${name})` : expand(value);
    const { runAsUser, runAsGroup } = { ...spec.securityContext, ...securityContext };
    // Maps a path in the container to the host, through the deepest mount that contains it. Undefined unless that is a `hostPath`.
    const onHost = (given: string): string | undefined => {
      const path = posix.resolve(workingDir, given);
      const mount = volumeMounts
        .toSorted((left, right) => right.mountPath.length - left.mountPath.length)
        .find(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')));
      const source = spec.volumes.find(({ name }) => name === mount?.name)?.hostPath?.path;
      return source && posix.resolve(source, mount!.subPath, posix.relative(mount!.mountPath, path));
    };
    const words = [...command, ...args].map(expand);
    return { ...pod, words, variables, image, user: runAsUser?.toString(), group: runAsGroup?.toString(), onHost };
  });
}
