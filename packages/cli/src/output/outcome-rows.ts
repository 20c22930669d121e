import {
  LEVEL_TEXTS,
  OFF_TEXTS,
  OUTCOME_IDS,
  OUTCOME_TEXTS,
  type InvariantId,
  type Language,
  type Outcomes,
} from '@etcd-ops/texts';

/** Turns the statement of an outcome that is not good into a question. */
const WHETHER = { en: 'whether ', zh: '' };
const OFF = { en: 'off', zh: '未启用' };

/** Returns a table row for each outcome, and for each protection that is not configured. */
export function outcomeRows(
  { outcomes, unconfigured }: { outcomes: Outcomes; unconfigured: readonly InvariantId[] },
  language: Language,
): [level: string, description: string][] {
  return [
    ...OUTCOME_IDS.map((id): [string, string] => [
      LEVEL_TEXTS[outcomes[id]][language],
      (outcomes[id] === 'good' ? '' : WHETHER[language]) + OUTCOME_TEXTS[id][language],
    ]),
    ...unconfigured.map((id): [string, string] => [OFF[language], OFF_TEXTS[id]![language]]),
  ];
}
