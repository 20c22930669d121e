// Keeps tests away from the clusters, settings and credentials of the person who runs them.
import { TIMEOUT_FACTOR } from './real-timeouts.ts';

/** The network of a test node has no way out, so the servers on its default ports are the test's own. */
const PORT_GUARDS = process.env['ETCD_OPS_TEST_OWN_NETWORK'] === '1' ? [] : ['refuse-default-ports.ts'];

/** A deprecated call becomes an error in a later Node, so it fails the tests today. */
export const GUARD_NODE_FLAGS: readonly string[] = [
  '--throw-deprecation',
  ...['allow-url-parse.ts', ...PORT_GUARDS].map((file) => `--import=${new URL(file, import.meta.url).href}`),
];

/** The variables of each process of the test runner. */
export const ISOLATION_VARIABLES = {
  ETCD_OPS_SYSTEM_ROOT: '/nonexistent',
  // No refusal and no warning may depend on how full this machine's disk is.
  ETCD_OPS_DISK_RESERVE_BYTES: '0',
  // Daemons cannot register there, so a command of one test does not find the cluster of another.
  XDG_STATE_HOME: '/dev/null',
  // A test that forgets its credentials must not ask the metadata address of a cloud.
  AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
  METADATA_SERVER_DETECTION: 'none',
} as const;

/** The variables of each `etcd-ops` that a test starts. */
export const COMMAND_VARIABLES = {
  ...ISOLATION_VARIABLES,
  AWS_EC2_METADATA_DISABLED: 'true',
  ALIBABA_CLOUD_ECS_METADATA_DISABLED: 'true',
  NODE_OPTIONS: GUARD_NODE_FLAGS.join(' '),
  /** It is read at each start, because a test of timeouts has another factor than its neighbours. */
  get [TIMEOUT_FACTOR](): string {
    return process.env[TIMEOUT_FACTOR] ?? '1';
  },
} as const;

const USER_SETTING =
  /^(?:ETCD|NATS_|KUBE|AWS_|AZURE_|GOOGLE_|ALIBABA_|ALICLOUD_|OSS_|STORAGE_|LANGUAGE$|LANG$|LC_ALL$|LC_MESSAGES$)/;
const TEST_SETTING = /^ETCD_OPS_(?:TEST_|BUILD_|MUTATE_|TOOLS_DIR$|WRITE_GOLDEN$)/;

/** Removes the variables that name a cluster, a store or a language. */
export function removeUserSettings(environment: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(environment)) {
    if (USER_SETTING.test(name) && !TEST_SETTING.test(name)) delete environment[name];
  }
}
