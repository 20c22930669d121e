import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECEIPT_NAME } from '@etcd-ops/core';

export const member = { name: 'm1', peerUrls: ['https://10.0.0.1:2380'] };

const SYSTEMCTL = `#!/bin/sh
cd "$(dirname "$0")/.."
if [ "$1" = show ]; then grep -s "^$3=" shown; else echo "$@" >>started; fi
`;

/** Runs the commands here: `ssh` and `rsync` are replaced by what they would do on the host. */
export function run(commands: string, bin: string, directory: string): void {
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'ssh'), '#!/bin/sh\nshift; exec sh -c "$*"\n', { mode: 0o755 });
  writeFileSync(join(bin, 'rsync'), '#!/bin/sh\nmkdir -p "${3#*:}" && cp -a "$2." "${3#*:}"\n', { mode: 0o755 });
  writeFileSync(join(bin, 'systemctl'), SYSTEMCTL, { mode: 0o755 });
  execFileSync('sh', ['-ec', commands], {
    stdio: 'pipe',
    cwd: directory,
    env: { PATH: `${bin}:${process.env['PATH']}` },
  });
}

export const TOKEN = 'recovered-1';
export const LOST = 'member.lost-recovered-1';

export function makeData(directory: string): void {
  mkdirSync(join(directory, 'member'), { recursive: true });
  writeFileSync(join(directory, 'member', RECEIPT_NAME), `{"id":"${TOKEN}"}`);
}
