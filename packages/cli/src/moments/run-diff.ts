import { readDiff } from '@etcd-ops/actions/reads';
import { namesObjects } from '@etcd-ops/actions/selection';
import { EtcdOpsError, findPin, isEtcdOpsError } from '@etcd-ops/core';
import { shellLine, UsageError } from '@etcd-ops/texts';
import { namesMomentOfFile } from '../options/keys-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { givenFlags } from '../output/reach-flags.ts';
import { namesFile } from './database-file.ts';
import { parseMomentWord, TimeError, type MomentWord } from '@etcd-ops/texts/parse';
import { readMomentWord, readPins } from '../store/read-moment-word.ts';
import { printChanges } from './print-changes.ts';
import { given } from './remote-reads.ts';
import { settleWords } from './selection-words.ts';
import { requestOf } from './keys-request.ts';
import { checkKubeconfigFlags, openApiServer } from './open-api-server.ts';
import { openDecryption } from './open-decryption.ts';
import { keysAt, openReadContext } from './read-context.ts';
import type { DiffOptions } from './diff-flags.ts';

/**
 * Runs `etcd-ops diff FROM [TO] [KEYS]`: prints which keys were created, changed and deleted between two points in time. Each point is a
 * time, a revision, `latest` (the newest backup) or `live` (the running cluster).
 */
export async function runDiff(options: DiffOptions, first: string | undefined, more: readonly string[]): Promise<void> {
  // `diff --from-file FILE` without a point in time compares the file with the running cluster.
  const isFileWithoutMoment = namesFile(options) && !namesMomentOfFile(first);
  if (first === undefined && !isFileWithoutMoment) throw noMoment();
  const [from, to, keyWords] = isFileWithoutMoment
    ? ['latest', 'live', first === undefined ? [] : [first, ...more]]
    : [first!, ...(await splitArguments(options, first!, more))];
  const [before, after] = [await readMomentWord(from, options), await readMomentWord(to, options)];
  checkKubeconfigFlags(options);
  if (options.kubeconfig !== undefined && before.kind !== 'live' && after.kind !== 'live') throw noLiveSide(from);
  const decryption = await openDecryption(options);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(options, { opened, signal: cancel.signal, encryption: decryption?.config });
  // The keys of the newest backup decide whether a word such as `pods` is a key or a Kubernetes kind.
  const settled = await settleWords(options, keyWords, keysAt({ allowOlder: true, isLookup: true }, context));
  const { timeline, destination, allowOlder, values, output } = options;
  const fields = given({ timeline, destination, allowOlder: allowOlder || undefined, values: values || undefined });
  // With `nothing: true`, the user may omit the key selection.
  const request = { ...requestOf(settled, { nothing: true }), ...fields, from: before, to: after };
  const api = await openApiServer(options, { opened, signal: cancel.signal });
  const compared = await readDiff(request, { ...context, ...(api && { api }) }).catch((error: unknown) => {
    throw suggestOldestStart(error, after, [to, ...keyWords]);
  });
  await printChanges(compared, { output, decryption });
  compared.assertComplete?.();
}

/**
 * Splits the arguments after FROM into the end point of the comparison (TO) and the key selection. If these arguments start with a key or a
 * Kubernetes kind, as in `diff 10m /app/ --prefix` or `diff 10m cm -A`, the end point is `latest`.
 */
async function splitArguments(
  options: DiffOptions,
  first: string,
  more: readonly string[],
): Promise<[to: string, keyWords: readonly string[]]> {
  const [second, ...rest] = more;
  if (second === undefined || second.startsWith('/')) return ['latest', more];
  const mayBeKind = (options.allNamespaces || namesObjects(options)) && /^[a-z][\w.,/-]*$/i.test(second);
  // A plain name parses as `snapshot`, which is also how a pin is named. Any other result is clearly a point in time.
  if (!mayBeKind || (tryParseMomentKind(second) ?? 'snapshot') !== 'snapshot') return [second, rest];
  // Decide whether the second argument can be the name of a pin. A pin may have the same name as a Kubernetes kind, such as `deploy`. Even
  // if such a pin exists, `deploy` in `diff 10m deploy -A` must still mean the kind. So the word can be a pin only if FROM is
  // one too, or if the word has a hyphen, underscore or digit before any dot, as in `before-upgrade`.
  const mayBePin = tryParseMomentKind(first) === 'snapshot' || /^[^.]*[-_\d]/.test(second);
  return mayBePin && findPin(await readPins(options), second) !== undefined ? [second, rest] : ['latest', more];
}

function tryParseMomentKind(word: string): MomentWord['kind'] | undefined {
  try {
    return parseMomentWord(word, { nowMs: Date.now() }).kind;
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}

/**
 * Improves the error for a comparison that starts before the oldest backup. The new remedy is a command that compares from the oldest
 * backup.
 * @param rest The arguments after the earlier point in time.
 */
function suggestOldestStart(error: unknown, after: MomentWord, rest: readonly string[]): unknown {
  if (!isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) return error;
  const { code, message, facts } = error;
  const { beginsAt } = facts;
  // If the comparison also ends before the oldest backup, there is nothing to compare.
  if (typeof beginsAt !== 'string' || (after.kind === 'time' && after.timeMs < Date.parse(beginsAt))) return error;
  const command = shellLine(['etcd-ops', 'diff', beginsAt, ...rest, ...givenFlags(() => true)]);
  const remedy = {
    en: `To compare from the start of the backups, run \`${command}\`.`,
    zh: `要从备份的起点开始比较，请运行 \`${command}\`。`,
  };
  return EtcdOpsError.relayed(code, { message, facts, remedy });
}

function noMoment(): UsageError {
  return new UsageError([
    {
      message: { en: 'etcd-ops diff needs a point in time', zh: 'etcd-ops diff 需要一个时间点' },
      remedy: {
        en: 'Specify a time or a revision, as in `etcd-ops diff 1h`, or a snapshot file with --from-file.',
        zh: '请给出时间或 revision（如 `etcd-ops diff 1h`），或用 --from-file 指定快照。',
      },
    },
  ]);
}

function noLiveSide(from: string): UsageError {
  const command = shellLine(['etcd-ops', 'diff', from, 'live']);
  return new UsageError([
    {
      message: {
        en: '--kubeconfig applies to the running cluster, but neither side of the comparison is `live`',
        zh: '--kubeconfig 用于运行中的集群，但两个时间点都不是 live',
      },
      remedy: {
        en: `Run \`${command}\`, or omit --kubeconfig.`,
        zh: `请写 \`${command}\`，或去掉 --kubeconfig。`,
      },
    },
  ]);
}
