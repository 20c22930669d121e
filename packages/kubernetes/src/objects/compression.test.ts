import { describe, expect, test } from 'vitest';
import { compressed, frameOf } from '../testing/index.ts';
import { removeOwnerReferences, replaceContent, withDeletionFields, withoutDeletion } from './edit-stored.ts';
import samples from './fixtures/objects.json' with { type: 'json' };
import { hasDeletionTimestamp, readLifecycle } from './object-lifecycle.ts';
import { mayBeMarked, objectFormOf } from './peek-object.ts';
import { readStoredObject } from './read-stored-object.ts';
import { isStoredNamespace } from './registry-prefixes.ts';

const PROTOBUF = Buffer.from(samples[0]!.value, 'base64');
const jsonWith = (metadata: object): Buffer =>
  Buffer.from(JSON.stringify({ kind: 'Namespace', apiVersion: 'v1', metadata }).padEnd(2_000));
const OBJECTS = Object.entries({
  protobuf: PROTOBUF,
  'marked protobuf': withDeletionFields(PROTOBUF, { timeMs: 1_000, graceSeconds: 0, generation: 1 }),
  JSON: jsonWith({ uid: 'a' }),
  'marked JSON': jsonWith({ deletionTimestamp: '2026-01-01T00:00:00Z' }),
});

function peek(value: Buffer): boolean {
  const span = [Buffer.of(1, ...value, 1), 1, 1 + value.length] as const;
  return mayBeMarked(...span, objectFormOf(...span)!);
}

const READERS = Object.entries({
  readStoredObject,
  readLifecycle,
  hasDeletionTimestamp,
  isStoredNamespace,
  peek,
  removeOwnerReferences,
  withoutDeletion,
  replaceContent: (value: Buffer) => replaceContent(value, value),
});

describe.for(OBJECTS)('%s', ([, plain]) => {
  test.for(READERS)('%s gives the same with both kinds of frame', ([, read]) => {
    expect([read(compressed(plain)), read(frameOf(0, plain))]).toEqual([read(plain), read(plain)]);
  });
});
