import type { LocalizedText } from './language.ts';

/** A mistake in the arguments or settings, and how to correct it. */
export interface UsageProblem {
  message: LocalizedText;
  remedy?: LocalizedText;
}

/**
 * The error for mistakes in flags, environment variables or the configuration file. It contains all mistakes at once. It is not an
 * EtcdOpsError, so that parsing and help do not load the core package. `reportFailure` prints it like an error with the code USAGE.
 */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly problems: readonly UsageProblem[];

  constructor(problems: readonly UsageProblem[]) {
    super(problems.map(({ message }) => message.en).join('; '));
    this.problems = problems;
  }
}

/** The error that a value parser throws. Its message describes a valid value. */
export class ValueError extends Error {
  override readonly name = 'ValueError';
  readonly said: LocalizedText;
  /** Whether the value contains a password, which messages must not repeat. */
  readonly isSecret: boolean;

  constructor(said: LocalizedText, { isSecret = false }: { isSecret?: boolean } = {}) {
    super(said.en);
    this.said = said;
    this.isSecret = isSecret;
  }
}
