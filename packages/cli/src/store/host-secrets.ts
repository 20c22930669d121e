/**
 * Reads and authenticates `hostSecrets` in `cluster.json`. That field passes the daemon's encryption key, the recipients and the
 * notification receivers to other hosts. Encryption does not prove who wrote the secrets, because anyone can encrypt to a public key. Two
 * message authentication codes (MACs) prove that they come from the user:
 *
 * 1. The recovery key authenticates ("endorses") the daemon's public key. This MAC is a comment in the daemon's key file.
 * 2. The daemon's key authenticates all fields, so that a host can change them without the recovery key.
 *
 * Both MACs cover the cluster name. They are stored inside the encrypted text.
 */
import { timingSafeEqual } from 'node:crypto';
import { decryptBuffer, Identities, type ClusterRecord } from '@etcd-ops/core';
import { z } from 'zod';

const ENDORSEMENT = /^# endorsed: \w+/gm;

type Fields = Partial<Record<string, string>>;

export interface HostSecrets {
  fields: Fields;
  /** The daemon's keys. If the secrets are not authentic, these keys may be used only to decrypt. */
  keys: Identities;
  recipients: string[];
  isAuthentic: boolean;
}

/** Derives a key for the daemons from a recovery key, so that all hosts get the same key without trusting the store. */
export async function deriveDaemonKey(recoveryKey: Identities, cluster: string): Promise<Identities> {
  return await recoveryKey.derive(`etcd-ops daemons of ${cluster}`);
}

/** Returns the comments for the daemon's key file. Each has a MAC with which one recovery key authenticates the daemon's public key. */
export function endorse(recoveryKeys: Identities, cluster: string, recipient: string): string[] {
  return recoveryKeys
    .macs('etcd-ops endorsement', JSON.stringify([cluster, recipient]))
    .map((mac) => `# endorsed: ${mac}`);
}

export function findEndorsements(keyFileText: string): string[] {
  return keyFileText.match(ENDORSEMENT) ?? [];
}

export function withMacs(fields: Fields, cluster: string, keys: Identities): Fields {
  return { ...fields, macs: macsOf(fields, cluster, keys).join() };
}

/**
 * Decrypts the secrets, and checks their MACs. `trusted` are the recipients that the user has confirmed. Returns undefined if the key
 * cannot decrypt any secrets, which is normal after a manual key rotation.
 */
export async function openHostSecrets(
  record: ClusterRecord | undefined,
  { cluster, key, trusted = key.confirmed }: { cluster: string; key: Identities; trusted?: readonly string[] },
): Promise<HostSecrets | undefined> {
  const opened = await decrypt(record?.hostSecrets ?? '', key).catch(() => undefined);
  if (opened === undefined) return undefined;
  const { fields, keys } = opened;
  // The field `identity` is the daemon's key file. A key in it is trusted if the user has confirmed it, or through the first MAC.
  const endorsements = findEndorsements(fields['identity']!);
  const trustedDaemonKeys = keys.recipients.filter(
    (one) => trusted.includes(one) || haveCommonMac(endorse(key.only(key.confirmed), cluster, one), endorsements),
  );
  // The second MAC must come from one of those keys.
  const isAuthentic = haveCommonMac(
    macsOf(fields, cluster, keys.only(trustedDaemonKeys)),
    fields['macs']?.split(',') ?? [],
  );
  return { fields, keys, recipients: fields['recipients']?.split(',') ?? [], isAuthentic };
}

async function decrypt(sealed: string, key: Identities): Promise<Pick<HostSecrets, 'fields' | 'keys'>> {
  const name = 'hostSecrets';
  const plain = await decryptBuffer(name, Buffer.from(sealed, 'base64'), key);
  const fields = z.record(z.string(), z.string()).parse(JSON.parse(String(plain)));
  return { fields, keys: await Identities.from({ texts: [{ name, text: fields['identity'] ?? '' }] }) };
}

function macsOf(fields: Fields, cluster: string, keys: Identities): string[] {
  const names = Object.keys(fields).filter((name) => name !== 'macs' && fields[name] !== undefined);
  const entries = names.toSorted().map((name) => [name, fields[name]]);
  return keys.macs('etcd-ops host secrets', JSON.stringify([cluster, entries]));
}

function haveCommonMac(expected: readonly string[], found: readonly string[]): boolean {
  const isEqual = (left: Buffer, right: Buffer): boolean =>
    left.length === right.length && timingSafeEqual(left, right);
  return expected.some((one) => found.some((other) => isEqual(Buffer.from(one), Buffer.from(other))));
}
