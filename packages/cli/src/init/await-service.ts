import { describeCause } from '@etcd-ops/health';
import { failureOf, type Failure } from '@etcd-ops/bus';
import {
  ERROR_CODES,
  EtcdOpsError,
  isEtcdOpsError,
  monotonicMs,
  orError,
  pollUntil,
  readInventory,
  renderOn,
  responseTimeout,
  restorableRanges,
  type ErrorCode,
} from '@etcd-ops/core';
import { endsInGap, natsAccess, findStateDir } from '@etcd-ops/daemon';
import { ORIGINAL_BOOT_MS } from '@etcd-ops/writer';
import type { ServiceHealth } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { tell } from '../output/say.ts';
import { askServices, type ServicesAddress } from '../status/ask-services.ts';
import { compareWithBackups } from './compare-backups.ts';
import type { InitContext } from './init-context.ts';
import { serviceFailure, startService, UNIT } from './packaged-service.ts';
import type { InitPlan } from './plan-init.ts';
import { parseSettings } from './settings-draft.ts';

const POLL_MS = 2_000;
const PROGRESS_MS = 10_000;
/** The timeout for the service to become ready. It is long because the first start may have to download nats-server. */
const START_MS_MAX = 180_000;
/** An error counts as persistent after this time. Even "access denied" may be temporary, because new permissions take seconds to apply. */
const PERSISTENT_AFTER_MS = { retriable: 60_000, final: 30_000 };

const PHASES = {
  starting: { en: 'the service is starting', zh: '服务正在启动' },
  storing: {
    en: 'the service is running, but has not uploaded a current backup yet',
    zh: '服务已在运行，尚未上传最新的备份',
  },
};

/** A failure of the service, with the time of its latest occurrence. */
interface SeenFailure extends Failure {
  atMs: number;
}

/**
 * Starts the service, and waits until it is ready and has backed up the revision that etcd had when this command began.
 * @throws EtcdOpsError HOST_FAILED if the service exits, reports a persistent error, or takes too long.
 */
export async function startAndAwaitBackup(plan: InitPlan, { given, signal }: InitContext): Promise<void> {
  const options = parseSettings(plan.draft.values);
  // A daemon that listens on all addresses (`:2112`, `0.0.0.0:2112` or `[::]:2112`) is reached at the loopback address.
  const url = `http://${options.http.replace(/^(?:0\.0\.0\.0|\[::\])?:/, '127.0.0.1:')}/readyz`;
  const stateDir = options.stateDir ?? findStateDir(options, { serviceState: SERVICE_FOLDERS.state });
  const address = { nats: natsAccess(options), stateDir, cluster: plan.name };
  // The returned function throws if the service has stopped.
  const requireRunning = startService();
  const [startedAtMs, startedMonotonicMs] = [Date.now(), monotonicMs()];
  const persistence = new LastingFailure();
  let [shownMs, wasReady] = [startedMonotonicMs, false];
  let failure: SeenFailure | undefined;
  const timeoutError = (what: LocalizedText): EtcdOpsError =>
    failure ? cannotBackUpError(failure) : serviceFailure(what);

  const probe = async (): Promise<boolean> => {
    requireRunning();
    const services = await readHealth(url);
    const isReady = services?.every(({ live, ready, isStarting }) => live && ready && !isStarting) === true;
    const hasBackupOrError = isReady && (await orError(() => hasCurrentBackup(plan, signal)));
    if (hasBackupOrError === true) return true;
    wasReady ||= isReady;
    const currentFailure = isEtcdOpsError(hasBackupOrError)
      ? failureOf(hasBackupOrError)
      : services?.find((one) => one.failure)?.failure;
    // Without a failure in the health response, ask the service for its last failed task, provided that it has responded.
    failure = currentFailure
      ? { ...currentFailure, atMs: Date.now() }
      : services && (await askForFailure(address, startedAtMs));
    // If the health request timed out, the service may still be failing. So the failure seen in earlier polls is not forgotten.
    if (services !== undefined && persistence.note(failure)) throw cannotBackUpError(failure!);

    const waitedMs = monotonicMs() - startedMonotonicMs;
    if (!wasReady && waitedMs > START_MS_MAX) throw timeoutError({ en: 'has not become ready', zh: '未能就绪' });
    if (given.output !== 'json' && monotonicMs() - shownMs >= PROGRESS_MS) {
      shownMs = monotonicMs();
      showProgress(
        waitedMs,
        failure === undefined ? PHASES[wasReady ? 'storing' : 'starting'] : describeRetry(failure),
      );
    }
    return false;
  };
  const timeoutMs = START_MS_MAX + options.etcdSnapshotTimeout;
  if (await pollUntil(probe, { everyMs: POLL_MS, pausesFirst: true, timeoutMs, signal })) return;
  throw timeoutError({ en: 'has not uploaded a current backup', zh: '未能上传最新的备份' });
}

/**
 * Decides whether the failure that the service reports is persistent. The service keeps reporting a failed task until a retry succeeds, and
 * a retry takes a long time for a large snapshot. A failure is therefore treated as persistent only if the task fails again.
 */
export class LastingFailure {
  #failingSinceMs: number | undefined;

  /** Records the result of one poll, and returns whether the failure is persistent. */
  note(failure: SeenFailure | undefined): boolean {
    this.#failingSinceMs = failure && (this.#failingSinceMs ?? failure.atMs);
    // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- The service records its failures with the time of day.
    return failure !== undefined && failure.atMs - this.#failingSinceMs! >= persistentAfterMs(failure.code);
  }
}

function persistentAfterMs(code: string): number {
  // Allow more time for this error. A daemon that suspects that it runs on a clone of another host does not back up at once. It first waits
  // long enough for the original host to boot.
  if (code === 'REPOSITORY_IN_USE') return ORIGINAL_BOOT_MS + PERSISTENT_AFTER_MS.final;
  const isFinal = Object.hasOwn(ERROR_CODES, code) && !ERROR_CODES[code as ErrorCode].retriable;
  return PERSISTENT_AFTER_MS[isFinal ? 'final' : 'retriable'];
}

async function readHealth(url: string): Promise<ServiceHealth[] | undefined> {
  try {
    const answer = await fetch(url, { signal: responseTimeout(POLL_MS) });
    return ((await answer.json()) as { services?: ServiceHealth[] }).services;
  } catch {
    return undefined;
  }
}

/** Returns the newest capture or upload failure since the service started. A standby does not respond to this request. */
async function askForFailure(address: ServicesAddress, startedAtMs: number): Promise<SeenFailure | undefined> {
  const answer = await askServices(address);
  return (isEtcdOpsError(answer) ? [] : (answer.status.clusters[0]?.failures ?? []))
    .map((failure) => ({ ...failure, atMs: Date.parse(failure.at) }))
    .find(({ of, atMs }) => ['capture', 'full', 'delta'].includes(of) && atMs >= startedAtMs);
}

/** Returns whether the backups can restore the revision that etcd had when `init` began. */
export async function hasCurrentBackup({ store, name, etcd, draft }: InitPlan, signal: AbortSignal): Promise<boolean> {
  const inventory = await readInventory(store, name, { signal });
  const isOfCluster = inventory.timelines.at(-1)?.fulls.at(-1)?.manifest.clusterId === etcd!.clusterId.toString(16);
  if (!isOfCluster || endsInGap(inventory) || (restorableRanges(inventory).at(-1)?.to ?? 0) < etcd!.revision) {
    return false;
  }
  // A restored etcd may have the same cluster ID, and a revision that the old backups have too.
  const { mismatch } = await compareWithBackups(store, clusterFromOptions(await draft.options()), etcd!, signal);
  return mismatch !== 'diverged';
}

function showProgress(waitedMs: number, { en, zh }: LocalizedText): void {
  const seconds = Math.round(waitedMs / 1000);
  tell({ en: `  ${seconds} s: ${en}`, zh: `  ${seconds} 秒：${zh}` });
}

function describeRetry(failure: Failure): LocalizedText {
  const { en, zh } = describeCause(failure).cause;
  return { en: `the service is retrying after an error: ${en}`, zh: `服务出错后正在重试：${zh}` };
}

function cannotBackUpError(failure: Failure): EtcdOpsError {
  const { cause, remedy } = describeCause(failure);
  const advice = renderOn(remedy);
  return new EtcdOpsError('HOST_FAILED', {
    message: { en: `${UNIT} cannot back up etcd: ${cause.en}`, zh: `${UNIT} 无法备份 etcd：${cause.zh}` },
    cause: new Error(`The error persists. The service keeps retrying, and \`journalctl -u ${UNIT}\` has the details.`),
    facts: { whyZh: `该错误持续存在。服务仍在重试，详情见 \`journalctl -u ${UNIT}\`。` },
    remedy: { en: `${advice.en} Then run init again.`, zh: `${advice.zh}然后再次运行 init。` },
  });
}
