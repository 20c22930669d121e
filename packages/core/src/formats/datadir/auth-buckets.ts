// Reads and writes the entries of the buckets `authUsers` and `authRoles`. Source: etcd api/authpb/auth.proto.
import type { BoltFile } from '../bolt/bolt-file.ts';
import { ProtoWriter } from './proto-writer.ts';
import type { BucketEntry } from './store-buckets.ts';
import { ProtoScanner } from '../mvcc/key-value.ts';
import { bytesOf, numbersOf } from '../mvcc/proto-fields.ts';
import { latin1 } from '../../base/key-text.ts';

/** The name of etcd's administrator, and of the role that may do everything. */
export const ROOT = 'root';

/** One permission of a role. Names and keys are stored as latin1 strings, which sort like their bytes. */
export interface Permission {
  /** authpb.Permission.Type: 0 read, 1 write, 2 both. */
  type: number;
  key: string;
  rangeEnd: string;
}

export interface StoredUser {
  /** The bcrypt hash of the password. It is empty for a user without a password. */
  hash: Uint8Array;
  roles: string[];
  hasNoPassword: boolean;
}

/** Returns the permissions of each role, in the order of the bucket. */
export function readRoles(file: BoltFile): [string, Permission[]][] {
  // authpb.Role {1: name, 2: permissions}
  return readMessages(file, 'authRoles').map((role) => [latin1(role[1]?.[0]), (role[2] ?? []).map(decodePermission)]);
}

/** Returns the users by name, in the order of the bucket. */
export function readUsers(file: BoltFile): [string, StoredUser][] {
  // authpb.User {1: name, 2: password hash, 3: roles, 4: options}
  return readMessages(file, 'authUsers').map((user) => [
    latin1(user[1]?.[0]),
    {
      hash: user[2]?.[0] ?? new Uint8Array(0),
      roles: (user[3] ?? []).map((name) => latin1(name)),
      hasNoPassword: forbidsPassword(user[4]?.[0]),
    },
  ]);
}

export function forbidsPassword(options: Uint8Array | undefined): boolean {
  // authpb.UserAddOptions {1: no_password}
  return options !== undefined && numbersOf(options)[1] === 1n;
}

export function decodePermission(message: Uint8Array): Permission {
  // authpb.Permission {1: type, 2: key, 3: range end}
  const fields = bytesOf(message);
  return { type: Number(numbersOf(message)[1] ?? 0n), key: latin1(fields[2]), rangeEnd: latin1(fields[3]) };
}

export function encodeUser(name: string, { hash, roles, hasNoPassword }: StoredUser): BucketEntry {
  const user = new ProtoWriter().bytes(1, bytes(name)).bytes(2, hash);
  for (const role of roles) user.bytes(3, bytes(role));
  user.bytes(4, new ProtoWriter().varint(1, Number(hasNoPassword)).finish());
  return { key: bytes(name), value: user.finish() };
}

export function encodeRole(name: string, permissions: readonly Permission[]): BucketEntry {
  const role = new ProtoWriter().bytes(1, bytes(name));
  for (const { type, key, rangeEnd } of permissions) {
    const permission = new ProtoWriter().varint(1, type).bytes(2, bytes(key));
    role.bytes(2, (rangeEnd === '' ? permission : permission.bytes(3, bytes(rangeEnd))).finish());
  }
  return { key: bytes(name), value: role.finish() };
}

/** Reads the length-delimited fields of each message in a bucket, by field number. */
function readMessages(file: BoltFile, bucket: string): Record<number, Uint8Array[]>[] {
  const messages: Record<number, Uint8Array[]>[] = [];
  const cursor = file.bucket(bucket)?.cursor();
  if (cursor === undefined) return messages;
  for (let found = cursor.first(); found; found = cursor.next()) {
    const fields: Record<number, Uint8Array[]> = {};
    const scanner = new ProtoScanner(Buffer.from(cursor.value));
    while (scanner.nextField()) {
      // The low 3 bits of a tag are the wire type, of which 2 is length-delimited.
      if (scanner.tag % 8 === 2) (fields[(scanner.tag - 2) / 8] ??= []).push(scanner.takeBytes());
      else scanner.skip();
    }
    messages.push(fields);
  }
  return messages;
}

function bytes(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
