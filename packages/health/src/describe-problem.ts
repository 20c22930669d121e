import { renderOn, shellSurface } from '@etcd-ops/core';
import { HEALTH_LEVELS, INVARIANT_IDS, OUTCOME_IDS, shellLine, TRUTHS, type Language } from '@etcd-ops/texts';
import { z } from 'zod';
import { adviceWithLead, SEVERITIES } from './problems/problem-kind.ts';
import { kindOf, PROBLEM_IDS, type HealthProblem, type JudgedProblem } from './problems/problem.ts';

export const describedProblemSchema = z.object({
  id: z.string().describe(PROBLEM_IDS.join(', ')),
  severity: z
    .enum(SEVERITIES)
    .describe('critical while the problem explains a critical outcome, and otherwise warning'),
  since: z.string().exactOptional().describe('when the problem began or was first seen; absent: unknown'),
  message: z.string().describe('what is wrong, in one sentence'),
  advice: z.string().describe('what to do; the text introduces the command'),
  command: z.array(z.string()).describe('the suggested command line, as a list of arguments'),
  manual: z.string().describe('the section of the manual'),
});
export type DescribedProblem = z.infer<typeof describedProblemSchema>;

export const verdictSchema = z
  .enum(HEALTH_LEVELS)
  .describe('good, unknown, warning or critical: the worst outcome, and at least warning if there is a problem');

export const outcomesSchema = z
  .record(z.string(), z.enum(HEALTH_LEVELS))
  .describe(`good, unknown, warning or critical for each of ${OUTCOME_IDS.join(', ')}`);

export const invariantsSchema = z
  .record(z.string(), z.enum(TRUTHS))
  .describe(`yes, no or unknown for each of ${INVARIANT_IDS.join(', ')}`);

export interface DescribeOptions {
  language: Language;
  /** The name of the cluster. It is absent for a problem of a whole fleet. */
  cluster?: string | undefined;
  /** Returns the connection flags to append to a suggested command, given its arguments. */
  flags?: ((command: readonly string[]) => readonly string[]) | undefined;
  /** True if the backups are encrypted and no key was given, so the user must add the key to a suggested command. */
  lacksKey?: boolean | undefined;
  /** The text is for the report of `check`, so advice to run `check` is left out. */
  omitsCheck?: boolean | undefined;
}

/** The suggested commands that decrypt backups. */
const NEEDS_KEY = /^(?:deleted|recover (?:cluster|quorum)|restore|rollback|undelete|usage|verify)\b/;
const ADD_KEY: Readonly<Record<Language, string>> = {
  en: 'The backups are encrypted, so add --identity-file with your private key. ',
  zh: '备份已加密，请加上 --identity-file 并给出私钥。',
};
const PAGE_FOLDERS: Readonly<Record<Language, string>> = { en: 'docs/operations', zh: 'docs/zh/operations' };

/** The suggested commands that send NATS requests to a fleet. Only these commands accept the flags that log in to the NATS account OPS. */
const SENDS_REQUESTS = new Set([
  'check',
  'deleted',
  'fleet',
  'members',
  'recover',
  'rollback',
  'status',
  'undelete',
  'usage',
]);

/** Returns a function that filters the connection flags of a daemon or fleet. It keeps the flags that a suggested command accepts. */
export function fleetReach(flags: readonly string[]): (command: readonly string[]) => string[] {
  // Matches both a `--nats-ops-*` flag and the value that follows it.
  const isOpsFlag = (index: number): boolean =>
    [flags[index - 1], flags[index]].some((word) => word?.startsWith('--nats-ops-'));
  return ([name = '']) =>
    // `init` and `service` accept no connection flags.
    name === 'init' || name === 'service'
      ? []
      : flags.filter((_, index) => SENDS_REQUESTS.has(name) || !isOpsFlag(index));
}

/** Returns the message, advice and command for a problem. All commands, console pages, conditions and notifications show these texts. */
export function describeProblem(problem: HealthProblem | JudgedProblem, options: DescribeOptions): DescribedProblem {
  const { id, since, facts } = problem;
  // Only an outcome makes a problem critical.
  const severity = 'severity' in problem ? problem.severity : 'warning';
  const { language, cluster } = options;
  const { page, describe } = kindOf(id);
  const texts = describe(facts);
  const { message, command } = texts;
  const omitsCommand = options.omitsCheck === true && command[0] === 'check';
  const advice = omitsCommand ? texts.advice : adviceWithLead(texts);
  const nameFlags = cluster === undefined ? [] : ['--cluster-name', cluster];
  const flagsFor = (words: readonly string[]): string[] =>
    // `inspect` reads only the path that it is given, and accepts no connection flags.
    words[0] === 'inspect'
      ? []
      : [...(words.includes('--cluster-name') ? [] : nameFlags), ...(options.flags?.(words) ?? [])];
  // The advice for `nothing-proven` is itself about the missing key.
  const needsKey = options.lacksKey === true && id !== 'nothing-proven' && NEEDS_KEY.test(command.join(' '));
  return {
    id,
    severity,
    ...(since === undefined ? {} : { since }),
    message: message[language],
    advice: `${needsKey ? ADD_KEY[language] : ''}${renderOn(advice, shellSurface(flagsFor))[language]}`,
    command: omitsCommand ? [] : ['etcd-ops', ...command, ...flagsFor(command)],
    manual: `${PAGE_FOLDERS[language]}/${texts.page ?? page}`,
  };
}

const SENTENCE_GAPS: Readonly<Record<Language, string>> = { en: ' ', zh: '' };

/** Returns a problem's message, advice and command on one line, for outputs without a layout. */
export function problemInOneLine(problem: HealthProblem, options: DescribeOptions): string {
  const { message, advice, command } = describeProblem(problem, options);
  return [message, advice, shellLine(command)].join(SENTENCE_GAPS[options.language]);
}
