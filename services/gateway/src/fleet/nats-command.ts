import { inboxPrefix } from '@etcd-ops/bus';
import { composeCall } from '@etcd-ops/texts';

/**
 * A longer timeout for `nats req`. The default of 5 s is too short, because the restorer service may have to wait for a NATS leader
 * election before it replies.
 */
const TIMEOUT_FLAG = ['--timeout', '60s'];

/** The settings with which this console connects to NATS. They have the paths of the credential files, but no credentials. */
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
  // Find the role of the console's NATS user. The command must receive its reply in that role's inbox, because a role may not subscribe to
  // other inboxes. With an NKey or a credentials file, the role is `gateway`.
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
  // The `nats` CLI cannot read a password or token from a file, so pass it in an environment variable, which keeps it out of the process
  // list. The CLI expects a token in place of the user name.
  const variable = passwordFile === undefined ? 'NATS_USER' : 'NATS_PASSWORD';
  // The shell gets the file as `$0`, and the `nats` command as `"$@"`.
  return ['sh', '-c', `${variable}=$(cat "$0") "$@"`, secretFile, ...words];
}
