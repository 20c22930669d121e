// Keeps tests away from the clusters, settings and credentials of the person who runs them.
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TIMEOUT_FACTOR } from './real-timeouts.ts';

/** Blocks the default ports, except in the isolated network of a test node, where any server on those ports belongs to the test. */
const PORT_GUARDS = process.env['ETCD_OPS_TEST_OWN_NETWORK'] === '1' ? [] : ['refuse-default-ports.ts'];

/** Node flags for the processes of tests. They make deprecated calls fail, because such calls become errors in later Node versions. */
export const GUARD_NODE_FLAGS: readonly string[] = [
  '--throw-deprecation',
  ...['allow-url-parse.ts', ...PORT_GUARDS].map((file) => `--import=${new URL(file, import.meta.url).href}`),
];

/** A test that forgets to set credentials must not query a cloud's metadata service. */
export const NO_METADATA_VARIABLES = {
  AWS_EC2_METADATA_DISABLED: 'true',
  ALIBABA_CLOUD_ECS_METADATA_DISABLED: 'true',
  AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
  METADATA_SERVER_DETECTION: 'none',
} as const;

/**
 * Creates the directory for the default state directories of a test run, and deletes it when the run ends. They do not collide, because
 * each is named after its store.
 */
function makeStateHome(): string {
  const home = mkdtempSync(join(tmpdir(), 'etcd-ops-state-'));
  process.once('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 3 }));
  const root = join(home, 'etcd-ops');
  mkdirSync(root);
  // Some tests run commands as another user.
  for (const directory of [home, root]) chmodSync(directory, 0o1777);
  // Files block these folders, so that a command in one test cannot discover the daemon or the recovery of another test.
  for (const name of ['daemons', 'recoveries']) writeFileSync(join(root, name), '');
  return home;
}

/** The environment variables of each process of the test runner. */
export const ISOLATION_VARIABLES = {
  ETCD_OPS_SYSTEM_ROOT: '/nonexistent',
  // Reserve no disk space, so that errors and warnings do not depend on how full this machine's disk is.
  ETCD_OPS_DISK_RESERVE_BYTES: '0',
  XDG_STATE_HOME: (process.env['ETCD_OPS_TEST_STATE_HOME'] ??= makeStateHome()),
  AZURE_TOKEN_CREDENTIALS: NO_METADATA_VARIABLES.AZURE_TOKEN_CREDENTIALS,
  METADATA_SERVER_DETECTION: NO_METADATA_VARIABLES.METADATA_SERVER_DETECTION,
} as const;

/** The environment variables of each `etcd-ops` process that a test starts. */
export const COMMAND_VARIABLES = {
  ...ISOLATION_VARIABLES,
  ...NO_METADATA_VARIABLES,
  NODE_OPTIONS: GUARD_NODE_FLAGS.join(' '),
  /** A getter, so that the factor is read whenever a command starts. A test of timeouts uses a different factor from other tests. */
  get [TIMEOUT_FACTOR](): string {
    return process.env[TIMEOUT_FACTOR] ?? '1';
  },
} as const;

const USER_SETTING =
  /^(?:ETCD|NATS_|KUBE|AWS_|AZURE_|GOOGLE_|ALIBABA_|ALICLOUD_|OSS_|STORAGE_|LANGUAGE$|LANG$|LC_ALL$|LC_MESSAGES$)/;
const TEST_SETTING = /^ETCD_OPS_(?:TEST_|BUILD_|MUTATE_|TOOLS_DIR$|WRITE_GOLDEN$)/;

/** Removes the environment variables that select a cluster, a store or a language. */
export function removeUserSettings(environment: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(environment)) {
    if (USER_SETTING.test(name) && !TEST_SETTING.test(name)) delete environment[name];
  }
}
