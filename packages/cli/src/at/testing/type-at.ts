import { typeCommand } from '../../command-line/testing/type-command.ts';
import { atCommand } from '../at-command.ts';
import type { RunnableCommand } from '../../options/define-command.ts';
import type { AtOptions } from '../at-options.ts';

interface AtCall {
  options: AtOptions;
  argument: string | undefined;
}

/** Returns what `etcd-ops at` is run with when a user types these arguments. */
export async function typeAt(...line: string[]): Promise<AtCall> {
  const call = Promise.withResolvers<AtCall>();
  const listener: RunnableCommand = {
    ...atCommand,
    run: async (options, argument) => call.resolve({ options: options as unknown as AtOptions, argument }),
  };
  await typeCommand(listener, ...line, '--progress', 'json');
  return await call.promise;
}
