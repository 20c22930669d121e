import { dirname, resolve } from 'node:path';
import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { z } from 'zod';

// The fields follow "kubeconfig (v1)" in the Kubernetes reference. kubectl writes `null` for unset fields, and reads YAML 1.1.
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const text = scalar.nullish().transform((value) => value || undefined);
const flag = scalar.nullish().transform((value) => /^(?:true|yes|on|y)$/i.test(value ?? ''));
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((list) => list ?? []);
const entries = listOf(z.looseObject({ name: text }));

const fileSchema = z.object({ 'current-context': text, contexts: entries, clusters: entries, users: entries });
const contextSchema = z.object({ cluster: text, user: text });

const clusterSchema = z.object({
  server: text,
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
  extensions: listOf(z.object({ name: text, extension: z.unknown().optional() })),
});

const execSchema = z.object({
  apiVersion: text,
  command: scalar,
  args: listOf(scalar),
  env: listOf(z.object({ name: scalar, value: text })),
  installHint: text,
  provideClusterInfo: flag,
  interactiveMode: text,
});

const userSchema = z.object({
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  token: text,
  tokenFile: text,
  /** The client library's spelling of `tokenFile`, which earlier versions of etcd-ops accepted. */
  'token-file': text,
  username: text,
  password: text,
  as: text,
  'as-uid': text,
  'as-groups': listOf(scalar),
  'as-user-extra': z.record(z.string(), listOf(scalar)).nullish(),
  'auth-provider': z.looseObject({}).nullish(),
  exec: execSchema.nullish(),
});

export type ExecConfig = z.output<typeof execSchema>;

/** One context of a kubeconfig, in which all paths are absolute. */
export interface KubeContext {
  name: string;
  cluster: z.output<typeof clusterSchema> & { server: string };
  user: z.output<typeof userSchema>;
}

/** A kubeconfig file after YAML parsing, before its contents are validated. */
export interface ParsedKubeconfig {
  path: string;
  content: unknown;
  /** Returns the line of a value, if it is known. */
  lineOf(keys: readonly PropertyKey[]): number | undefined;
}

export const KUBECONFIG_REMEDY = {
  en: 'Use a file that works with `kubectl --kubeconfig`.',
  zh: '请指定 `kubectl --kubeconfig` 可以使用的文件。',
};

/** Returns the error for a mistake in a kubeconfig. `problem` must quote no value, because the file holds credentials. */
export function invalidKubeconfig(
  { path, line }: { path: string; line?: number | undefined },
  problem: LocalizedText,
  remedy: LocalizedText = KUBECONFIG_REMEDY,
): EtcdOpsError {
  const at = line === undefined ? { en: '', zh: '' } : { en: `, line ${line}`, zh: ` 第 ${line} 行` };
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The kubeconfig ${path}${at.en}: ${problem.en}`, zh: `kubeconfig ${path}${at.zh}：${problem.zh}` },
    remedy,
  });
}

/** Chooses a context, by default the current one. Like kubectl, it checks only the entries that it uses, and throws CONFIG_INVALID. */
export function chooseContext(file: ParsedKubeconfig, wanted: string | undefined): KubeContext {
  const config = parseOrThrow(file, fileSchema, file.content ?? {}, []);
  const name = wanted ?? config['current-context'];
  if (name === undefined || !config.contexts.some((one) => one.name === name)) {
    throw noContext(file, name, config.contexts);
  }
  const readEntry = <Schema extends z.ZodType>(
    kind: 'context' | 'cluster' | 'user',
    named: string | undefined,
    schema: Schema,
  ): z.output<Schema> => {
    const list = config[`${kind}s`];
    const index = list.findIndex((one) => one.name === named);
    // A context may name no user or cluster. That entry is then parsed as empty.
    if (index !== -1 || named === undefined) {
      return parseOrThrow(file, schema, list[index]?.[kind] ?? {}, [`${kind}s`, index, kind]);
    }
    throw invalidKubeconfig(file, {
      en: `the context "${name}" names the ${kind} "${named}", which is not among the ${kind}s of the file`,
      zh: `context "${name}" 指定的 ${kind} "${named}" 不在 ${kind}s 中`,
    });
  };
  const context = readEntry('context', name, contextSchema);
  const cluster = readEntry('cluster', context.cluster, clusterSchema);
  const user = readEntry('user', context.user, userSchema);
  const server = serverUrl(cluster, user);
  if (server === undefined) {
    throw invalidKubeconfig(file, {
      en: `the cluster of the context "${name}" has no server with an http or https URL`,
      zh: `context "${name}" 的 cluster 没有 http 或 https 地址的 server`,
    });
  }
  return withAbsolutePaths({ name, cluster: { ...cluster, server }, user }, dirname(file.path));
}

function parseOrThrow<Schema extends z.ZodType>(
  file: ParsedKubeconfig,
  schema: Schema,
  value: unknown,
  at: readonly PropertyKey[],
): z.output<Schema> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const keys = [...at, ...parsed.error.issues[0]!.path];
  const field = keys.findLast((key) => typeof key === 'string');
  throw invalidKubeconfig(
    { path: file.path, line: file.lineOf(keys) },
    field === undefined
      ? { en: 'it has no fields such as clusters and contexts', zh: '其中没有 clusters、contexts 等字段' }
      : { en: `${field} is missing, or has a value of the wrong type`, zh: `${field} 缺失，或其值的类型不对` },
  );
}

function noContext(
  file: ParsedKubeconfig,
  name: string | undefined,
  contexts: readonly { name: string | undefined }[],
): EtcdOpsError {
  const known = contexts.flatMap((one) => one.name ?? []);
  if (known.length === 0) return invalidKubeconfig(file, { en: 'it has no contexts', zh: '其中没有任何 context' });
  return invalidKubeconfig(
    file,
    name === undefined
      ? { en: 'it has no current-context', zh: '其中没有 current-context' }
      : { en: `it has no context "${name}"`, zh: `其中没有 context "${name}"` },
    {
      en: `Choose a context with --context. The file has these contexts: ${known.join(', ')}.`,
      zh: `请用 --context 选择；现有：${known.join('、')}。`,
    },
  );
}

/** Returns the API server's URL. Without a scheme, it is https if any TLS option is set, as in client-go's `DefaultServerUrlFor`. */
function serverUrl(cluster: z.output<typeof clusterSchema>, user: KubeContext['user']): string | undefined {
  const { server } = cluster;
  if (server === undefined) return undefined;
  const authority = cluster['certificate-authority'] ?? cluster['certificate-authority-data'];
  const certificate = user['client-certificate'] ?? user['client-certificate-data'];
  const hasTls = cluster['insecure-skip-tls-verify'] || (authority ?? certificate) !== undefined;
  const url = server.includes('://') ? server : `${hasTls ? 'https' : 'http'}://${server}`;
  return /^https?:/.test(url) && URL.canParse(url) ? url.replace(/\/$/, '') : undefined;
}

/** Resolves relative paths, and a command that contains a slash, against the kubeconfig's directory (`ResolveLocalPaths` in client-go). */
function withAbsolutePaths({ name, cluster, user }: KubeContext, folder: string): KubeContext {
  const absolute = (path: string | undefined): string | undefined => path && resolve(folder, path);
  const { exec } = user;
  return {
    name,
    cluster: { ...cluster, 'certificate-authority': absolute(cluster['certificate-authority']) },
    user: {
      ...user,
      'client-certificate': absolute(user['client-certificate']),
      'client-key': absolute(user['client-key']),
      tokenFile: absolute(user.tokenFile) ?? user['token-file'],
      exec: exec?.command.includes('/') === true ? { ...exec, command: resolve(folder, exec.command) } : exec,
    },
  };
}
