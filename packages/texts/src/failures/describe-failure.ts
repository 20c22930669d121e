import {
  describeError,
  ERROR_CODES,
  type ErrorCode,
  type EtcdOpsError,
  generalRemedy,
  PLAIN_SURFACE,
} from '@etcd-ops/core';
import { FAILURES_ZH } from './sentences-zh.ts';
import type { Language, LocalizedText } from '../language.ts';
import { MIRROR_ZH } from './mirror-sentences-zh.ts';
import { oneLine } from '../one-line.ts';
import { withShownTimes } from '../shown-zone.ts';
import { quotedSystemErrorText, systemErrorText } from '../system-errors.ts';
import { withDetailsOf } from './quoted-details.ts';
import { renderSentence, type Sentence } from './sentence.ts';

/** What happened, why, and what to do, in one language. */
export interface FailureDescription {
  message: string;
  why: string;
  remedy: string;
  /** Set if text for people leaves out `why`, because the message already gives the cause. Programs still get that field. */
  isWhyOmitted?: true;
}

export type FailureTexts = Readonly<Record<'message' | 'why' | 'remedy', LocalizedText>>;

export function failureInLanguage({ message, why, remedy }: FailureTexts, language: Language): FailureDescription {
  return {
    message: withShownTimes(message[language]),
    why: withShownTimes(why[language]),
    remedy: withShownTimes(remedy[language]),
  };
}

export function describeFailure(error: EtcdOpsError, language: Language = 'en'): FailureDescription {
  const texts = failureTexts(error);
  const hasGeneralWhy = texts.why[language] === generalTexts(error.code).why[language];
  const isWhyOmitted = hasGeneralWhy && explainsItself(error)[language];
  return { ...failureInLanguage(texts, language), ...(isWhyOmitted && { isWhyOmitted }) };
}

/** Works like `describeFailure`, for a reader who cannot see the English message: a translation keeps its paths and addresses. */
export function describeWithDetails(error: EtcdOpsError, language: Language): FailureDescription {
  const described = describeFailure(error, language);
  if (error.facts['messageZh'] !== undefined) return described;
  return { ...described, message: withDetailsOf(failureTexts(error).message.en, described.message) };
}

/**
 * Returns whether an error was worded for its own case, so that its message gives the cause. The general cause of its code describes the
 * code's most common case, and may contradict it. A Chinese message that is built from the code still needs that code's cause.
 */
function explainsItself({ code, facts, remedy }: EtcdOpsError): Record<Language, boolean> {
  const isOwnMessage = ['USAGE', 'CONFIG_INVALID', 'NOTHING_TO_DO'].includes(code) || facts['messageZh'] !== undefined;
  return { en: isOwnMessage || remedy !== generalRemedy(code), zh: isOwnMessage };
}

/**
 * Describes an error in both languages. The English texts come from the error itself. The Chinese texts are built from the error's code and
 * `facts`, unless the error has its own Chinese texts.
 */
export function failureTexts(error: EtcdOpsError, say = PLAIN_SURFACE): FailureTexts {
  // The Chinese templates. A failure of a mirror has its own, which its fact `ofMirror` selects.
  const { what, why, remedy } = MIRROR_ZH[error.facts['ofMirror'] ?? ''] ?? FAILURES_ZH[error.code];
  const system = systemReason(error);
  const { ofCluster, machine, messageZh, whyZh } = error.facts;
  const where = machine === undefined ? '' : `在 ${machine} 上：`;
  // The texts that the error carries itself, with commands and options formatted for `say`.
  const own = error.textsOn(say);
  return {
    message: {
      en: oneLine(own.message),
      zh: `${where}${ofCluster === undefined ? '' : `${ofCluster}：`}${messageZh ?? renderWhat(what, error.facts) ?? why.replace(/。$/, '')}`,
    },
    why: {
      en: oneLine(innermostReason(error) ?? ERROR_CODES[error.code].cause),
      // A system error is appended to the cause, before its final full stop.
      zh: system === undefined ? String(whyZh ?? why) : `${why.replace(/。$/, '')}：${system.zh}。`,
    },
    remedy: { en: withFullStop(oneLine(own.remedy)), zh: own.remedyZh ?? renderSentence(remedy, error.facts, say) },
  };
}

/** Returns undefined if the sentence needs facts that were not sent with the error. */
function renderWhat(what: Sentence, facts: EtcdOpsError['facts']): string | undefined {
  const sentence = renderSentence(what, facts);
  return Object.keys(facts).length === 0 && /undefined|NaN/.test(sentence) ? undefined : sentence;
}

/** The cause and the remedy that all failures of a code share. */
export function generalTexts(code: ErrorCode): Omit<FailureTexts, 'message'> {
  const [{ cause }, remedy, translated] = [ERROR_CODES[code], generalRemedy(code), FAILURES_ZH[code]];
  return { why: { en: cause, zh: translated.why }, remedy: { en: remedy, zh: renderSentence(translated.remedy, {}) } };
}

/** Returns the message in both languages, for one line of a report. Details that have no translation are appended in English. */
export function failureLine(error: EtcdOpsError): LocalizedText {
  const message = failureTexts(error).message.zh;
  if (error.facts['messageZh'] !== undefined) return { en: error.message, zh: message };
  const system = systemReason(error) ?? quotedSystemErrorText(error.message);
  return {
    en: error.message,
    zh: system === undefined ? `${message}（${error.message}）` : `${message}，${system.zh}`,
  };
}

/** Returns the Chinese message for the text of a problem. Unlike `failureLine`, it quotes no English sentence. */
export function failureLineZh(error: EtcdOpsError): string {
  const causes = `${error.message} ${systemReason(error)?.en ?? ''}`;
  return withDetailsOf(oneLine(causes), failureTexts(error).message.zh);
}

/** Returns the message of the error's innermost cause, leaving out causes that the error's own message already contains. */
function innermostReason(error: EtcdOpsError): string | undefined {
  const mainMessage = oneLine(error.message);
  const reasons: string[] = [];
  for (let cause = error.cause; cause !== undefined; cause = cause instanceof Error ? cause.cause : undefined) {
    reasons.push(oneLine(cause instanceof Error ? cause.message : describeError(cause)));
  }
  // The NATS client's message for a request without responders is only the number 503.
  return reasons.findLast(
    (reason) => !/^\d*$/.test(reason) && !mainMessage.includes(reason) && !OPENSSL_LINE.test(reason),
  );
}

/**
 * Matches a raw OpenSSL error, such as `40CDC992F17F0000:error:0A00045C:SSL routines:...`. Our own error message already explains that
 * error in plain words.
 */
const OPENSSL_LINE = /^[0-9A-F]+:error:/;

/** Describes the innermost cause that is a system error. */
function systemReason(error: Error): LocalizedText | undefined {
  let found: LocalizedText | undefined;
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    found = systemErrorText(cause) ?? found;
  }
  return found;
}

function withFullStop(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
