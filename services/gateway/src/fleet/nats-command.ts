import { inboxPrefix } from '@etcd-ops/bus';

/**
 * Returns a request with the command line of NATS (`nats --help`, version 0.1.5), which connects as the console does.
 * @param flags With which `etcd-ops` reaches the same NATS; each has a value.
 */
export function natsCommand(subject: string, request: object, flags: readonly string[]): string[] {
  const valuesOf = (flag: string): string[] => flags.filter((_, index) => flags[index - 1] === flag);
  // Where NATS has two accounts, requests go to OPS.
  const isOps = ['user', 'nkey', 'creds'].some((name) => flags.includes(`--nats-ops-${name}`));
  const ofUser = (name: string): string | undefined => valuesOf(`--nats-${isOps ? 'ops-' : ''}${name}`)[0];
  const [user, nkey, creds] = ['user', 'nkey', 'creds'].map(ofUser);
  // A role may subscribe only to its own inbox. With a key, the console has that of `gateway`.
  const role = user ?? ((nkey ?? creds) === undefined ? undefined : 'gateway');
  const options = Object.entries({
    server: valuesOf('--nats').join(','),
    user,
    nkey,
    creds,
    tlsca: valuesOf('--nats-cacert')[0],
    tlscert: valuesOf('--nats-cert')[0],
    tlskey: valuesOf('--nats-key')[0],
    'inbox-prefix': role && inboxPrefix(role),
    // Its default of 5 s is less than a restorer waits for an election in NATS.
    timeout: '60s',
  }).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
  const words = ['nats', ...options, 'req', subject, JSON.stringify(request)];
  const [password, token] = ['password-file', 'token-file'].map(ofUser);
  const secretFile = password ?? token;
  if (secretFile === undefined) return words;
  // It reads neither from a file, and takes a token as the user. In a variable, the secret stays out of the list of processes.
  const variable = password === undefined ? 'NATS_USER' : 'NATS_PASSWORD';
  return ['sh', '-c', `${variable}=$(cat "$0") "$@"`, secretFile, ...words];
}
