import { mkdirSync, writeFileSync } from 'node:fs';
import * as core from '@etcd-ops/core';
import { Scratch } from '@etcd-ops/core/testing';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { vi } from 'vitest';
import { Daemon } from './daemon.ts';
import { Site, type Point } from './site.ts';
import { CLUSTER, Writer } from './writer.ts';

/** The simulated years lie in the past. With a clock ahead of the file system's, a new temporary directory looks abandoned. */
const START = '2021-01-01T00:00:00.000Z';

/** A cluster with its backups and an off-site copy, on a simulated clock. */
export class World implements Disposable {
  readonly scratch = new Scratch();
  readonly scratchDir = this.scratch.file();
  readonly sites = { main: new Site(), copy: new Site() };
  readonly daemon = new Daemon(this.sites);
  /** The pins that were released, and may still be in the copy. */
  readonly released = new Set<string>();
  writer = new Writer('first', 1);
  readonly writers = [this.writer];
  readonly points: Point[] = [];
  recipients: core.Recipients | undefined;
  /** The encryption keys. As after `init --rotate-key`, the current key also decrypts the backups of earlier keys. */
  identities: core.Identities | undefined;
  /** A world has only one of these faults, because a diverged history cannot be detected if damage has destroyed the other history. */
  fault: 'clone' | 'damage' | undefined;
  readonly #keyFiles: string[] = [];

  constructor() {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date(START) });
    mkdirSync(this.scratchDir);
  }

  async start(): Promise<void> {
    await this.daemon.beginRecord();
    await this.beginTimeline(this.writer);
  }

  wait(durationMs: number): void {
    vi.setSystemTime(Date.now() + durationMs);
  }

  async beginTimeline(writer: Writer): Promise<void> {
    this.writer = writer;
    writer.write(2);
    await this.recordTimeline();
    this.points.push({ timeline: writer.timeline, revision: writer.head, timeMs: Date.now() });
    await this.full();
  }

  async recordTimeline(): Promise<void> {
    const { timeline, head: revision } = this.writer;
    const record = core.encodeTimelineRecord({
      version: 1,
      kind: 'timeline',
      timeline,
      clusterId: '1',
      startedAtRevision: revision,
      cause: timeline === 1 ? 'first' : 'fork',
      startedAt: new Date().toISOString(),
    });
    await this.sites.main.store.put(core.timelineRecordKey(CLUSTER, timeline), record);
  }

  /** Captures revisions into a delta. With `fullAfter`, takes a full snapshot after that many revisions, so that the delta spans it. */
  async capture(revisions: number, fullAfter = 0): Promise<void> {
    const { store, promised, lost } = this.sites.main;
    const { timeline, head } = this.writer;
    if (fullAfter > 0) {
      this.writer.write(fullAfter);
      await this.writer.storeFull(store, this.scratch.file(), this.recipients);
    }
    await this.writer.storeDelta(store, revisions, this.recipients, head);
    for (let revision = head + 1; revision <= this.writer.head; revision++) {
      const point = { timeline, revision, timeMs: Date.now() };
      if (lost.has(this.points.at(-1)!)) lost.add(point);
      this.points.push(point);
      promised.add(point);
    }
  }

  async full(): Promise<void> {
    const { store, promised, lost } = this.sites.main;
    await this.writer.storeFull(store, this.scratch.file(), this.recipients);
    promised.add(this.points.at(-1)!);
    lost.delete(this.points.at(-1)!);
  }

  async rotateKey(): Promise<void> {
    const [identity, path] = [await generateIdentity(), this.scratch.file()];
    writeFileSync(path, identity, { mode: 0o600 });
    this.#keyFiles.unshift(path);
    const recipients = [await identityToRecipient(identity)];
    this.identities = await core.Identities.fromFiles(this.#keyFiles);
    this.recipients = await core.checkRecipients(recipients);
    await this.daemon.encryptTo(recipients);
    await this.full();
  }

  [Symbol.dispose](): void {
    vi.useRealTimers();
    this.scratch[Symbol.dispose]();
  }
}
