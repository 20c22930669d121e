import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import {
  decodeClusterRecord,
  decodeDelta,
  decodeHold,
  decodeLeaseObject,
  decodeManifest,
  decodeMark,
  decodePin,
  decodeProofRecord,
  decodeTimelineRecord,
  decodeWitness,
  decryptBuffer,
  DELTA_BYTES_MAX,
  EtcdOpsError,
  type FullManifest,
  type InspectedStore,
  inspectRaftSnapshot,
  inspectStore,
  inspectWal,
  isEtcdOpsError,
  readSourceFacts,
  type RecognisedFile,
  plainDatabase,
  recogniseFile,
  transferDamage,
  walSegmentOf,
  Warning,
  withoutPauseRecords,
} from '@etcd-ops/core';
import { iso } from '../store/object-facts.ts';
import type { InspectContext, Inspection } from './inspection.ts';
import { snapFacts, snapWarnings, storeFacts, storeWarnings, walFacts, walWarnings } from './store-facts.ts';

const DOCUMENT_BYTES_MAX = 1024 * 1024;
const KINDS = {
  database: 'full',
  delta: 'delta',
  leases: 'lease object',
  wal: 'wal',
  'raft-snapshot': 'raft snapshot',
  document: 'document',
} as const;

/** Decoders for the small JSON documents that are stored next to the snapshots. The key is the document's `kind` field. */
const RECORDS = {
  proof: decodeProofRecord,
  witness: decodeWitness,
  pin: decodePin,
  hold: decodeHold,
  mark: decodeMark,
} as const;

type Findings = Partial<Pick<Inspection, 'kind' | 'facts' | 'warnings'>>;

/** Detects the type of a file, and checks the whole file. Damage is part of the result, and other failures are thrown. */
export async function inspectFile(path: string, context: InspectContext): Promise<Inspection> {
  const recognised = recogniseFile(path);
  const base = { kind: KINDS[recognised.kind], warnings: [], damages: [] };
  const facts = { bytes: recognised.bytes, ...(await encryptionFacts(path, recognised)) };
  try {
    const part = await inspectAs(path, recognised, context);
    return { ...base, ...part, facts: { ...facts, ...part.facts } };
  } catch (error) {
    // Exit code 4 means damaged data. IDENTITY_MISSING means that no key can decrypt the file.
    const isFinding = isEtcdOpsError(error) && (error.exitCode === 4 || error.code === 'IDENTITY_MISSING');
    if (!isFinding) throw error;
    return { ...base, facts, damages: [error] };
  }
}

async function inspectAs(path: string, recognised: RecognisedFile, context: InspectContext): Promise<Findings> {
  switch (recognised.kind) {
    case 'database':
      return await inspectFull(path, recognised, context);
    case 'delta':
      return await inspectDelta(path, recognised, context);
    case 'leases':
      return await inspectLeases(path, recognised, context);
    case 'wal': {
      const wal = await inspectWal([walSegmentOf(path)], context.signal);
      return { facts: walFacts(wal), warnings: walWarnings(wal) };
    }
    case 'raft-snapshot': {
      const snapshot = inspectRaftSnapshot(path);
      return { facts: snapFacts(snapshot), warnings: snapWarnings(snapshot) };
    }
    case 'document':
      return inspectDocument(path, recognised.bytes);
  }
}

/** Returns the properties of an encrypted file that can be read without a key. */
async function encryptionFacts(path: string, { encryption, bytes }: RecognisedFile): Promise<Record<string, unknown>> {
  if (encryption === undefined) return {};
  await using file = await open(path, 'r');
  const read = async (offset: number, length: number): Promise<Buffer> =>
    (await file.read(Buffer.alloc(length), 0, length, offset)).buffer.subarray(0, length);
  const facts = await readSourceFacts({ bytes, read }).catch(() => undefined);
  const { firstRevision, lastRevision, timeline, clusterId } = facts?.delta ?? {};
  const recipients = facts?.recipients ?? [];
  return { encryption: { format: encryption, recipients }, timeline, firstRevision, lastRevision, clusterId };
}

async function inspectFull(path: string, recognised: RecognisedFile, context: InspectContext): Promise<Findings> {
  const { codec, encryption, archive, bytes } = recognised;
  // `transferDamage` recognises a plain snapshot that is empty, is truncated or was copied as text.
  const damage = codec === 'none' && (encryption ?? archive) === undefined ? transferDamage(path) : undefined;
  if (damage !== undefined) throw damage;
  const manifest = manifestBeside(path);
  if (manifest !== undefined) await checkSizeAndHash(path, bytes, manifest, context);
  const plainBytes = manifest?.plainBytes;
  await using plain = await plainDatabase(path, { ...context, ...recognised, plainBytes });
  const store = await inspectStore(plain.path, context);
  if (manifest !== undefined) checkRevisions(path, store, manifest);
  const { cluster, timeline, clusterId, memberId, etcdVersion, createdAt } = manifest ?? {};
  const manifestFacts = { cluster, timeline, clusterId, memberId, etcdVersion, createdAt };
  const noHash = new Warning('noTrailingHash', {});
  return {
    facts: {
      codec,
      trailingHash: store.trailingHash,
      manifest: manifest === undefined ? 'absent' : 'fits',
      ...manifestFacts,
      ...storeFacts(store),
    },
    warnings: [...(store.trailingHash === 'absent' ? [noHash] : []), ...storeWarnings(store)],
  };
}

/** Reads the manifest of a full snapshot. In a repository, it is stored next to the snapshot. */
function manifestBeside(path: string): FullManifest | undefined {
  const beside = `${path}.json`;
  if (!existsSync(beside)) return undefined;
  return decodeManifest(readBounded(beside, statSync(beside).size));
}

async function checkSizeAndHash(
  path: string,
  bytes: number,
  manifest: FullManifest,
  { signal, onProgress }: InspectContext,
): Promise<void> {
  if (bytes !== manifest.storedBytes) {
    throw damagedObject(`${path} has ${bytes} bytes, but its manifest says ${manifest.storedBytes}`);
  }
  const hash = createHash('sha256');
  let done = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: 1024 * 1024 })) {
    if (signal.aborted) throw new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled' });
    hash.update(chunk as Buffer);
    onProgress('stored bytes', (done += (chunk as Buffer).length), bytes);
  }
  if (hash.digest('hex') !== manifest.storedSha256) {
    throw damagedObject(`${path} does not have the SHA-256 that its manifest records`);
  }
}

function checkRevisions(path: string, { info }: InspectedStore, manifest: FullManifest): void {
  if (info.revision === manifest.revision && info.compactRevision === manifest.compactRevision) return;
  throw damagedObject(
    `${path} is at revision ${info.revision}, compacted at ${info.compactRevision}; its manifest says revision ${manifest.revision}, compacted at ${manifest.compactRevision}`,
  );
}

/** Reads a file into memory; deltas and lease objects are small enough. */
async function readPlain(
  path: string,
  { bytes, encryption }: RecognisedFile,
  { identities }: InspectContext,
): Promise<Buffer> {
  const stored = readBounded(path, bytes, DELTA_BYTES_MAX);
  return encryption === undefined ? stored : await decryptBuffer(path, stored, identities);
}

async function inspectLeases(path: string, recognised: RecognisedFile, context: InspectContext): Promise<Findings> {
  const { records, clusterId, observedMs, ...facts } = decodeLeaseObject(await readPlain(path, recognised, context));
  return {
    facts: {
      ...facts,
      observed: iso(observedMs),
      clusterId: clusterId.toString(16),
      leases: records.length,
      gone: records.filter(({ source }) => source === 'gone').length,
    },
  };
}

async function inspectDelta(path: string, recognised: RecognisedFile, context: InspectContext): Promise<Findings> {
  const { signal } = context;
  const plain = await readPlain(path, recognised, context);
  const { facts, leases, rowBlocks } = await decodeDelta(plain, { signal });
  return {
    facts: {
      codec: facts.codec,
      timeline: facts.timeline,
      firstRevision: facts.firstRevision,
      lastRevision: facts.lastRevision,
      rows: facts.rowCount,
      rowBytes: facts.rowBytes,
      rowBlocks: rowBlocks.length,
      leases: withoutPauseRecords(leases).length,
      firstObserved: iso(facts.firstObservedMs),
      lastObserved: iso(facts.lastObservedMs),
      clusterId: facts.clusterId.toString(16),
      epoch: facts.epoch,
      lastRevisionDigest: facts.lastRevisionDigest,
      sha256: facts.sha256,
    },
  };
}

function inspectDocument(path: string, bytes: number): Findings {
  const content = readBounded(path, bytes);
  const [, recordKind] = /"kind":\s*"(\w+)"/.exec(content.toString('utf8')) ?? [];
  if (recordKind === 'ended') return { kind: 'ended record' };
  if (recordKind !== undefined && recordKind in RECORDS) {
    const { kind, ...facts } = RECORDS[recordKind as keyof typeof RECORDS](content);
    return { kind: `${kind} record`, facts };
  }
  const document = documentKind(content);
  if (document !== 'manifest') {
    const decode = document === 'cluster record' ? decodeClusterRecord : decodeTimelineRecord;
    const { kind: _, ...facts } = decode(content);
    return { kind: document, facts };
  }
  const { kind: _, ...manifest } = decodeManifest(content);
  // A manifest is named like its full snapshot, plus `.json`.
  const full = join(dirname(path), basename(path).replace(/\.json$/, ''));
  const fullBytes = statSync(full, { throwIfNoEntry: false })?.size;
  const state = fullBytes === undefined ? 'absent' : fullBytes === manifest.storedBytes ? 'present' : 'of another size';
  const warning = new Warning('fullOfManifestUnusable', { full, state, bytes: fullBytes });
  return { kind: 'manifest', facts: { ...manifest, full: state }, warnings: state === 'present' ? [] : [warning] };
}

/** Detects a JSON document's type by its fields, because files may have been renamed. An unknown one counts as a damaged manifest. */
function documentKind(content: Buffer): 'manifest' | 'cluster record' | 'timeline record' {
  const text = content.toString('utf8');
  if (/"kind":\s*"full"/.test(text)) return 'manifest';
  if (text.includes('"startedAtRevision"')) return 'timeline record';
  return text.includes('"clusterId"') ? 'cluster record' : 'manifest';
}

function readBounded(path: string, bytes: number, bytesMax = DOCUMENT_BYTES_MAX): Buffer {
  if (bytes > bytesMax) throw damagedObject(`${path} has ${bytes} bytes, which exceeds the limit of ${bytesMax}`);
  return readFileSync(path);
}

function damagedObject(message: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', { message });
}
