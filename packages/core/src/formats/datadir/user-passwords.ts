import { EtcdOpsError } from '../../base/errors.ts';
import { ProtoScanner } from '../mvcc/key-value.ts';
import { ProtoWriter } from './proto-writer.ts';
import type { BucketSink, BucketSource } from './store-buckets.ts';

/** The default of etcd's --bcrypt-cost. */
const BCRYPT_COST = 10;
/** The highest bcrypt cost at which a password is compared. A stored hash can have any cost up to 31, and each step doubles the time. */
const COMPARED_COST_MAX = 14;
/** Matches a bcrypt hash such as `$2a$10$...`, and captures its cost. */
export const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z\d]{53}$/;
/** Takes the place of a withheld hash. As in /etc/shadow, no password matches it, and a new password can replace it. */
export const LOCKED_HASH = '*';
/** The field of authpb.User that holds the hash. All fields of that message are length-delimited. */
const PASSWORD_FIELD = 2;

/**
 * The result of comparing a password. `absent` means that the user does not exist or has no password. `unknown` means that the stored hash
 * is not bcrypt, or is too costly to compare.
 */
export type PasswordMatch = 'same' | 'other' | 'absent' | 'unknown';

export async function hashPassword(password: string): Promise<string> {
  return await (await import('bcryptjs')).hash(password, BCRYPT_COST);
}

/** Compares a password with the password hash in an entry of the bucket `authUsers`. */
export async function matchPassword(user: Uint8Array | undefined, password: string): Promise<PasswordMatch> {
  const hash = user === undefined ? '' : storedHash(user);
  if (hash === '') return 'absent';
  const cost = Number(BCRYPT_HASH.exec(hash)?.[1] ?? Infinity);
  if (cost > COMPARED_COST_MAX) return 'unknown';
  return (await (await import('bcryptjs')).compare(password, hash)) ? 'same' : 'other';
}

/** Returns the bcrypt hash in a value of the bucket `authUsers`, or undefined for a user without a password. */
export function passwordHashOf(user: Uint8Array | undefined): string | undefined {
  return (user && storedHash(user)) || undefined;
}

/**
 * Replaces password hashes in a restored database. `hashes` maps user names to bcrypt hashes. As in etcd, each change increments the auth
 * revision, which invalidates earlier tokens.
 * @throws EtcdOpsError USAGE for a user who has no password in the database.
 */
export function replacePasswords(
  source: BucketSource,
  sink: BucketSink,
  hashes: Readonly<Record<string, string>>,
): void {
  const wanted = new Map(Object.entries(hashes));
  const users = source.bucketEntries('authUsers');
  const withPassword = users.filter(({ value }) => storedHash(value) !== '').map(({ key }) => toText(key));
  const missing = [...wanted.keys()].find((name) => !withPassword.includes(name));
  if (missing !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The restored state has no user ${missing} with a password`,
        zh: `要恢复的状态中没有使用密码的用户 ${missing}`,
      },
      remedy: {
        en: 'Restore without giving a password for this user, and add the user after etcd has started.',
        zh: '请去掉该密码后恢复，并在启动后添加该用户。',
      },
    });
  }
  const changed = users.map(({ key, value }) => {
    const hash = wanted.get(toText(key));
    return { key, value: hash === undefined ? value : withHash(value, hash) };
  });
  const settings = source.bucketEntries('auth').map(({ key, value }) => {
    const copy = Buffer.from(value);
    if (toText(key) === 'authRevision') {
      copy.writeBigUInt64BE(copy.readBigUInt64BE() + BigInt(wanted.size));
    }
    return { key, value: copy };
  });
  sink.replaceBucket('authUsers', changed);
  sink.replaceBucket('auth', settings);
}

function withHash(user: Uint8Array, hash: string): Buffer {
  const written = new ProtoWriter();
  for (const [field, bytes] of readFields(user)) {
    written.bytes(field, field === PASSWORD_FIELD ? Buffer.from(hash) : bytes);
  }
  return written.finish();
}

/** Returns the password hash of an encoded user, or '' if the user has none. */
function storedHash(user: Uint8Array): string {
  return toText(readFields(user).find(([field]) => field === PASSWORD_FIELD)?.[1]);
}

function readFields(user: Uint8Array): [number, Uint8Array][] {
  const scanner = new ProtoScanner(user);
  const fields: [number, Uint8Array][] = [];
  while (scanner.nextField()) {
    // The low 3 bits of a tag are the wire type, and the rest is the field number.
    fields.push([Math.floor(scanner.tag / 8), scanner.takeBytes()]);
  }
  return fields;
}

function toText(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
