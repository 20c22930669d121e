import { withoutSecrets } from './options/hide-secrets.ts';
import { surviveClosedTerminal } from './output/closed-terminal.ts';
import { runProgram, type ProgramContext } from './program.ts';

/** Runs one `etcd-ops` process from start to exit code. */
export async function start(host: NodeJS.Process, environment: ProgramContext['environment']): Promise<void> {
  // Hide the deprecation warnings of libraries, because users cannot act on them. Developers and tests can turn them on with Node's flags.
  const hasFlag = host.throwDeprecation || host.traceDeprecation || 'noDeprecation' in host;
  if (!hasFlag) Object.assign(host, { noDeprecation: true });
  surviveClosedTerminal(host);
  host.exitCode = await runProgram(host.argv.slice(2), {
    environment,
    stdout: host.stdout,
    stderr: host.stderr,
    hideArguments: (command, args) => {
      const shown = withoutSecrets(args, command);
      if (shown !== undefined) host.title = ['etcd-ops', command.name, ...shown].join(' ');
    },
  });
}
