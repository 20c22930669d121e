import { clusterSpecSchema, OPERATOR_DEFAULT_RULES, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, readRecipients } from '@etcd-ops/core';
import { scheduleProblems } from '@etcd-ops/service-kit/schedules';
import { clusterOfBackup, NAMESPACE_LABEL, secretPath } from '@etcd-ops/service-kit';
import { parseDuration } from '@etcd-ops/texts/parse';
import { TAKE_OVER, type EtcdBackup } from '../resources/etcd-backup.ts';
import type { EtcdStore } from '../resources/etcd-store.ts';
import { GROUP, type SecretValue } from '../resources/fields.ts';
import type { OperatorSettings } from '../settings.ts';
import { resolveEndpoints, type EndpointRules } from './endpoints-of.ts';
import { ConditionError } from './refusal.ts';
import { storeSpecOf } from './store-of.ts';

/** The cluster label whose value is the uid of the cluster's EtcdStore. */
export const STORE_LABEL = `${GROUP}/store`;

/** Maps the fields of a cluster spec to their names in the EtcdBackup, where the names differ. */
const FIELD_NAMES: Readonly<Record<string, string>> = {
  'snapshots.schedule': 'schedule',
  endpoints: 'etcd.endpoints',
  takeOver: `the annotation ${TAKE_OVER}`,
  'snapshots.deltaPeriodMs': 'deltaPeriod',
  'defrag.schedule': 'maintenance.defrag.schedule',
  'compaction.keepMs': 'maintenance.compaction.keep',
};

/** The resources that a user has declared for one etcd, and the operator's settings that apply to them. */
export interface Declaration {
  backup: EtcdBackup;
  store: EtcdStore;
  settings: EndpointRules & Pick<OperatorSettings, 'operatorEventBytesMax'>;
  /** Returns the non-empty keys of a Secret in the EtcdBackup's namespace, or undefined if the Secret does not exist. */
  keysOf: (secretName: string) => Promise<readonly string[] | undefined>;
}

/** Converts an EtcdBackup and its EtcdStore into a cluster spec. The spec refers to Secrets, and contains none of their values. */
export async function resolveCluster(declaration: Declaration): Promise<ClusterSpec> {
  const { backup, store, settings } = declaration;
  const { etcd, schedule, deltaPeriod, compression, timezone, retention, maintenance, proof, encryption } = backup.spec;
  const fileOf = (value: SecretValue) => secretFile(value, declaration);
  const userOf = async (user: typeof etcd.auth) =>
    user && { username: user.username, passwordFile: await fileOf(user.password) };
  const recipients = [...new Set([...(store.spec.encryption?.recipients ?? []), ...(encryption?.recipients ?? [])])];
  const { defrag, compaction } = maintenance ?? {};
  const draft = {
    version: 1,
    name: clusterOfBackup(backup.metadata),
    endpoints: await resolveEndpoints(backup, settings),
    tls: await resolveTls(declaration),
    auth: await userOf(etcd.auth),
    maintenanceAuth: await userOf(etcd.maintenanceAuth),
    store: storeSpecOf(store, settings.operatorNamespace),
    snapshots: { schedule, codec: compression, deltaPeriodMs: parseMs(deltaPeriod) },
    encryption: recipients.length === 0 ? undefined : { recipients },
    // Keys always win, so a tenant cannot turn off the encryption of its store, nor a store that of its tenants.
    encrypt: recipients.length === 0 ? (backup.spec.encrypt ?? store.spec.encrypt) : undefined,
    identityFile: encryption?.identity && (await fileOf(encryption.identity)),
    retention: retentionOf(retention),
    defrag: defrag && { ...defrag, enabled: true },
    compaction: compaction && { keepMs: parseMs(compaction.keep), keepRevisions: compaction.keepRevisions },
    proof,
    timezone,
    eventBytesMax: settings.operatorEventBytesMax,
    takeOver: takeOverOf(backup),
    labels: { [NAMESPACE_LABEL]: backup.metadata.namespace, [STORE_LABEL]: store.metadata.uid },
    managedBy: 'operator',
  };
  // The JSON round trip drops undefined fields, which the schema treats differently from absent fields.
  const { data: spec, error } = clusterSpecSchema.safeParse(JSON.parse(JSON.stringify(draft)));
  const problems =
    spec === undefined
      ? error.issues
      : scheduleProblems(spec).map(({ path, message }) => ({ path, message: message.en }));
  if (spec === undefined || problems.length > 0) throw invalidSpecError(problems);
  // The recipients are read only to validate them.
  if (spec.encryption !== undefined) {
    await readRecipients(spec.encryption).catch((cause: unknown) => {
      throw invalidSpecError([{ path: ['encryption', 'recipients'], message: describeError(cause) }]);
    });
  }
  return spec;
}

export function takeOverOf({ metadata }: EtcdBackup): string | undefined {
  return metadata.annotations?.[TAKE_OVER]?.trim() || undefined;
}

function retentionOf(retention: EtcdBackup['spec']['retention'] = {}): object {
  const { pointInTimeWindow, keepWithin, ...counts } = retention;
  if (Object.keys(retention).length === 0) return OPERATOR_DEFAULT_RULES;
  return { ...counts, pointInTimeWindowMs: parseMs(pointInTimeWindow), keepWithinMs: parseMs(keepWithin) };
}

/** The inputs for finding the Secrets of a resource. A restore task without an EtcdBackup names its Secrets in its own spec. */
interface DeclaredSecrets extends Pick<Declaration, 'keysOf'> {
  backup: { metadata: EtcdBackup['metadata']; spec: { etcd: Pick<EtcdBackup['spec']['etcd'], 'tls'> } };
}

/** Returns the paths of the TLS files. A file that the spec does not name explicitly is taken from the Secret `tls.secretName`. */
export async function resolveTls(declaration: DeclaredSecrets): Promise<object | undefined> {
  const { tls } = declaration.backup.spec.etcd;
  if (tls === undefined) return undefined;
  const { secretName } = tls;
  const keys = secretName === undefined ? [] : await readSecretKeys(secretName, declaration);
  const defaultReference = (key: string, isExpected = keys.includes(key)) =>
    isExpected && secretName !== undefined ? { secretName, key } : undefined;
  // If the Secret has only one of `tls.crt` and `tls.key`, the other entry is reported as missing.
  const hasPair = keys.includes('tls.crt') || keys.includes('tls.key');
  if (secretName !== undefined && !hasPair && !keys.includes('ca.crt')) {
    throw new ConditionError(
      'SecretMissing',
      `The Secret ${secretName} has none of the keys ca.crt, tls.crt and tls.key.`,
    );
  }
  const {
    ca = defaultReference('ca.crt'),
    cert = defaultReference('tls.crt', hasPair),
    key = defaultReference('tls.key', hasPair),
  } = tls;
  return {
    caFile: ca && (await secretFile(ca, declaration)),
    certFile: cert && (await secretFile(cert, declaration)),
    keyFile: key && (await secretFile(key, declaration)),
  };
}

/** Checks that the Secret has the key, and returns the path by which the services refer to its value. */
export async function secretFile(
  { secretName: name, key }: SecretValue,
  declaration: DeclaredSecrets,
): Promise<string> {
  if (!(await readSecretKeys(name, declaration)).includes(key)) {
    throw new ConditionError('SecretMissing', `The Secret ${name} has no value for the key ${key}.`);
  }
  return secretPath({ namespace: declaration.backup.metadata.namespace, name, key });
}

async function readSecretKeys(secretName: string, { keysOf }: DeclaredSecrets): Promise<readonly string[]> {
  const keys = await keysOf(secretName);
  if (keys === undefined) {
    throw new ConditionError('SecretMissing', `There is no Secret ${secretName} in this namespace.`);
  }
  return keys;
}

function parseMs(duration: string | undefined): number | undefined {
  return duration === undefined ? undefined : Math.round(parseDuration(duration));
}

function invalidSpecError(problems: readonly { path: readonly PropertyKey[]; message: string }[]): ConditionError {
  const lines = problems.map(({ path, message }) => {
    const field = path.filter((part) => typeof part === 'string').join('.');
    const unit = field.endsWith('Ms') ? ' (in milliseconds)' : '';
    return `${FIELD_NAMES[field] ?? field.replace(/Ms$/, '')}: ${message}${unit}`;
  });
  return new ConditionError('InvalidSpec', lines.join('; '));
}
