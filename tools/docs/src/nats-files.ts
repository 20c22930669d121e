import {
  renderAccounts,
  renderServer,
  ROLES,
  ROLES_OF_FIRST_VERSION,
  CERTIFICATE_OWNER,
  ROUTES_OWNER,
  type Role,
} from '@etcd-ops/bus';

/** `garbage-collector` -> `ETCD_OPS_NATS_PASSWORD_GARBAGE_COLLECTOR`. */
function variable(what: string, { name }: Role): string {
  return `ETCD_OPS_NATS_${what}_${name.replaceAll('-', '_').toUpperCase()}`;
}

/** The roles that the ready-made files enable. Never add a role here, because existing deployments do not set an environment variable for it. */
const ENABLED_ROLES = new Set([...ROLES_OF_FIRST_VERSION, 'mirror', 'reader-ops', 'gateway', 'gateway-writer']);

/**
 * Returns a function that wraps each user in marker comments, so that enable-roles.sh can enable or disable the user.
 *
 * One file cannot suit two releases, because a user cannot be optional. nats-server fails at the first variable that is not set, and a
 * value in the file would override the environment (conf/parse.go, lookupVariable). So setting more environment variables never adds users.
 *
 * The generated file enables the users of `ENABLED_ROLES`, instead of fewer users. A missing user would go unnoticed until it connects, whereas
 * nats-server reports a missing variable at startup.
 */
function switchable(what: string): (role: Role, lines: string[]) => string[] {
  return (role, lines) => {
    const name = variable(what, role);
    // Add a hint to the line that nats-server's error message points to when the variable is not set.
    const hinted = lines.map((line) =>
      line.endsWith(name) ? `${line} # Not set? Run enable-roles.sh on this file.` : line,
    );
    return [
      `      # if ${name}`,
      ...(ENABLED_ROLES.has(role.name) ? hinted : hinted.map((line) => `#off${line}`)),
      '      # end',
    ];
  };
}

const ENABLE = 'enable-roles.sh enables the users whose environment variable is set, and disables the others.';
const MADE = 'Made by tools/docs/src/write-docs.ts; the permissions are defined in packages/bus/src/rights/roles.ts.';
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

/** Returns the chart's list of the Secrets that its NATS may read and create. */
export function natsSecretNames(): string {
  return [...ROLES.map(({ name }) => name), ROUTES_OWNER, CERTIFICATE_OWNER].map((owner) => `nats-${owner}\n`).join('');
}
