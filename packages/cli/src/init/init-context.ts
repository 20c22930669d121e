import type { LocalizedText } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import type { InitOptions } from '../options/init-options.ts';
import type { Questions } from './questions.ts';
import type { SettingsDraft } from './settings-draft.ts';

/** The state that all steps of `etcd-ops init` share. */
export interface InitContext {
  given: InitOptions;
  /** All commands, because the configuration file may also have settings for commands other than `init`. */
  commands: readonly Command[];
  environment: Readonly<Record<string, string | undefined>>;
  /**
   * The environment variables in the service's snapshot.env. They are also merged into `environment`, where the shell's values override
   * them.
   */
  serviceVariables?: Readonly<Record<string, string>> | undefined;
  /** All environment variables that systemd gives the service before this run. It is empty if there is no service. */
  unitEnvironment?: Readonly<Record<string, string>>;
  draft: SettingsDraft;
  ask: Questions;
  /** Each warning describes something that will be missing from the setup, and how to fix it. */
  warnings: LocalizedText[];
  signal: AbortSignal;
}
