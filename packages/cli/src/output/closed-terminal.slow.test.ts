import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  isRunning,
  missingTerminal,
  openTerminal,
  skipFor,
  tempDir,
  toolsDirectory,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';

/** As in OpenSSH, the master prompts in the terminal, and its clients need the master and handle SIGHUP even under nohup. */
const MOCK_SSH = `#!/bin/sh
for command; do :; done
case "$*" in
  -G*) exit ;;
  *ControlMaster=yes*)
    printf 'password: ' >/dev/tty && read -r typed </dev/tty && [ "$typed" = secret ] || exit 255
    printf '%s\\n' $PPID $$ >>pids; echo $$ >master ;;
  *) grep -qs '^State:.[^ZX]' /proc/$(cat master)/status || exit 255; reset='$SIG{HUP} = "DEFAULT";' ;;
esac
exec perl -e "$reset exec @ARGV" sh -c "exec $command"
`;
const COMMAND = `"$NODE" "$MAIN"`;
const WITH_NOHUP = `nohup ${COMMAND} >log 2>&1`;

/** Types a command line, answers the prompt of ssh, and waits until both steps run. */
async function startSteps(line: string) {
  const stack = new AsyncDisposableStack();
  const scratch = stack.use(tempDir());
  writeFileSync(scratch.file('ssh'), MOCK_SSH, { mode: 0o755 });
  writeFileSync(scratch.file('id'), '#!/bin/sh\necho 0\n', { mode: 0o755 });
  writeFileSync(scratch.file('pids'), '');
  const MAIN = join(import.meta.dirname, 'testing', 'steps-child.ts');
  const NODE_COMPILE_CACHE = join(toolsDirectory(), 'compile-cache', 'tests');
  const env = { PATH: `${scratch.path}:/usr/bin:/bin`, NODE: process.execPath, MAIN, NODE_COMPILE_CACHE };
  const terminal = stack.use(await openTerminal(scratch.path, env));
  terminal.type(`${line}\n`);
  await terminal.shows(/password: /);
  terminal.type('secret\n');
  // These are the command, the master, and two processes for each step.
  const pids = await eventually(() => {
    const found = readFileSync(scratch.file('pids'), 'utf8').match(/\d+/g) ?? [];
    return found.length === 6 && found.map(Number);
  });
  stack.defer(() => pids.filter(isRunning).forEach((pid) => process.kill(pid, 'SIGKILL')));
  return {
    terminal,
    pid: pids[0]!,
    release: () => writeFileSync(scratch.file('go'), ''),
    /** Waits until no process is left, and returns whether the command ran to its end. */
    async hasFinished() {
      await eventually(() => !pids.some(isRunning));
      return existsSync(scratch.file('finished'));
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

describe('after ssh has prompted in a terminal', skipFor(missingTerminal()), () => {
  test('the steps of a command under nohup survive the terminal', async () => {
    await using steps = await startSteps(WITH_NOHUP);
    await steps.terminal.close();
    steps.release();
    expect(await steps.hasFinished()).toBe(true);
  });

  test('a closed terminal ends a command without nohup, and all its children', async () => {
    await using steps = await startSteps(COMMAND);
    await steps.terminal.close();
    expect(await steps.hasFinished()).toBe(false);
  });

  test('Ctrl-C ends a command under nohup, and all its children', async () => {
    await using steps = await startSteps(WITH_NOHUP);
    steps.terminal.type('\u0003');
    expect(await steps.hasFinished()).toBe(false);
  });

  test('a command under nohup that is killed leaves no child behind', async () => {
    await using steps = await startSteps(WITH_NOHUP);
    process.kill(steps.pid, 'SIGKILL');
    expect(await steps.hasFinished()).toBe(false);
  });
});
