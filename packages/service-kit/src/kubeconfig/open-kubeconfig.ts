import { chooseContext, invalidKubeconfig, KUBECONFIG_REMEDY, KubernetesApi } from '@etcd-ops/kubernetes/api';
import { isNode, type Document } from 'yaml';
import { readYaml } from '../settings-files/read-yaml.ts';
import { readSettingsText } from '../settings-files/settings-text.ts';

/**
 * The maximum size of a kubeconfig. A context with its certificates takes about 6 kB, and an administrator's file may have hundreds of
 * contexts.
 */
const FILE_BYTES_MAX = 8 * 1024 * 1024;

export interface KubeconfigOptions {
  /** By default, the current context is used. */
  context?: string | undefined;
  /** Whether a user started this process interactively, so that a credential plugin may prompt for a sign-in. */
  isAttended: boolean;
  signal?: AbortSignal | undefined;
}

/**
 * Reads a kubeconfig in the same way as other settings files, and returns a client for one of its contexts. It sends no requests.
 * @throws EtcdOpsError CONFIG_INVALID with the line and the cause; UsageError if the file is not text.
 */
export async function openKubeconfig(path: string, { context, ...options }: KubeconfigOptions): Promise<KubernetesApi> {
  const text = await readSettingsText(path, {
    code: 'CONFIG_INVALID',
    bytesMax: FILE_BYTES_MAX,
    remedy: KUBECONFIG_REMEDY,
    mayBeEmpty: true,
  });
  if (text.trim() === '') throw invalidKubeconfig({ path }, { en: 'it is empty', zh: '文件是空的' });
  const { document, lines, faults } = readYaml(text, { merge: true, uniqueKeys: false, logLevel: 'silent' });
  // Accept a file with several YAML documents. As in kubectl, only the first document is read.
  const fault = faults.find(({ code }) => code !== 'MULTIPLE_DOCS');
  if (fault !== undefined) {
    const { en, zh } = fault.problem;
    throw invalidKubeconfig({ path, line: fault.line }, { en: withoutQuotation(en), zh: withoutQuotation(zh) });
  }
  const lineOf = (keys: readonly PropertyKey[]): number | undefined => {
    const node = document.getIn(keys, true);
    if (isNode(node) && node.range) return lines.linePos(node.range[0]).line;
    return keys.length === 0 ? undefined : lineOf(keys.slice(0, -1));
  };
  const chosen = chooseContext({ path, content: contentOf(document, path), lineOf }, context);
  // oxlint-disable-next-line node/no-process-env -- a credential plugin inherits the variables, as under kubectl
  return await KubernetesApi.open(chosen, { ...options, environment: process.env });
}

/** Removes the quoted input at the end of some parser messages, because that input may be a token. */
function withoutQuotation(problem: string): string {
  return problem.replace(/: .*|"[^"]*".*/s, '');
}

function contentOf(document: Document, path: string): unknown {
  try {
    return document.toJS();
  } catch {
    throw invalidKubeconfig(
      { path },
      {
        en: 'a value begins with *, but is not a valid YAML alias: put the value in quotes',
        zh: '有一个值以 * 开头，但不是可用的别名：请给它加上引号',
      },
    );
  }
}
