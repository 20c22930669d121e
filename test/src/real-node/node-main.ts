// bin/real-node: keeps a node running for interactive use, or runs a command on the running node.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { installHostSystem, missingHosts } from './host-system.ts';
import { entering, findRunningNode, NODE_ENVIRONMENT, startNodeHost } from './node-host.ts';
import { missingRealNode } from './node-programs.ts';
import { startRealNode, STORE } from './start-node.ts';

const USAGE =
  'Usage: bin/real-node up [COMMAND...] | bin/real-node run COMMAND... | bin/real-node workstation COMMAND...';

async function run(command: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<number> {
  const pid = findRunningNode();
  if (pid === undefined) return fail('No node is up. Start one with bin/real-node up.');
  const env = {
    ...NODE_ENVIRONMENT,
    TERM: process.env['TERM'],
    ENDPOINT: STORE.endpoint,
    KEYS: STORE.keys,
    ...variables,
  };
  const child = spawn('nsenter', entering(pid, command, process.cwd()), { env, stdio: 'inherit' });
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}

async function up(command: readonly string[]): Promise<number> {
  const missing = missingRealNode();
  if (missing !== undefined) return fail(`No node can start here: ${missing}.`);
  console.error(findRunningNode() === undefined ? 'Starting a node ...' : 'Waiting until the other node has ended ...');
  await using _node = await startRealNode();
  console.error(`The node is up. Its S3 server is $ENDPOINT, with the bucket ${STORE.bucket} and the keys in $KEYS.`);
  const interrupted = Promise.race(['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => once(process, signal)));
  if (command.length > 0) return await Promise.race([run(command), interrupted.then(() => 130)]);
  console.error(`Try bin/real-node run kubectl get pods -A. Ctrl-C, or kill ${process.pid}, removes the node.`);
  await interrupted;
  return 0;
}

/** The host of a node, without Kubernetes. The command can start further hosts on its bridge, with `startSshCluster`. */
async function workstation(command: readonly string[]): Promise<number> {
  const missing = missingHosts();
  if (missing !== undefined) return fail(`No hosts can start here: ${missing}.`);
  installHostSystem();
  await using _host = await startNodeHost();
  const { ETCD_OPS_TOOLS_DIR, ETCD_OPS_TEST_PROGRAM } = process.env;
  const PATH = `${dirname(process.execPath)}:${NODE_ENVIRONMENT.PATH}`;
  const interrupted = ['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => once(process, signal).then(() => 130));
  return await Promise.race([run(command, { PATH, ETCD_OPS_TOOLS_DIR, ETCD_OPS_TEST_PROGRAM }), ...interrupted]);
}

function fail(message: string): number {
  console.error(message);
  return 2;
}

const [verb, ...command] = process.argv.slice(2);
if (verb === 'up') process.exitCode = await up(command);
else if (verb === 'workstation' && command.length > 0) process.exitCode = await workstation(command);
else process.exitCode = verb === 'run' && command.length > 0 ? await run(command) : fail(USAGE);
