import { keyText, type KeyValue } from '@etcd-ops/core';
import { formatJson, readStoredObject, type JsonObject } from '@etcd-ops/kubernetes/objects';
import type { LocalizedText } from '@etcd-ops/texts';
import { renderYaml } from '../output/render-object.ts';
import type { PairPrinter } from './print-pairs.ts';
import { metadataOf, withoutManagers } from './shown-object.ts';

/**
 * Prints Kubernetes objects as `kubectl get -o yaml` and `-o json` do: as consecutive documents, or as a List. Values that are encrypted at
 * rest or are not objects are skipped, and reported through `tell`.
 */
export function objectPrinter(format: 'yaml' | 'json', tell: (text: LocalizedText) => void): PairPrinter {
  let printedCount = 0;
  const isJson = format === 'json';
  return {
    begin: () => (isJson ? '{\n  "apiVersion": "v1",\n  "kind": "List",\n  "items": [' : ''),
    pair: (pair) => {
      const stored = readStoredObject(pair.value);
      if (stored.form === 'encrypted') {
        const { provider, keyName } = stored.encryption;
        tell({
          en: `${keyText(pair.key)} is encrypted at rest (${provider}, key ${keyName}): ${provider === 'kms' ? 'only the API server can decrypt it' : 'to decrypt it, pass --encryption-config'}`,
          zh: `${keyText(pair.key)} 已静态加密（${provider}，密钥 ${keyName}）：${provider === 'kms' ? '只有 API server 能解密' : '见 --encryption-config'}`,
        });
        return [];
      }
      if (stored.form === 'unreadable') {
        tell({
          en: `${keyText(pair.key)} does not contain a Kubernetes object: ${stored.problem}`,
          zh: `${keyText(pair.key)} 的值不是 Kubernetes 对象：${stored.frameProblem?.zh ?? stored.problem}`,
        });
        return [];
      }
      const object = withResourceVersion(withoutManagers(stored.object), pair);
      const isFirst = printedCount++ === 0;
      if (isJson) return [isFirst ? '\n' : ',\n', formatJson(object, 2)];
      return [isFirst ? '' : '---\n', renderYaml(object)];
    },
    end: () => (isJson ? '\n  ]\n}\n' : ''),
  };
}

/** Adds the key's revision to an object as its `resourceVersion`. The API server shows that field, but does not store it in etcd. */
function withResourceVersion(object: JsonObject, { modRevision }: KeyValue): JsonObject {
  return { ...object, metadata: { ...metadataOf(object), resourceVersion: String(modRevision) } };
}
