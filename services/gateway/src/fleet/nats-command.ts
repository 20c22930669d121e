import { inboxPrefix } from '@etcd-ops/bus';
import { composeCall } from '@etcd-ops/texts';

/** The default timeout of `nats`, 5 s, is shorter than a restorer's wait for an election in NATS. */
const TIMEOUT_FLAG = ['--timeout', '60s'];

/** How this console connects to NATS. Secrets are in the files that it names. */
export interface NatsReach {
  servers: readonly string[];
  user?: string | undefined;
  passwordFile?: string | undefined;
  tokenFile?: string | undefined;
  nkey?: string | undefined;
  creds?: string | undefined;
  cacert?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
}

/** Returns a `nats req` command that the user can copy, with the console's connection settings. The flags are those of `nats` 0.1.5. */
export function natsCommand(subject: string, request: object, reach: NatsReach): string[] {
  // Under Compose, the command runs in `nats-box`, which has its own connection settings and cannot read the console's files.
  if (composeCall() !== undefined) return ['nats', 'req', subject, JSON.stringify(request), ...TIMEOUT_FLAG];
  const { user, passwordFile, tokenFile, nkey, creds } = reach;
  // A role may subscribe only to its own inbox. With a key, the console has that of `gateway`.
  const role = user ?? ((nkey ?? creds) === undefined ? undefined : 'gateway');
  const options = Object.entries({
    server: reach.servers.join(','),
    user,
    nkey,
    creds,
    tlsca: reach.cacert,
    tlscert: reach.cert,
    tlskey: reach.key,
    'inbox-prefix': role && inboxPrefix(role),
  }).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
  const words = ['nats', ...options, ...TIMEOUT_FLAG, 'req', subject, JSON.stringify(request)];
  const secretFile = passwordFile ?? tokenFile;
  if (secretFile === undefined) return words;
  // `nats` reads no password or token from a file, and takes a token as the user. A variable keeps the secret out of the process list.
  const variable = passwordFile === undefined ? 'NATS_USER' : 'NATS_PASSWORD';
  return ['sh', '-c', `${variable}=$(cat "$0") "$@"`, secretFile, ...words];
}
