import type { MirrorRequest, NamedRevision } from '@etcd-ops/actions/mirror';
import { SKIPS_MAX } from '@etcd-ops/etcd-client/mirror-records';
import { UsageError, type LocalizedText } from '@etcd-ops/texts';
import { PIN_WORD, type MirrorAction } from '../options/mirror-options.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

type RequestFlags = Pick<
  MirrorCommandOptions,
  'revision' | 'time' | 'snapshot' | 'deletionsBelow' | 'repair' | 'replace'
>;

/** A number with thousands separators, such as `184,467`, as users copy it from our tables. */
const WITH_SEPARATORS = /^[1-9]\d{0,2}(?:,\d{3})+(?:@t?\d+)?$/;
/** Matches a revision or a range of revisions: `47`, `47-50` or `47..50`. A suffix, as in `47@2`, selects a timeline. */
const REVISIONS = /^(\d{1,15})(?:(?:-|\.\.)(\d{1,15}))?(?:@t?0*([1-9]\d{0,8}))?$/;

/**
 * Parses an action such as `mirror pause` or `mirror skip` into a request (`MirrorRequest`) for the running mirror. Returns undefined for
 * `run`, `status`, and `compare` without --repair.
 */
export function readMirrorRequest(
  flags: RequestFlags,
  action: MirrorAction,
  words: readonly string[],
): MirrorRequest | undefined {
  if (action === 'skip') return readSkip(flags, words);
  if (action === 'promote') {
    const isOnlyWord = words.length === 1 && (flags.revision ?? flags.time ?? flags.snapshot) === undefined;
    if (isOnlyWord && PIN_WORD.test(words[0]!)) return { kind: 'promote', pin: words[0] };
    // `latest` is the default, so it is the same as no argument.
    const [at, ...more] = namedRevisions(flags, words.length === 1 && words[0] === 'latest' ? [] : words);
    if (more.length === 0) return { kind: 'promote', at, timeMs: flags.time, pin: flags.snapshot };
    throw usageError(
      {
        en: `A mirror can end at only one revision, but "${words.join(' ')}" specifies several`,
        zh: `镜像只能在一个 revision 结束，而 "${words.join(' ')}" 给出了多个`,
      },
      { en: 'Specify one number, such as 184467.', zh: '请只写一个数字，如 184467。' },
    );
  }
  if (words.length > 0) {
    throw usageError(
      {
        en: `mirror ${action} does not accept the argument "${words[0]}"`,
        zh: `mirror ${action} 不接受 "${words[0]}"`,
      },
      { en: 'Remove that argument.', zh: '请去掉该参数。' },
    );
  }
  if (action === 'pause') return { kind: 'pause' };
  if (action === 'resume') return { kind: 'resume', replace: flags.replace };
  return flags.repair ? { kind: 'repair', replace: flags.replace } : undefined;
}

/**
 * Refuses an ambiguous argument. `147,148` is normally read as one number. It could also mean the revisions 147 and 148, if the mirror has
 * not applied those yet.
 */
export async function refuseAmbiguousRevisions(
  words: readonly string[],
  readAppliedRevision: () => Promise<number | undefined>,
): Promise<void> {
  // A group with a leading zero, as in `1,047`, can only be part of one number.
  for (const word of words.map(withAsciiDigits).filter((one) => WITH_SEPARATORS.test(one) && !one.includes(',0'))) {
    const appliedRevision = (await readAppliedRevision()) ?? Infinity;
    if (word.split(',').some((part) => Number.parseInt(part, 10) <= appliedRevision)) continue;
    const [one, several] = [word.replaceAll(',', ''), word.replaceAll(',', ' ')];
    throw usageError(
      { en: `"${word}" could mean one revision or several`, zh: `"${word}" 既可能是一个 revision，也可能是多个` },
      {
        en: `Run \`mirror skip ${one}\` or \`mirror skip ${several}\`.`,
        zh: `请写 \`mirror skip ${one}\` 或 \`mirror skip ${several}\`。`,
      },
    );
  }
}

function readSkip(flags: RequestFlags, words: readonly string[]): MirrorRequest {
  const { deletionsBelow: prefix } = flags;
  const revisions = namedRevisions(flags, words);
  if (revisions.length > 0 && prefix === undefined) return { kind: 'skip', revisions };
  if (revisions.length === 0 && prefix !== undefined) return { kind: 'skip-deletions', prefix };
  throw usageError(
    { en: 'mirror skip needs a revision, or --deletions-below', zh: 'skip 需要一个 revision 或 --deletions-below' },
    {
      en: 'For example, run `mirror skip 184467` or `mirror skip --deletions-below /config/`. To find the revision, use `etcd-ops history`.',
      zh: '请写 `mirror skip 184467` 或 `mirror skip --deletions-below /config/`；`etcd-ops history` 可查看 revision。',
    },
  );
}

/** Returns the revisions that are given as arguments after the action, or with --revision. */
function namedRevisions({ revision, time, snapshot }: RequestFlags, words: readonly string[]): NamedRevision[] {
  if (words.length === 0) return revision === undefined ? [] : [{ revision }];
  if ((revision ?? time ?? snapshot) !== undefined) {
    throw usageError(
      { en: 'Two points in time were specified, one as an argument and one with a flag', zh: '给出了两个时间点' },
      { en: `Remove either "${words.join(' ')}" or the flag.`, zh: `请去掉 "${words.join(' ')}" 或该选项。` },
    );
  }
  // Split the words into revisions and ranges. A comma separates them too (`47,48`), unless it is a thousands separator (`184,467`).
  const parts = words
    .flatMap((word) => withAsciiDigits(word).split(/[\s、;]+/))
    .map((word) => word.replace(/,$/, ''))
    .flatMap((word) => (WITH_SEPARATORS.test(word) ? word.replaceAll(',', '') : word.split(',')))
    .filter((part) => part !== '');
  // If only separators were typed, pass the original text on, so that `readRevisions` rejects it.
  return (parts.length === 0 ? [words.join(' ')] : parts).flatMap(readRevisions);
}

function readRevisions(text: string): NamedRevision[] {
  const [, first, last = first, timeline] = REVISIONS.exec(text) ?? [];
  const length = Number(last) - Number(first) + 1;
  // If the text does not match, `length` is NaN and fails this test.
  if (length >= 1 && length <= SKIPS_MAX) {
    const named = timeline === undefined ? {} : { timeline: Number(timeline) };
    return Array.from({ length }, (_, index) => ({ revision: Number(first) + index, ...named }));
  }
  throw usageError(
    { en: `"${text}" is not a revision`, zh: `"${text}" 不是 revision` },
    {
      en: `Specify a number, such as 184467. skip also accepts several numbers (47 48), or a range of up to ${SKIPS_MAX} revisions (47-50).`,
      zh: `请写一个数字，如 184467。skip 也接受多个（47 48），或最多 ${SKIPS_MAX} 个的范围（47-50）。`,
    },
  );
}

function withAsciiDigits(word: string): string {
  return word.normalize('NFKC').trim();
}

function usageError(message: LocalizedText, remedy: LocalizedText): UsageError {
  return new UsageError([{ message, remedy }]);
}
