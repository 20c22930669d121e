import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { TempDir } from '@etcd-ops/test-kit';
import { expect } from 'vitest';

/** The hosts are this machine, and the test starts etcd itself. */
const IMITATIONS: Readonly<Record<string, string>> = {
  ssh: 'shift; exec sh -c "$*"',
  rsync: 'mkdir -p "${3#*:}" && cp -a "$2." "${3#*:}"',
  systemctl: 'exit 0',
};

/** Expects that `recover quorum` has asked for a step by hand, with the exit code that scripts know and without the look of an error. */
export function expectStep({ exitCode, stderr }: { exitCode: number | null; stderr: string }, step: RegExp): void {
  const told =
    /You need to do the next step manually\. .*\n {2}do: {2}(.*)\n {2}\(the recovery waits for this step; exit code 7\)\n$/;
  expect(told.exec(stderr)?.[1], stderr).toMatch(step);
  expect(exitCode).toBe(7);
}

/** True once `recover quorum` has printed all commands and waits for the members. */
export function isWaiting(stderr: string): boolean {
  return stderr.includes('waiting for all members to start');
}

/** Runs the commands that `recover quorum` has printed for the hosts. */
export function runPrintedCommands(stderr: string, scratch: TempDir): void {
  const [, commands] = /Run the script for each host:\n(.*?)\netcd-ops: /s.exec(stderr)!;
  const bin = scratch.file('imitations');
  mkdirSync(bin, { recursive: true });
  for (const [name, text] of Object.entries(IMITATIONS)) {
    writeFileSync(`${bin}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  }
  execFileSync('sh', ['-ec', commands!], { env: { PATH: `${bin}:${process.env['PATH']}` } });
}
