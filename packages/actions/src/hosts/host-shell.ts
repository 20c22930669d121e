import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { Transform, type Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { cancelled, EtcdOpsError, ignoresHangUp } from '@etcd-ops/core';
import { endWithThisProcess } from '@etcd-ops/local-servers';
import { shellWord } from '@etcd-ops/texts';

/** A shell that runs programs on a host, locally or over SSH. */
export interface HostShell {
  /** The name of the host in messages. */
  readonly label: string;
  /** The command prefix that runs a command as root. Empty if the shell already runs as root. */
  readonly sudo: readonly string[];
  /** The sudo password. `sudo -S` reads it from the standard input, so it never appears in a command line. */
  readonly sudoPassword?: string;
  /** The directory that contains the system directories, if that is not `/`. */
  readonly root?: string;
  /** The contents, by path, of the files that a recovery will write to a blank host. An inspection treats them as if they existed. */
  readonly plannedFiles?: ReadonlyMap<string, string>;
  spawn(words: readonly string[]): ChildProcessWithoutNullStreams;
}

export interface ScriptOptions {
  /** Shell variables for the script. Names and paths are passed only in this way, so that the shell never interprets them as code. */
  values?: Readonly<Record<string, string | number | undefined>>;
  /** The script's standard input. Each chunk is sent before the next chunk is requested, so its buffer may be reused. */
  input?: AsyncIterable<Uint8Array>;
  /** Receives the standard output, which is then not returned. */
  output?: Writable;
  signal?: AbortSignal | undefined;
}

/**
 * This command reads a script as one line of its standard input, and runs it. This keeps the script out of command lines and away from the
 * login shell. It also prevents half of a script from running if the connection breaks. The sudo password is sent on a line before the
 * script, and sudo does not read that line if it needs no password. The command therefore skips all lines before the script.
 */
const RUN_SCRIPT_LINE = [
  'sh',
  '-c',
  'while IFS= read -r line; do case $line in "set -eu"*) eval "$(printf %b "$line")"; exit ;; esac; done; exit 1',
];
/** Each script first prints this marker on stdout and stderr. Any earlier output comes from the login, such as an `echo` in `.bashrc`. */
const OUTPUT_MARKER = ':etcd-ops-output:';
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const ERROR_CHARACTERS_MAX = 2_000;
/** The exit status of ssh for its own failures. */
const SSH_FAILED = 255;

/** Returns a shell that runs commands on this machine, with the permissions of this process. */
export function localShell(): HostShell {
  return { label: 'localhost', sudo: [], spawn: ([program, ...words]) => spawnUnattended(program!, words) };
}

/** Starts a program that never prompts. It survives a closed terminal if this process does, even if it handles SIGHUP itself. */
export function spawnUnattended(program: string, words: readonly string[]): ChildProcessWithoutNullStreams {
  return endWithThisProcess(spawn(program, words, { detached: ignoresHangUp() }));
}

/** Returns shell code that sets these variables, with the values quoted. */
export function assignments(values: NonNullable<ScriptOptions['values']>): string {
  return Object.entries(values)
    .map(([name, value = '']) => `${name}=${value === '' ? '' : shellWord(String(value))}\n`)
    .join('');
}

export interface StartedScript {
  child: ChildProcessWithoutNullStreams;
  /** The script's standard output, without anything that the login printed. */
  stdout: Readable;
  /** Resolves when the script exits: to its error if it failed, and otherwise to undefined. */
  ended: Promise<EtcdOpsError | undefined>;
}

/** Starts a POSIX shell script that exits at its first failure. The script's standard input is left open. */
export function startScript(shell: HostShell, script: string, values: ScriptOptions['values'] = {}): StartedScript {
  const child = shell.spawn([...shell.sudo, ...RUN_SCRIPT_LINE]);
  const marker = `printf ${OUTPUT_MARKER}; printf ${OUTPUT_MARKER} >&2`;
  const password = shell.sudo.length > 0 && shell.sudoPassword !== undefined ? `${shell.sudoPassword}\n` : '';
  const text = `set -eu\n${marker}\nexport LC_ALL=C\n${assignments({ root: shell.root, ...values })}${script}`;
  // The script is escaped into one line, which `printf %b` turns back. Write errors are ignored: if a script exits before it has read all
  // input, its exit status decides whether it failed.
  child.stdin
    .on('error', () => undefined)
    .write(`${password}${text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`);
  let stderrTail = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (part: string) => (stderrTail = (stderrTail + part).slice(-ERROR_CHARACTERS_MAX)));
  const ended = new Promise<EtcdOpsError | undefined>((resolve) => {
    child.once('error', (cause) => {
      const program = child.spawnfile;
      resolve(
        new EtcdOpsError('BINARY_MISSING', { message: `${program} cannot be started`, facts: { program }, cause }),
      );
    });
    child.once('close', (status) => resolve(status === 0 ? undefined : failureOf(shell, status, stderrTail)));
  });
  const stdout = skipLoginOutput();
  // The error is ignored here, because the code that reads `stdout` receives it.
  pipeline(child.stdout, stdout).catch(() => undefined);
  return { child, stdout, ended };
}

/** Returns a stream that drops everything up to and including `OUTPUT_MARKER`. */
function skipLoginOutput(): Transform {
  // The output so far, or undefined once the marker has been found.
  let skipped: Buffer | undefined = Buffer.alloc(0);
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      if (skipped === undefined) return done(null, chunk);
      // The marker may be split across two chunks.
      const seen: Buffer = Buffer.concat([skipped.subarray(-OUTPUT_MARKER.length), chunk]);
      const markerAt = seen.indexOf(OUTPUT_MARKER);
      skipped = markerAt < 0 ? seen : undefined;
      const rest = seen.subarray(markerAt + OUTPUT_MARKER.length);
      done(null, markerAt < 0 || rest.length === 0 ? undefined : rest);
    },
  });
}

/**
 * Runs a script on a host, and returns its output.
 * @throws EtcdOpsError HOST_UNREACHABLE, HOST_FAILED, BINARY_MISSING, CANCELLED.
 */
export async function runScript(shell: HostShell, script: string, options: ScriptOptions = {}): Promise<string> {
  const { values, input = [], output, signal } = options;
  if (signal?.aborted) throw cancelled();
  const started = startScript(shell, script, values);
  const { child, stdout } = started;
  const stop = (): void => endScript(started);
  signal?.addEventListener('abort', stop);
  const [sent, received] = await Promise.allSettled([
    send(input, child.stdin),
    output === undefined ? textOf(stdout) : pipeline(stdout, output).then(() => ''),
  ]);
  const failure = await started.ended;
  signal?.removeEventListener('abort', stop);
  if (signal?.aborted) throw cancelled();
  if (received.status === 'rejected') throw received.reason;
  // A failed script also breaks the sending of its input, so the script's error is thrown first.
  if (failure !== undefined) throw failure;
  if (sent.status === 'rejected') throw sent.reason;
  return received.value;
}

/** Waits for the first output of a script that keeps running. */
export async function firstOutput({ stdout, ended }: StartedScript): Promise<string> {
  const firstChunk = new Promise<string>((resolve) => stdout.once('data', (part) => resolve(String(part))));
  const first = await Promise.race([firstChunk, ended]);
  if (first instanceof Error) throw first;
  return first ?? '';
}

/** Ends a script, and closes its pipes. With a shared ssh connection, they would stay open after the ssh client has exited. */
export function endScript({ child }: StartedScript): void {
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
  child.kill();
}

async function send(chunks: AsyncIterable<Uint8Array> | readonly Uint8Array[], stream: Writable): Promise<void> {
  try {
    for await (const chunk of chunks) {
      await new Promise<void>((resolve, reject) => stream.write(chunk, (error) => (error ? reject(error) : resolve())));
    }
  } finally {
    stream.end();
  }
}

async function textOf(stream: Readable): Promise<string> {
  let text = '';
  for await (const part of stream.setEncoding('utf8')) {
    text += part as string;
    if (text.length > OUTPUT_BYTES_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: 'A script on a host printed more than 16 MiB of output' });
    }
  }
  return text;
}

function failureOf({ label }: HostShell, status: number | null, stderrTail: string): EtcdOpsError {
  // Keep the last three lines that the script itself printed, on one line.
  const lastErrors = stderrTail
    .split(OUTPUT_MARKER)
    .at(-1)!
    .trim()
    .split(/\r?\n/)
    .slice(-3)
    .join('; ')
    .replaceAll(/\p{Cc}/gu, ' ');
  // The status is null if a signal ended the process.
  const isConnectionLost = status === SSH_FAILED || status === null;
  const fallback = isConnectionLost
    ? { en: 'the connection was lost', zh: '连接中断' }
    : { en: `exit code ${status}`, zh: `退出码 ${status}` };
  return new EtcdOpsError(isConnectionLost ? 'HOST_UNREACHABLE' : 'HOST_FAILED', {
    message: { en: `${label}: ${lastErrors || fallback.en}`, zh: `${label}：${lastErrors || fallback.zh}` },
  });
}
