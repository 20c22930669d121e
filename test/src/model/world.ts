import { mkdirSync, writeFileSync } from 'node:fs';
import * as core from '@etcd-ops/core';
import { Scratch } from '@etcd-ops/core/testing';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { vi } from 'vitest';
import { Site, type Point } from './site.ts';
import { CLUSTER, Writer } from './writer.ts';

const START = '2027-01-01T00:00:00.000Z';

/** A cluster with its backups and an off-site copy, on a simulated clock. */
export class World implements Disposable {
  readonly scratch = new Scratch();
  readonly scratchDir = this.scratch.file();
  readonly sites = { main: new Site(), copy: new Site() };
  writer = new Writer('first', 1);
  readonly writers = [this.writer];
  readonly points: Point[] = [];
  recipients: core.Recipients | undefined;
  /** As after `init --rotate-key`, the current key also opens what the earlier ones did. */
  identities: core.Identities | undefined;
  /** A second history whose rival is destroyed cannot be recognised, so a world has only one of these faults. */
  fault: 'clone' | 'damage' | undefined;
  readonly #keyFiles: string[] = [];

  constructor() {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date(START) });
    mkdirSync(this.scratchDir);
  }

  async start(): Promise<void> {
    await this.#recordSettings({});
    await this.beginTimeline(this.writer);
  }

  wait(durationMs: number): void {
    vi.setSystemTime(Date.now() + durationMs);
  }

  async beginTimeline(writer: Writer): Promise<void> {
    this.writer = writer;
    writer.write(2);
    const { timeline, head: revision } = writer;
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
    this.points.push({ timeline, revision, timeMs: Date.now() });
    await this.full();
  }

  async capture(revisions: number): Promise<void> {
    const { store, promised, lost } = this.sites.main;
    const { timeline, head } = this.writer;
    await this.writer.storeDelta(store, revisions, this.recipients);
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
    await this.#recordSettings({ encryption: { recipients } });
    await this.full();
  }

  async #recordSettings(spec: Record<string, unknown>): Promise<void> {
    const record = { version: 1, kind: 'cluster', cluster: CLUSTER, clusterId: '1', createdAt: START } as const;
    const body = core.encodeClusterRecord({ ...record, spec, specAt: new Date().toISOString() });
    await this.sites.main.store.put(core.clusterRecordKey(CLUSTER), body);
  }

  [Symbol.dispose](): void {
    vi.useRealTimers();
    this.scratch[Symbol.dispose]();
  }
}
