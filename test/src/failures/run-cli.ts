import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { quietVariablesFor, programMain, toolsDirectory } from '@etcd-ops/test-kit';
import { expect } from 'vitest';

const RUN_TIMEOUT_MS = 60_000;

export interface CliResult {
  exitCode: number | null;
  stdout: string;
  stderr: string;
}

export interface CliOptions {
  /** Variables in addition to PATH and HOME; the command inherits no others from this process. */
  env?: Record<string, string>;
  /** Runs as this user; only possible as root. */
  uid?: number;
  cwd?: string;
  /** A program that finally executes the command: `unshare ...`. */
  through?: readonly string[];
  /** Closes both outputs at once, as when a terminal disappears. */
  closeOutputs?: boolean;
  onStarted?: (pid: number) => void;
  /** Get everything written so far, each time something is added. */
  onStdout?: (text: string) => void;
  onStderr?: (text: string) => void;
  /** For a command that waits; default one minute. */
  timeoutMs?: number;
}

/** Runs the command without its shell wrapper, so that the test controls environment and user. The process never outlives the call. */
export async function runCli(args: readonly string[], options: CliOptions = {}): Promise<CliResult> {
  const tools = toolsDirectory();
  const [program, ...before] = [...(options.through ?? []), process.execPath, programMain()];
  const child = spawn(program, [...before, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    cwd: options.cwd,
    uid: options.uid,
    timeout: options.timeoutMs ?? RUN_TIMEOUT_MS,
    killSignal: 'SIGKILL',
    env: {
      PATH: process.env['PATH'] ?? '',
      HOME: '/nonexistent',
      XDG_STATE_HOME: '/dev/null',
      ETCD_OPS_TOOLS_DIR: tools,
      NODE_COMPILE_CACHE: join(tools, 'compile-cache'),
      ...quietVariablesFor(args),
      ...options.env,
    },
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    options.onStdout?.(stdout);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
    options.onStderr?.(stderr);
  });
  if (options.closeOutputs === true) {
    child.stdout.destroy();
    child.stderr.destroy();
  }
  if (child.pid !== undefined) options.onStarted?.(child.pid);
  const [exitCode] = (await once(child, 'close')) as [number | null];
  return { exitCode, stdout, stderr };
}

export interface ExpectedFailure {
  code: string;
  exitCode: number;
  /** Matches the message: what happened to which object. */
  says?: RegExp;
  /** Matches the remedy. */
  remedy?: RegExp;
}

/** Expects one sentence each for what failed, why, and what to do, and the code; standard output contains only data. */
export function expectFailure({ exitCode, stderr }: CliResult, expected: ExpectedFailure): void {
  const told =
    /(?:^|\n)etcd-ops: (?<what>[^\n]+)\n {2}why: (?<why>[^\n]+)\n {2}do: {2}(?<remedy>[^\n]+)\n {2}\((?<code>\w+), exit code (?<exit>\d+)\)\n$/.exec(
      stderr,
    )?.groups;
  expect(told, stderr).toBeDefined();
  expect({ code: told?.['code'], exitCode }, stderr).toEqual({ code: expected.code, exitCode: expected.exitCode });
  expect(told?.['exit']).toBe(String(expected.exitCode));
  expect(told?.['remedy']).toMatch(/^[A-Z`].*\.$/);
  if (expected.says !== undefined) expect(told?.['what']).toMatch(expected.says);
  if (expected.remedy !== undefined) expect(told?.['remedy']).toMatch(expected.remedy);
  // Users must not see a stack trace or a raw error object.
  expect(stderr).not.toMatch(/\n\s+at .*:\d+:\d+|\[object |undefined/);
}

export const CHINESE: Record<string, string> = { LANG: 'zh_CN.UTF-8' };

/** Expects the same failure in Chinese: three sentences without English, the original message, the same code. */
export function expectChineseFailure({ exitCode, stderr }: CliResult, expected: ExpectedFailure): void {
  const told =
    /(?:^|\n)etcd-ops: (?<what>[^\n]+)\n {2}原因：(?<why>[^\n]+)\n {2}处理：(?<remedy>[^\n]+)\n(?: {2}详情：(?<detail>[^\n]+)\n)? {2}\((?<code>\w+)，退出码 (?<exit>\d+)\)\n$/u.exec(
      stderr,
    )?.groups;
  expect(told, stderr).toBeDefined();
  expect({ code: told?.['code'], exitCode }, stderr).toEqual({ code: expected.code, exitCode: expected.exitCode });
  for (const sentence of [told?.['what'], told?.['why'], told?.['remedy']]) {
    expect(sentence).toMatch(/\p{Script=Han}/u);
    // Names and commands stay untranslated; three English words in a row are a sentence.
    expect(sentence?.replaceAll(/`[^`]*`/g, '')).not.toMatch(/\b[a-z]+ [a-z]+ [a-z]+\b/);
  }
  if (expected.says !== undefined && told?.['detail'] !== undefined) expect(told['detail']).toMatch(expected.says);
  expect(stderr).not.toMatch(/undefined|\[object /);
}
