import type { LocalizedText } from './language.ts';

/** A mistake in the arguments or settings, and how to correct it. */
export interface UsageProblem {
  message: LocalizedText;
  remedy?: LocalizedText;
}

/**
 * A mistake in flags, variables or the configuration file; contains all mistakes together. It is not an EtcdOpsError, so that parsing and
 * help load nothing of the core; `reportFailure` prints it like one with the code USAGE.
 */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly problems: readonly UsageProblem[];

  constructor(problems: readonly UsageProblem[]) {
    super(problems.map(({ message }) => message.en).join('; '));
    this.problems = problems;
  }
}

/** Thrown by the parser of a value; describes a valid value. */
export class ValueError extends Error {
  override readonly name = 'ValueError';
  readonly said: LocalizedText;
  /** The value holds a password: messages must not repeat it. */
  readonly isSecret: boolean;

  constructor(said: LocalizedText, { isSecret = false }: { isSecret?: boolean } = {}) {
    super(said.en);
    this.said = said;
    this.isSecret = isSecret;
  }
}
