import { readDiff } from '@etcd-ops/actions/reads';
import { namesObjects } from '@etcd-ops/actions/selection';
import { findPin } from '@etcd-ops/core';
import { shellLine, UsageError } from '@etcd-ops/texts';
import { namesMomentOfFile } from '../options/keys-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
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
 * Runs `etcd-ops diff FROM [TO] [KEYS]`: prints which keys were created, changed and deleted between two moments. A moment is a time, a
 * revision, `latest` (the newest backup) or `live` (the running cluster).
 */
export async function runDiff(typed: DiffOptions, first: string | undefined, more: readonly string[]): Promise<void> {
  // `diff --from-file FILE` without a moment compares the file with the live cluster.
  const isFileWithoutMoment = namesFile(typed) && !namesMomentOfFile(first);
  if (first === undefined && !isFileWithoutMoment) throw noMoment();
  const [from, to, words] = isFileWithoutMoment
    ? ['latest', 'live', first === undefined ? [] : [first, ...more]]
    : [first!, ...(await splitArguments(typed, first!, more))];
  const [before, after] = [await readMomentWord(from, typed), await readMomentWord(to, typed)];
  checkKubeconfigFlags(typed);
  if (typed.kubeconfig !== undefined && before.kind !== 'live' && after.kind !== 'live') throw noLiveSide(from);
  const decryption = await openDecryption(typed);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(typed, { opened, signal: cancel.signal, encryption: decryption?.config });
  const settled = await settleWords(typed, words, keysAt({ allowOlder: true, isLookup: true }, context));
  const { timeline, destination, allowOlder, values, output } = typed;
  const fields = given({ timeline, destination, allowOlder: allowOlder || undefined, values: values || undefined });
  const request = { ...requestOf(settled, { nothing: true }), ...fields, from: before, to: after };
  const api = await openApiServer(typed, { opened, signal: cancel.signal });
  const compared = await readDiff(request, { ...context, ...(api && { api }) });
  await printChanges(compared, { output, decryption });
  compared.assertComplete?.();
}

/**
 * Splits the remaining arguments into the later moment and the selection. That moment is `latest` if a key or a kind comes first, as in
 * `diff 10m /app/ --prefix` or `diff 10m cm -A`.
 */
async function splitArguments(
  options: DiffOptions,
  first: string,
  more: readonly string[],
): Promise<[to: string, words: readonly string[]]> {
  const [second, ...rest] = more;
  if (second === undefined || second.startsWith('/')) return ['latest', more];
  const mayBeKind = (options.allNamespaces || namesObjects(options)) && /^[a-z][\w.,/-]*$/i.test(second);
  if (!mayBeKind || (kindOfMoment(second) ?? 'snapshot') !== 'snapshot') return [second, rest];
  // A pin that is named like a kind, such as `deploy`, must not change what `diff 10m deploy -A` means.
  const mayBePin = kindOfMoment(first) === 'snapshot' || /^[^.]*[-_\d]/.test(second);
  return mayBePin && findPin(await readPins(options), second) !== undefined ? [second, rest] : ['latest', more];
}

function kindOfMoment(word: string): MomentWord['kind'] | undefined {
  try {
    return parseMomentWord(word, { nowMs: Date.now() }).kind;
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}

function noMoment(): UsageError {
  return new UsageError([
    {
      message: { en: 'etcd-ops diff needs a moment', zh: 'etcd-ops diff 需要一个时刻' },
      remedy: {
        en: 'Name a time or a revision, as in `etcd-ops diff 1h`, or a snapshot with --from-file.',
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
        en: '--kubeconfig is for the running cluster, but neither moment is live',
        zh: '--kubeconfig 用于运行中的集群，但两个时刻都不是 live',
      },
      remedy: {
        en: `Write \`${command}\`, or leave --kubeconfig away.`,
        zh: `请写 \`${command}\`，或去掉 --kubeconfig。`,
      },
    },
  ]);
}
