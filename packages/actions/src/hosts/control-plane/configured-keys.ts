import {
  encryptValue,
  readEncryptionRules,
  type EncryptionKey,
  type EncryptionRule,
} from '@etcd-ops/kubernetes/encryption';
import { encryptionOf } from '@etcd-ops/undo/undelete';
import { parseDocument } from 'yaml';
import type { PlannedRestore } from '../../restore/plan-restore.ts';
import { flagsOfWords } from '../../start-files/member-config.ts';
import type { HostShell } from '../host-shell.ts';
import { programOf, type HostService } from '../inspect/host-service.ts';
import { readHostFiles } from '../inspect/survey-host.ts';

/** The encryption rules of each API server on a host. An entry is undefined if the configuration of that API server cannot be read. */
type HostRules = (EncryptionRule[] | undefined)[];

interface Host {
  shell: HostShell;
  facts: { services: readonly HostService[] };
  restoredFiles?: { texts: Map<string, string> };
}

/**
 * Determines which values in etcd the API servers of these hosts can decrypt. Undefined if there is no API server, or if the answer is
 * unknown.
 */
export async function readConfiguredKeys(
  hosts: readonly Host[],
  signal?: AbortSignal,
): Promise<PlannedRestore['keyEvidence']> {
  const servers = (await Promise.all(hosts.map((host) => readRules(host, signal)))).flat();
  if (servers.length === 0 || !servers.every((rules) => rules !== undefined)) return undefined;
  return { kind: 'configuration', reads: (form) => servers.every((rules) => canRead(rules, form)) };
}

async function readRules({ shell, facts, restoredFiles }: Host, signal: AbortSignal | undefined): Promise<HostRules> {
  const servers = facts.services.filter((service) => programOf(service) === 'kube-apiserver' && !service.isIdle);
  return await Promise.all(
    servers.map(async (service) => {
      const flag = flagsOfWords(service.words.slice(1)).get('encryption-provider-config');
      // Without the flag, the API server encrypts nothing, which is an empty list of rules.
      if (!flag) return [];
      const path = service.onHost(flag) ?? '';
      const text = restoredFiles?.texts.get(path) ?? (await readHostFiles(shell, [path], signal)).get(path);
      try {
        const rules = readEncryptionRules(parseDocument(text ?? '').toJS());
        return Array.isArray(rules) ? rules : undefined;
      } catch {
        // The parser's error is dropped, because its message could quote a secret.
        return undefined;
      }
    }),
  );
}

/**
 * Returns whether these rules can decrypt values of a given `form`. A form consists of a value's encryption provider and key name. The form
 * `plain` means an unencrypted Secret. If the rules include a KMS plugin, all values that the plugin encrypted are assumed to be readable,
 * because only the plugin knows which keys it has.
 */
function canRead(rules: readonly EncryptionRule[], form: string): boolean {
  if (form === 'plain') {
    // `*.` stands for all resources of the core group, and `*.*` for all resources. Secrets that no rule covers are read as plain.
    const ofSecrets = rules.filter(({ resources }) =>
      resources.some((name) => ['secrets', '*.', '*.*'].includes(name)),
    );
    return ofSecrets.length === 0 || ofSecrets.some(({ transformers }) => transformers.includes('plain'));
  }
  return (
    rules
      .flatMap(({ transformers }) => transformers)
      // A string is the name of a provider that has no keys in the file, such as a KMS plugin. Any other transformer is a key.
      .some((transformer) =>
        typeof transformer === 'string' ? form.startsWith(`${transformer}:`) : form === formOf(transformer),
      )
  );
}

/**
 * Returns the form (provider and key name) of the values that an encryption key produces. The form is read from a sample value, because an
 * encrypted value does not always contain the full name of its key.
 */
function formOf(key: EncryptionKey): string {
  return encryptionOf(encryptValue(key, Buffer.of(), Buffer.of()));
}
