import { renderAccounts, renderServer, ROLES, ROLES_OF_FIRST_VERSION, type Role } from '@etcd-ops/bus';

/** `garbage-collector` -> `ETCD_OPS_NATS_PASSWORD_GARBAGE_COLLECTOR`. */
function variable(what: string, { name }: Role): string {
  return `ETCD_OPS_NATS_${what}_${name.replaceAll('-', '_').toUpperCase()}`;
}

/**
 * nats-server refuses a configuration with a variable that is not set, and has no defaults or conditions (conf/parse.go, lookupVariable). So
 * each user stands between marks for enable-roles.sh, and those that 0.1 did not have are comments until it has run.
 */
function switchable(what: string): (role: Role, lines: string[]) => string[] {
  return (role, lines) => [
    `      # if ${variable(what, role)}`,
    ...(ROLES_OF_FIRST_VERSION.has(role.name) ? lines : lines.map((line) => `#off${line}`)),
    '      # end',
  ];
}

const ENABLE = 'enable-roles.sh switches on the users whose variable is set, and switches off the others.';
const MADE = 'Made by tools/docs/src/write-docs.ts; the rights are in packages/bus/src/rights/roles.ts.';
const NODES = ['n1', 'n2', 'n3'];
const TLS = {
  caFile: '/etc/nats/tls/ca.pem',
  certFile: '/etc/nats/tls/server.pem',
  keyFile: '/etc/nats/tls/server.key',
};

/** Returns the contents of deploy/nats by file name: configurations without secrets. */
export function natsFiles(): Record<string, string> {
  const server = { listen: '0.0.0.0:4222', monitorListen: '0.0.0.0:8222', storeDir: '/data' };
  return {
    'accounts-password.conf': renderAccounts({
      credentialOf: (role) => ({ password: `$${variable('PASSWORD', role)}` }),
      around: switchable('PASSWORD'),
      comment: [MADE, 'Passwords come from the environment of nats-server.', ENABLE],
    }),
    'accounts-nkey.conf': renderAccounts({
      credentialOf: (role) => ({ nkey: `$${variable('NKEY', role)}` }),
      around: switchable('NKEY'),
      comment: [MADE, 'Public keys come from the environment of nats-server.', ENABLE],
    }),
    'nats-server.conf': renderServer({ name: 'nats', ...server, accountsFile: 'accounts-password.conf' }),
    ...Object.fromEntries(
      NODES.map((name) => [
        `${name}.conf`,
        renderServer({
          name,
          ...server,
          accountsFile: 'accounts-nkey.conf',
          tls: TLS,
          cluster: {
            listen: '0.0.0.0:6222',
            routes: NODES.filter((other) => other !== name).map((other) => `tls://${other}:6222`),
            tls: TLS,
          },
        }),
      ]),
    ),
    'roles.env.example': [
      '# nats-server reads these as values of its configuration, so the inner quotes are required.',
      '# Leave out the roles that you do not use, and run enable-roles.sh with this environment.',
      ...ROLES.map((role) => `${variable('PASSWORD', role)}='"change-me"'`),
      '',
    ].join('\n'),
  };
}
