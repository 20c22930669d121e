import type { IdleFlags } from './command-uses.ts';
import { isOn } from './common-uses.ts';
import { type Command, flagName } from './define-command.ts';

/**
 * Returns the flags that have no effect in this invocation. Each of them either applies only to another action of the command, or requires
 * a flag that was not given.
 */
export function flagsOutOfScope(
  { name, argument, flagScopes = [] }: Command,
  options: Readonly<Record<string, unknown>>,
  words: readonly string[],
): IdleFlags[] {
  const action = words[0] ?? argument?.defaultChoice ?? '';
  return flagScopes.flatMap((scope) => {
    if ('actions' in scope) {
      const because = {
        en: `only for use with ${name} ${scope.actions.join(', ')}`,
        zh: `仅适用于 ${name} ${scope.actions.join('、')}`,
      };
      return scope.actions.includes(action) ? [] : { ...scope, because };
    }
    const flags = scope.needs.map((key) => `--${flagName(key)}`);
    const because = { en: `only for use with ${flags.join(' or ')}`, zh: `需要同时指定 ${flags.join(' 或 ')}` };
    return isOn(options, ...scope.needs) ? [] : { ...scope, because };
  });
}
