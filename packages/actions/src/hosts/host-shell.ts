import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { Transform, type Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { cancelled, EtcdOpsError } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/texts';

/** A shell that runs programs on a host, locally or over SSH. */
export interface HostShell {
  /** What messages call the host. */
  readonly label: string;
  /** The words that make a command run as root; empty where it does anyway. */
  readonly sudo: readonly string[];
  /** `sudo -S` reads it from the standard input, so it is in no command line. */
  readonly sudoPassword?: string;
  /** Where the system's folders are found, if not at `/`. */
  readonly root?: string;
  /** The texts that a recovery is going to write to a blank host, by their paths. An inspection sees them as if they were there. */
  readonly plannedFiles?: ReadonlyMap<string, string>;
  spawn(words: readonly string[]): ChildProcessWithoutNullStreams;
}

export interface ScriptOptions {
  /** Variables of the script. Names and paths reach it only in this way, so they stay text. */
  values?: Readonly<Record<string, string | number | undefined>>;
  /** Each chunk is sent before the next one is asked for, so its buffer may be used again. */
  input?: AsyncIterable<Uint8Array>;
  /** Receives the standard output, which is then not returned. */
  output?: Writable;
  signal?: AbortSignal | undefined;
}

/**
 * A script travels as one line of the standard input. So it is in no command line, no login shell interprets it, and a connection that
 * breaks cannot run half of it. Earlier lines are skipped, because sudo leaves the password unread if it no longer needs one.
 */
const RUN_SCRIPT_LINE = [
  'sh',
  '-c',
  'while IFS= read -r line; do case $line in "set -eu"*) eval "$(printf %b "$line")"; exit ;; esac; done; exit 1',
];
/** Each script prints this first, on both outputs. Anything before it comes from the login, such as an `echo` in `.bashrc`. */
const OUTPUT_MARKER = ':etcd-ops-output:';
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const ERROR_CHARACTERS_MAX = 2_000;
/** The exit status of ssh for its own failures. */
const SSH_FAILED = 255;

/** Returns a shell that runs commands on this machine, with the rights of this process. */
export function localShell(): HostShell {
  return { label: 'localhost', sudo: [], spawn: ([program, ...words]) => spawn(program!, words) };
}

export function assignments(values: NonNullable<ScriptOptions['values']>): string {
  return Object.entries(values)
    .map(([name, value = '']) => `${name}=${value === '' ? '' : shellWord(String(value))}\n`)
    .join('');
}

export interface StartedScript {
  child: ChildProcessWithoutNullStreams;
  /** The standard output, without that of the login. */
  stdout: Readable;
  /** Resolves at the script's end, with its failure if it had one. */
  ended: Promise<EtcdOpsError | undefined>;
}

/** Starts a POSIX script that ends at its first failure, and leaves its standard input open. */
export function startScript(shell: HostShell, script: string, values: ScriptOptions['values'] = {}): StartedScript {
  const child = shell.spawn([...shell.sudo, ...RUN_SCRIPT_LINE]);
  const marker = `printf ${OUTPUT_MARKER}; printf ${OUTPUT_MARKER} >&2`;
  const password = shell.sudo.length > 0 && shell.sudoPassword !== undefined ? `${shell.sudoPassword}\n` : '';
  const text = `set -eu\n${marker}\nexport LC_ALL=C\n${assignments({ root: shell.root, ...values })}${script}`;
  // A script that ends before it has read everything is judged by its exit status.
  child.stdin
    .on('error', () => undefined)
    .write(`${password}${text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`);
  let errors = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (part: string) => (errors = (errors + part).slice(-ERROR_CHARACTERS_MAX)));
  const ended = new Promise<EtcdOpsError | undefined>((resolve) => {
    child.once('error', (cause) => {
      const program = child.spawnfile;
      resolve(
        new EtcdOpsError('BINARY_MISSING', { message: `${program} cannot be started`, facts: { program }, cause }),
      );
    });
    child.once('close', (status) => resolve(status === 0 ? undefined : failureOf(shell, status, errors)));
  });
  const stdout = skipLoginOutput();
  // The reader of `stdout` sees a failure.
  pipeline(child.stdout, stdout).catch(() => undefined);
  return { child, stdout, ended };
}

function skipLoginOutput(): Transform {
  let skipped: Buffer | undefined = Buffer.alloc(0);
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      if (skipped === undefined) return done(null, chunk);
      const seen: Buffer = Buffer.concat([skipped.subarray(-OUTPUT_MARKER.length), chunk]);
      const at = seen.indexOf(OUTPUT_MARKER);
      skipped = at < 0 ? seen : undefined;
      const rest = seen.subarray(at + OUTPUT_MARKER.length);
      done(null, at < 0 || rest.length === 0 ? undefined : rest);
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
  if (failure !== undefined) throw failure;
  if (sent.status === 'rejected') throw sent.reason;
  return received.value;
}

/** Waits for the first output of a script that goes on running. */
export async function firstOutput({ stdout, ended }: StartedScript): Promise<string> {
  const said = new Promise<string>((resolve) => stdout.once('data', (part) => resolve(String(part))));
  const first = await Promise.race([said, ended]);
  if (first instanceof Error) throw first;
  return first ?? '';
}

/** Closes the pipes, too, because a shared ssh connection keeps them open after its client has ended. */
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
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: 'A host answered with more than 16 MiB of text' });
    }
  }
  return text;
}

function failureOf({ label }: HostShell, status: number | null, errors: string): EtcdOpsError {
  const said = errors
    .split(OUTPUT_MARKER)
    .at(-1)!
    .trim()
    .split(/\r?\n/)
    .slice(-3)
    .join('; ')
    .replaceAll(/\p{Cc}/gu, ' ');
  const isCut = status === SSH_FAILED || status === null;
  const silent = isCut
    ? { en: 'the connection broke', zh: '连接中断' }
    : { en: `exit code ${status}`, zh: `退出码 ${status}` };
  return new EtcdOpsError(isCut ? 'HOST_UNREACHABLE' : 'HOST_FAILED', {
    message: { en: `${label}: ${said || silent.en}`, zh: `${label}：${said || silent.zh}` },
  });
}
