import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { pollUntil, Random } from '@etcd-ops/core';
import { startEtcd } from '@etcd-ops/test-kit';
import { Keys } from '../../fixture/index.ts';
import { put, servingCluster } from '../drill/etcd-gateway.ts';
import { PATIENT_COMMAND } from '../oracle/new-machine.ts';
import { findUnrestorable, judgeMoment, judgeNewest, type Restored } from './judge.ts';
import { Ledger, LONG_STREAM_BYTES, type Fault } from './ledger.ts';
import type { Site, SiteOptions } from './site.ts';
import { bringStoreBack, loseEtcd, STRIKES } from './strikes.ts';

export interface RoundOptions extends SiteOptions {
  faults: Fault[];
  seed: number;
  logs: string;
}

const DEFAULT_RENEW_MS = 60_000;
/** A host that may be a clone waits two minutes after the end of a writer record, and then has to start. */
const TAKEOVER_MS = 180_000;
/** These faults get two delta periods to have an effect, even if the writes behind them are captured at once. */
const SLOW_FAULTS: ReadonlySet<Fault> = new Set(['store-refuses', 'store-silent', 'disk-tight']);
const EFFECT_MS = 22_000;
/** A batch overwrites its own keys, so that a compaction removes rows. */
const BATCH = { writes: 6, keys: 4, valueBytes: 32 };
const LARGE_VALUE_BYTES = 500_000;

export class Round {
  readonly #site: Site;
  readonly #options: RoundOptions;
  readonly #ledger: Ledger;
  readonly #recordLifeMs: number;
  readonly #findings: string[] = [];
  #compactedRevision: number | undefined;

  constructor(site: Site, options: RoundOptions) {
    this.#site = site;
    this.#options = options;
    this.#ledger = new Ledger(options.hosts);
    this.#recordLifeMs = 3 * (options.renewMs ?? DEFAULT_RENEW_MS);
  }

  /** Returns the findings, and writes the logs. */
  async play(): Promise<string[]> {
    const { faults, logs } = this.#options;
    const hosts = [...this.#site.hosts];
    await mkdir(logs, { recursive: true });
    try {
      await this.#startDaemons();
      for (const fault of faults) await this.#strike(fault);
      await this.#awaitHealing();
      await this.#judgeRestores();
    } catch (error) {
      this.#findings.push(`the round broke off: ${String(error)}`);
    }
    const { etcd, s3 } = this.#site;
    const records = s3.bucket
      .keys()
      .map((key) => (/\/writers?\//.test(key) ? `${key} ${String(s3.bucket.object(key)!.body)}` : key));
    for (const finding of this.#findings) this.#note(`FOUND ${finding}`);
    await writeFile(join(logs, 'bucket.log'), records.join('\n'));
    await writeFile(join(logs, 'etcd.log'), etcd.log());
    for (const host of hosts) await writeFile(join(logs, `${host.name}.log`), host.log());
    return this.#findings;
  }

  async #startDaemons(): Promise<void> {
    const [first, ...standbys] = this.#site.hosts;
    await first!.startDaemon();
    await this.#write();
    if (!(await this.#allowStoring())) throw new Error('nothing is stored even without a fault');
    await Promise.all(standbys.map((host) => host.startDaemon()));
    if (!(await this.#await('the standbys', () => standbys.every((host) => host.log().includes('Standing by'))))) {
      throw new Error('the other daemons do not stand by');
    }
    await this.#leaveChangesWaiting();
  }

  async #strike(fault: Fault): Promise<void> {
    const [site, ledger, { faults, seed }] = [this.#site, this.#ledger, this.#options];
    const host = await site.findWriter();
    if (host === undefined) return this.#note(`${fault}: no host is left`);
    if (fault === 'disk-tight' && !ledger.hasStore) {
      // Make the stream long, because only a long stream risks being dropped. The reverse order of these two faults tests a short stream.
      await this.#write(Math.ceil((1.4 * LONG_STREAM_BYTES) / LARGE_VALUE_BYTES), LARGE_VALUE_BYTES);
      await this.#leaveChangesWaiting();
    }
    if (fault === 'compaction') this.#compactedRevision = ledger.writes.at(-BATCH.writes)!.revision;
    this.#note(`${fault}, while ${host.name} is the writer`);
    const random = new Random(crc32(`${seed} ${this.#options.hosts} ${faults.join()} ${fault}`));
    this.#note(`${fault}: ${(await STRIKES[fault]({ site, host, random, findings: this.#findings })) ?? 'done'}`);
    ledger.noteFault(fault);
    // Without etcd there are no new changes, so inject the next fault while the last changes are still in the backlog.
    if (fault === 'etcd-lost') return;
    await this.#write();
    const [isInTime] = await Promise.all([this.#allowStoring(), delay(SLOW_FAULTS.has(fault) ? EFFECT_MS : 0)]);
    if (isInTime) await this.#leaveChangesWaiting();
  }

  /** Brings back only the store, and waits for recovery. A nearly full disk stays that way, because freeing it would need an operator. */
  async #awaitHealing(): Promise<void> {
    const ledger = this.#ledger;
    await bringStoreBack(this.#site);
    ledger.hasStore = true;
    this.#note('the store works');
    await this.#write();
    await this.#allowStoring();
    const ranges = await this.#site.restorable();
    this.#note(
      `restorable: ${ranges.map(({ timeline, from, to }) => `${from} to ${to} of timeline ${timeline}`).join(', ')}`,
    );
    const missing = findUnrestorable(ledger.owed, ranges);
    if (missing.length > 0) {
      this.#findings.push(
        `rule 1: ${missing.length} owed revisions from ${missing[0]} to ${missing.at(-1)} are not restorable`,
      );
    }
    if (ledger.hasEtcd && this.#site.members().length < this.#site.hosts.length) {
      this.#findings.push('rule 3: a member has died');
    }
    // Wait for the writer record to expire. Until then, its daemon is indistinguishable from a working daemon.
    if (findUnrestorable([ledger.writes.at(-1)!.revision], ranges).length > 0) {
      await delay(this.#recordLifeMs + EFFECT_MS);
    }
  }

  async #judgeRestores(): Promise<void> {
    const [{ writes, owed }, revision] = [this.#ledger, this.#compactedRevision];
    await loseEtcd(this.#site);
    this.#findings.push(...judgeNewest(writes, owed, await this.#restore('newest')));
    if (revision === undefined) return;
    this.#findings.push(
      ...judgeMoment(writes, owed, revision, await this.#restore('compacted', '--revision', String(revision))),
    );
  }

  async #restore(folder: string, ...flags: string[]): Promise<Restored> {
    const { workstation } = this.#site;
    const dataDir = join(workstation.disk, folder);
    const member = ['--name', 'm1', '--initial-cluster', 'm1=http://127.0.0.1:9300'];
    const { exitCode, stdout, stderr } = await workstation.run(['restore', '--data-dir', dataDir, ...member, ...flags]);
    this.#note(`restore of the ${folder} state ends with ${exitCode}:\n${stdout}${stderr}`);
    const output = (stdout + stderr).replaceAll(/\s+/g, ' ');
    if (exitCode !== 0) return { output };
    await using etcd = await startEtcd({ dataDir, readyTimeoutMs: PATIENT_COMMAND.timeoutMs });
    const keys = await new Keys(etcd).list();
    return { output, keys: keys.map(({ key, value, modRevision }) => ({ key, value, revision: modRevision })) };
  }

  /** Waits for a leader, but repeats no write. */
  async #write(count = BATCH.writes, bytes = BATCH.valueBytes): Promise<void> {
    const ledger = this.#ledger;
    if (!ledger.hasEtcd) return;
    try {
      const { endpoint } = this.#site.members()[0]!;
      await pollUntil(() => servingCluster(endpoint), { everyMs: 1_000, timeoutMs: TAKEOVER_MS });
      const batch = ledger.writes.length;
      for (let index = 0; index < count; index++) {
        const [key, value] = [`/${batch}/${index % BATCH.keys}`, randomBytes(bytes * 0.75).toString('base64')];
        ledger.noteWrite({ key, value, revision: Number((await put(endpoint, key, value, TAKEOVER_MS)).revision) });
      }
    } catch (cause) {
      throw new Error(`rule 3: etcd takes no write: ${String(cause)}`, { cause });
    }
    this.#note(`etcd has acknowledged revision ${ledger.writes.at(-1)!.revision}`);
  }

  async #leaveChangesWaiting(): Promise<void> {
    await this.#write();
    this.#ledger.allowCapture();
    await this.#awaitCapture();
  }

  async #allowStoring(): Promise<boolean> {
    const ledger = this.#ledger;
    ledger.allowStoring();
    return ledger.hasStore
      ? await this.#await('storing', () => this.#areRestorable(ledger.owed))
      : await this.#awaitCapture();
  }

  /** Waits for capture. Inspecting the hosts only ends the wait early, and does not affect the verdict. */
  async #awaitCapture(): Promise<boolean> {
    const last = this.#ledger.waiting.at(-1);
    if (last === undefined) return true;
    return await this.#await('the capture', async () => {
      const found = await Promise.all(this.#site.hosts.map((host) => host.contains(last.value)));
      return found.includes(true) || (await this.#areRestorable([last.revision]));
    });
  }

  async #areRestorable(revisions: readonly number[]): Promise<boolean> {
    return findUnrestorable(revisions, await this.#site.restorable()).length === 0;
  }

  async #await(what: string, isDone: () => boolean | Promise<boolean>): Promise<boolean> {
    const polling = { everyMs: 1_000, timeoutMs: this.#recordLifeMs + TAKEOVER_MS };
    const isInTime = (await pollUntil(async () => await isDone(), polling)) === true;
    this.#note(`${isInTime ? 'saw' : 'WAITED IN VAIN for'} ${what}`);
    return isInTime;
  }

  #note(text: string): void {
    appendFileSync(join(this.#options.logs, 'round.log'), `${new Date().toISOString()} ${text}\n`);
  }
}
