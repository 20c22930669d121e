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

/** The rules of each API server on a host. They are undefined for one whose configuration cannot be read. */
type HostRules = (EncryptionRule[] | undefined)[];

interface Host {
  shell: HostShell;
  facts: { services: readonly HostService[] };
  restoredFiles?: { texts: Map<string, string> };
}

/** Finds out which stored values the API servers of these hosts can decrypt. Returns undefined if there are none, or if that is unknown. */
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
      if (!flag) return [];
      const path = service.onHost(flag) ?? '';
      const text = restoredFiles?.texts.get(path) ?? (await readHostFiles(shell, [path], signal)).get(path);
      try {
        const rules = readEncryptionRules(parseDocument(text ?? '').toJS());
        return Array.isArray(rules) ? rules : undefined;
      } catch {
        // The message of the parser could quote a secret.
        return undefined;
      }
    }),
  );
}

/** `plain` stands for Secrets that are not encrypted. Only a KMS plugin knows its own keys, so any plugin counts. */
function canRead(rules: readonly EncryptionRule[], form: string): boolean {
  if (form === 'plain') {
    const ofSecrets = rules.filter(({ resources }) =>
      resources.some((name) => ['secrets', '*.', '*.*'].includes(name)),
    );
    return ofSecrets.length === 0 || ofSecrets.some(({ transformers }) => transformers.includes('plain'));
  }
  return rules
    .flatMap(({ transformers }) => transformers)
    .some((one) => (typeof one === 'string' ? form.startsWith(`${one}:`) : form === formOf(one)));
}

/** A value does not always show the whole name of its key, so the form is read from a sample. */
function formOf(key: EncryptionKey): string {
  return encryptionOf(encryptValue(key, Buffer.of(), Buffer.of()));
}
