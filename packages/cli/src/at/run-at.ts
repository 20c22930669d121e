import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readMoment, type ReadableMoment } from '@etcd-ops/actions/reads';
import { makeThrowawayCertificate, writeCertificate } from '@etcd-ops/actions/verify';
import { cancelled, makeScratch } from '@etcd-ops/core';
import { newestRenewalMs, serveMoment, StoredObjects, type ApiServer } from '@etcd-ops/kubernetes/serve';
import { processEnvironment } from '@etcd-ops/service-kit';
import { inEachLanguage, terminalLanguage, UsageError, type LocalizedText } from '@etcd-ops/texts';
import { openApiServerKeys } from '../moments/open-decryption.ts';
import { openReadContext } from '../moments/read-context.ts';
import { given, momentFields } from '../moments/remote-reads.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { say } from '../output/say.ts';
import { withMomentWord, type AtOptions } from './at-options.ts';
import { apiOfProgram, clientEnvironment } from './clients.ts';
import { findKubernetes } from './find-kubernetes.ts';
import { isShell, prepareShell } from './moment-shell.ts';
import { listenOnDemand } from './on-demand-port.ts';
import { BOOT_TIMEOUT, mentionsEtcdctl, whileBooting, withPatientEtcdctl } from './patient-etcdctl.ts';
import { runChild } from './run-child.ts';

/**
 * Runs `etcd-ops at`: serves a past state from the backups through a temporary Kubernetes API and etcd, and runs a program or a shell
 * against them. `word` is the time or revision that the user typed. Returns the program's exit code.
 */
export async function runAt(flags: AtOptions, word: string | undefined, program: readonly string[]): Promise<number> {
  const api = apiOfProgram(program);
  const options = await withMomentWord(flags, word);
  const encryption = await openApiServerKeys(options);

  // A signal cancels this command only until the user's program starts. Later signals are passed on to that program, and the servers keep
  // running until the program exits.
  using preparing = new DisposableStack();
  const stop = new AbortController();
  const { signal } = stop;
  preparing.use(cancelOnSignal()).signal.addEventListener('abort', () => stop.abort());
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(options, { opened, signal, encryption });
  const moment = await readMoment(
    { ...momentFields(options), ...given({ destination: options.destination }) },
    context,
  );

  // This is the key prefix of the Kubernetes objects, or else a message that explains why there is none.
  const registry = await findKubernetes(moment, options.registryPrefix);
  if (typeof registry !== 'string' && api === 'kubernetes') throw new UsageError([registry]);
  const objects = typeof registry === 'string' ? new StoredObjects(moment, registry, encryption) : undefined;
  // A snapshot file records no time, so the time is estimated from the newest renewal of a Kubernetes Lease.
  const timeMs = moment.timeMs ?? (objects && (await newestRenewalMs(objects)));
  const label = momentLabel(moment, timeMs);

  const { path: directory } = opened.use(await makeScratch(options.tempDir));
  const certificate = makeThrowawayCertificate();
  const tls = await writeCertificate(directory, certificate);
  const watchWarnings = new Map<string, LocalizedText>();
  // Without Kubernetes objects, the API server still runs, and answers every request with the explanation.
  const served =
    typeof registry === 'string'
      ? { objects: objects!, revision: moment.facts.revision, timeMs, name: label }
      : inEachLanguage((language) => `${registry.message[language]}. ${registry.remedy[language]}`);
  const server = opened.use(
    await serveMoment(served, {
      tls: certificate,
      language: terminalLanguage(),
      onWatchWarning: (warning) => watchWarnings.set(warning.en, warning),
    }),
  );
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(kubeconfig, kubeconfigOf(server, { name: label, caFile: tls.caFile }), { mode: 0o600 });
  warnOfPastState(moment, label, isShell(program));

  // Most shells and scripts never call etcdctl, so the restore is delayed until etcdctl first connects.
  let booting: Promise<AsyncDisposable & { port: number }> | undefined;
  const boot = async (): Promise<AsyncDisposable & { port: number }> => {
    const { bootMoment } = await import('./boot-moment.ts');
    return await bootMoment(options, { facts: moment.facts, context, directory, tls, signal });
  };
  opened.defer(async () => {
    stop.abort();
    await (await booting?.catch(() => undefined))?.[Symbol.asyncDispose]();
  });
  const bootOnce = async (): Promise<number> =>
    (await (booting ??= reportingFailure(whileBooting(directory, boot), signal))).port;
  // `bootOnce` reports a failure itself. The script is run anyway, because its other commands may still work.
  if (api === undefined && (await mentionsEtcdctl(program))) await bootOnce().catch(() => undefined);
  // etcdctl itself needs etcd at once. For any other program, a listener starts etcd when the first client connects.
  const { port } = api === 'etcd' ? await (booting = boot()) : opened.use(await listenOnDemand(bootOnce));

  const startsLater = api === undefined && booting === undefined;
  // `withPatientEtcdctl` adds a wrapper for etcdctl that waits for that start.
  const inherited = startsLater ? await withPatientEtcdctl(processEnvironment(), directory) : processEnvironment();
  const environment = clientEnvironment(inherited, {
    kubeconfig,
    cacheDirectory: join(directory, 'cache'),
    etcd: { endpoints: [`https://127.0.0.1:${port}`], tls },
    etcdTimeout: booting === undefined ? BOOT_TIMEOUT : undefined,
  });
  const launch = isShell(program)
    ? await prepareShell(program[0], { directory, label, environment })
    : { words: program, environment };
  if (signal.aborted) throw cancelled(signal.reason);
  const running = runChild(launch);
  preparing.dispose();
  const exitCode = await running;
  for (const warning of watchWarnings.values()) say(warning);
  return exitCode;
}

/**
 * Returns the name for the kubectl context and the prompt, such as `prod@2026-11-20T06:00:00Z`. The name avoids special characters that a
 * shell prompt or k9s would interpret.
 */
function momentLabel({ facts }: ReadableMoment, timeMs: number | undefined): string {
  const when = timeMs === undefined ? `revision-${facts.revision}` : `${new Date(timeMs).toISOString().slice(0, 19)}Z`;
  return `${(facts.cluster ?? 'file').replaceAll(/[^\w.-]/g, '-')}@${when}`;
}

function warnOfPastState({ facts: { revision } }: ReadableMoment, name: string, isInShell: boolean): void {
  say({
    en: `You are viewing a past state, not the running cluster: ${name}, revision ${revision}.${isInShell ? ' Type exit to leave.' : ''}`,
    zh: `你正在查看过去的状态，而不是运行中的集群：${name}，revision ${revision}。${isInShell ? '输入 exit 退出。' : ''}`,
  });
}

function kubeconfigOf({ url, token }: ApiServer, { name, caFile }: { name: string; caFile: string }): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: 'etcd-ops' } }],
    clusters: [{ name, cluster: { server: url, 'certificate-authority': caFile } }],
    users: [{ name: 'etcd-ops', user: { token } }],
  });
}

/** Prints to the terminal why `work` failed. Without this message, the user would see only a client whose connection was closed. */
async function reportingFailure<Value>(work: Promise<Value>, signal: AbortSignal): Promise<Value> {
  try {
    return await work;
  } catch (error) {
    const { reportFailure } = await import('../failure/failure.ts');
    if (!signal.aborted) reportFailure(error, process.stderr, { language: terminalLanguage(), format: 'text' });
    throw error;
  }
}
