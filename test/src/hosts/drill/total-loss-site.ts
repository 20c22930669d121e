import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream';
import { findNatsServer } from '@etcd-ops/bus';
import { programMain } from '@etcd-ops/test-kit';
import { UserShell, startS3Bucket } from '../../fixture/index.ts';
import { NODE_ADDRESS, OWN_FOLDER, ROOT } from '../../real-node/node-host.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';

export type Survivors = Awaited<ReturnType<typeof startSurvivors>>;

/** Hosts read the program from here, because the service's sandbox may hide the checkout. */
export const PROGRAM_FOLDER = `${OWN_FOLDER}/program`;
export const COMMAND_MS_MAX = 1_200_000;
const S3_PORT = 9000;

/** Starts what outlives the hosts: a bucket, the program, and the safe with the recovery key. */
export async function startSurvivors(isVerbose: boolean) {
  const s3 = await startS3Bucket();
  const network = { reachesStore: true };
  const bridge = createServer((socket) => {
    if (!network.reachesStore) return void socket.resetAndDestroy();
    pipeline(socket, connect(Number(new URL(s3.spec.endpoint).port), '127.0.0.1'), socket, () => undefined);
  });
  await once(bridge.listen(S3_PORT, NODE_ADDRESS).unref(), 'listening');
  await copyProgram();
  const flags = ['--bucket', 's3://backups', '--store-endpoint', `http://${NODE_ADDRESS}:${S3_PORT}`];
  const variables = Object.entries(s3.variables)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
  const keyFile = `${OWN_FOLDER}/recovery-key.txt`;
  const show = (line: string, output: string): string => {
    console.log(`  ${line}${isVerbose ? `\n${output}` : ''}`);
    return output;
  };
  let recoveryKey = '';
  const keepKey = (text: string): void => writeFileSync(keyFile, (recoveryKey = text));
  /** Runs a command as root. The recovery key is in /run/key.txt only meanwhile. */
  const onHost = async (host: SshHost, line: string): Promise<string> =>
    show(
      `${host.name}: ${line}`,
      await host.run(`printf %s '${recoveryKey}' >/run/key.txt; ${variables} ${line} 2>&1; rm /run/key.txt`),
    );

  return {
    flags,
    keyFile,
    keepKey,
    network,
    onHost,
    /** Installs the program and its units as the package does, and runs `init`, whose first run makes the recovery key. */
    async setUp(host: SshHost, init = `etcd-ops init ${flags.join(' ')}`): Promise<string> {
      await host.run(`ln -s ${PROGRAM_FOLDER}/bin/* /usr/local/bin; cp ${PROGRAM_FOLDER}/deploy/systemd/etcd-ops-* /etc/systemd/system
        mkdir -p /etc/systemd/system/timer.d; printf '[Unit]\\nDefaultDependencies=no\\n' >/etc/systemd/system/timer.d/host.conf
        useradd --system --user-group --home-dir /var/lib/etcd-ops etcd-ops; systemctl daemon-reload`);
      if (recoveryKey !== '') {
        return await onHost(host, `${init} --yes --identity-file /run/key.txt`);
      }
      const output = await onHost(host, `${init} --yes`);
      keepKey(await host.run('cat *-recovery-key.txt; rm *-recovery-key.txt'));
      return output;
    },
    /** Returns a function that runs commands on a new workstation, which has run only `init`. */
    async newWorkstation() {
      const shell = new UserShell(`${OWN_FOLDER}/workstation`);
      const run = async (words: string[], exitCode = 0, env = {}): Promise<string> => {
        const result = await shell.run(words, { env, timeoutMs: COMMAND_MS_MAX });
        assert.equal(result.exitCode, exitCode, result.stdout + result.stderr);
        return show(`etcd-ops ${words.join(' ')}`, result.stdout + result.stderr);
      };
      const config = `${shell.home}/.config/etcd-ops/config.yaml`;
      await run(
        ['init', ...flags, '--role', 'workstation', '--identity-file', keyFile, '--config', config],
        0,
        s3.variables,
      );
      return run;
    },
    s3,
    [Symbol.asyncDispose]: () => s3[Symbol.asyncDispose](),
  };
}

/** Lays the program out as its packages do. */
async function copyProgram(): Promise<void> {
  mkdirSync(`${PROGRAM_FOLDER}/bin`, { recursive: true });
  cpSync(dirname(dirname(realpathSync(programMain()))), `${PROGRAM_FOLDER}/dist/program/bundle`, { recursive: true });
  for (const path of ['bin/etcd-ops', 'deploy/systemd', 'tools/launch', 'package.json']) {
    cpSync(`${ROOT}/${path}`, `${PROGRAM_FOLDER}/${path}`, { recursive: true });
  }
  cpSync(process.execPath, `${PROGRAM_FOLDER}/bin/node`);
  cpSync(realpathSync(await findNatsServer()), `${PROGRAM_FOLDER}/bin/nats-server`);
}
