import { EtcdOpsError } from '../../base/errors.ts';
import { spawnChild } from '../../base/hang-up.ts';
import { ResponseTimer, stretched } from '../../base/response-timer.ts';
import { decodeCommentedLines, NotTextError } from '../../base/text-file.ts';
import { commandWords } from './command-words.ts';
import { invalidKeys } from './key-file.ts';

const OUTPUT_BYTES_MAX = 256 * 1024;
const TIMEOUT_MS = 60_000;
/** The timeout at a terminal is long, because the user may have to type a PIN or touch a hardware token. */
const AT_TERMINAL_TIMEOUT_MS = 600_000;
/** How long to wait for more output after the program has exited. A background agent that it started may keep the pipe open. */
const DRAIN_MS = 1000;
const STDERR_CHARACTERS_MAX = 300;
const IDENTITY = /AGE-SECRET-KEY-/i;

/** The text of a key file, with the name by which messages refer to that file. */
export interface KeyText {
  text: string;
  name: string;
}

/** Caches each command's output in memory for the life of the process, because a key management service charges for and logs each call. */
const cachedKeys = new Map<string, Promise<KeyText>>();

/**
 * Runs the program of `--identity-command` without a shell, and returns the private keys that it prints. A successful result is cached.
 * After a failure, the next call runs the program again. The program is configured only locally, never through NATS or the store.
 * @throws EtcdOpsError IDENTITY_COMMAND_FAILED if it fails or hangs; CONFIG_INVALID if it cannot be started, or prints no private key.
 */
export async function identitiesOfCommand(
  command: string,
  { timeoutMs }: { timeoutMs?: number } = {},
): Promise<KeyText> {
  const keys = cachedKeys.get(command) ?? fetchKeys(command, timeoutMs);
  cachedKeys.set(command, keys);
  try {
    return await keys;
  } catch (error) {
    // Another caller may already have started a new attempt, which must stay cached.
    if (cachedKeys.get(command) === keys) cachedKeys.delete(command);
    throw error;
  }
}

async function fetchKeys(command: string, timeoutMs: number | undefined): Promise<KeyText> {
  const [program, ...args] = commandWords(command);
  // The most likely mistake is to pass the key itself, which must not end up in an error message.
  if (IDENTITY.test(program)) {
    throw invalidKeys(
      {
        en: 'The value of --identity-command is a key, not a program',
        zh: '--identity-command 的值是密钥，而不是程序',
      },
      {
        en: 'Specify a program that prints the key, or use --identity-file.',
        zh: '请指定一个输出密钥的程序，或使用 --identity-file。',
      },
    );
  }
  const output = await runProgram(program, args, timeoutMs);
  const name = `The output of ${program}`;
  const text = extractKeyText(decodeOrEmpty(output));
  if (text !== undefined) return { text, name };
  throw invalidKeys(
    {
      en: `${name} (--identity-command) ${output.length === 0 ? 'is empty' : 'contains no age identity'}`,
      zh: `--identity-command 的输出${output.length === 0 ? '是空的' : '中没有 age 密钥'}`,
    },
    {
      en: 'The program must print AGE-SECRET-KEY-1... as UTF-8 text, in Base64, or as a value in JSON.',
      zh: '它必须输出 AGE-SECRET-KEY-1...：UTF-8 文本、Base64 编码，或作为 JSON 中的值。',
    },
  );
}

function decodeOrEmpty(bytes: Uint8Array): string {
  try {
    return decodeCommentedLines(bytes);
  } catch (error) {
    if (error instanceof NotTextError) return '';
    throw error;
  }
}

/**
 * Extracts the private key from a program's output. The clients of key management services print JSON, Base64, or Base64 inside JSON. This
 * function decodes these forms, because the program runs without a shell, so the user cannot pipe its output through a decoder.
 */
function extractKeyText(text: string): string | undefined {
  const found = jsonStrings(text).flatMap((value) => {
    const mayBeBase64 = /^[\w+/=\s-]+$/.test(value) && !IDENTITY.test(value);
    const plain = mayBeBase64 ? decodeOrEmpty(Buffer.from(value, 'base64')) : value;
    return IDENTITY.test(plain) ? [plain] : [];
  });
  return found.length === 0 ? undefined : found.join('\n');
}

/** Returns all strings in a JSON document. Text that is not JSON is returned as a single string. */
function jsonStrings(text: string): string[] {
  const strings: string[] = [];
  try {
    // The reviver is used only to visit every value.
    JSON.parse(text, (_, value: unknown) => void (typeof value === 'string' && strings.push(value)));
    return strings;
  } catch {
    return [text];
  }
}

/** Runs the program, and returns its standard output. The program is killed when the result is settled. */
function runProgram(program: string, args: readonly string[], givenTimeoutMs: number | undefined): Promise<Buffer> {
  const isAtTerminal = process.stdin.isTTY && process.stderr.isTTY;
  const timeoutMs = givenTimeoutMs ?? (isAtTerminal ? AT_TERMINAL_TIMEOUT_MS : TIMEOUT_MS);
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  // At a terminal, the program's standard error is shown, so that the user sees its prompts. Otherwise it is captured, and kept out of our
  // log.
  const child = spawnChild(program, args, {
    stdio: isAtTerminal ? ['inherit', 'pipe', 'inherit'] : ['ignore', 'pipe', 'pipe'],
  });
  let [output, errorOutput] = [Buffer.alloc(0), ''];
  let timer: Disposable = new ResponseTimer(
    () => reject(commandFailed(program, `did not finish within ${stretched(timeoutMs) / 1000} s`, errorOutput)),
    timeoutMs,
  );
  const finish = (): void => {
    const { exitCode, signalCode } = child;
    const how = exitCode === null ? `was killed by ${signalCode}` : `exited with code ${exitCode}`;
    if (exitCode === 0) resolve(output);
    else reject(commandFailed(program, how, errorOutput));
  };
  child.stdout!.on('data', (chunk: Buffer) => {
    output = Buffer.concat([output, chunk]);
    if (output.length <= OUTPUT_BYTES_MAX) return;
    reject(
      invalidKeys({
        en: `${program} (--identity-command) printed more than ${OUTPUT_BYTES_MAX} bytes, which is too much for a key`,
        zh: `${program}（--identity-command）输出超过 ${OUTPUT_BYTES_MAX} 字节，不可能是密钥`,
      }),
    );
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    if (errorOutput.length < OUTPUT_BYTES_MAX) errorOutput += text;
  });
  // Node's own error is dropped, because it lists the arguments, which may contain a token.
  child.once('error', ({ code }: NodeJS.ErrnoException) => reject(notStarted(program, code)));
  // `close` follows `exit` once the pipes are closed. If they stay open, the output so far is used after `DRAIN_MS`.
  child.once('close', finish);
  child.once('exit', () => {
    timer[Symbol.dispose]();
    timer = setTimeout(() => setImmediate(finish), DRAIN_MS).unref();
  });
  return promise.finally(() => {
    timer[Symbol.dispose]();
    child.kill('SIGKILL');
    child.stdout!.destroy();
    child.stderr?.destroy();
  });
}

function notStarted(program: string, code: string | undefined): EtcdOpsError {
  return invalidKeys(
    {
      en: `The program ${program} of --identity-command ${code === 'ENOENT' ? 'was not found' : `cannot be started (${code})`}`,
      zh: `--identity-command 的程序 ${program} ${code === 'ENOENT' ? '不存在' : `无法启动（${code}）`}`,
    },
    {
      en: 'Install the program and make it executable, or specify its full path.',
      zh: '请安装它并赋予执行权限，或给出完整路径。',
    },
  );
}

/**
 * Builds the error for a failed program. Long runs of letters and digits are removed from its output, which may contain the key or a token
 * as debug output.
 */
function commandFailed(program: string, how: string, errorOutput: string): EtcdOpsError {
  const stderrText = errorOutput
    .replaceAll(/AGE-SECRET-KEY-\S*|[\w+/=]{40,}/gi, '***')
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(-STDERR_CHARACTERS_MAX);
  return new EtcdOpsError('IDENTITY_COMMAND_FAILED', {
    message: `${program} (--identity-command) ${how}${stderrText === '' ? '' : `: ${stderrText}`}`,
    facts: { program },
  });
}
