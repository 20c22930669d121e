import type { LocalizedText } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import type { InitOptions } from '../options/init-options.ts';
import type { Questions } from './questions.ts';
import type { SettingsDraft } from './settings-draft.ts';

/** The state that all steps of `etcd-ops init` share. */
export interface InitContext {
  given: InitOptions;
  /** All commands, because the configuration file may also have settings for others. */
  commands: readonly Command[];
  environment: Readonly<Record<string, string | undefined>>;
  /** The variables in the service's snapshot.env, which `environment` has beneath those of the shell. */
  serviceVariables?: Readonly<Record<string, string>> | undefined;
  /** All variables that systemd gives the service before this run. It is empty without a service. */
  unitEnvironment?: Readonly<Record<string, string>>;
  draft: SettingsDraft;
  ask: Questions;
  /** Each warning names something that the set-up will lack, and its remedy. */
  warnings: LocalizedText[];
  signal: AbortSignal;
}
