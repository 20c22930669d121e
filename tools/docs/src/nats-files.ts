import { renderAccounts, renderServer, ROLES, ROLES_OF_FIRST_VERSION, ROUTES_OWNER, type Role } from '@etcd-ops/bus';

/** `garbage-collector` -> `ETCD_OPS_NATS_PASSWORD_GARBAGE_COLLECTOR`. */
function variable(what: string, { name }: Role): string {
  return `ETCD_OPS_NATS_${what}_${name.replaceAll('-', '_').toUpperCase()}`;
}

/** Never add a role here: the environment of 0.2 has no variable for it. */
const ROLES_OF_0_2 = new Set([...ROLES_OF_FIRST_VERSION, 'mirror', 'reader-ops', 'gateway', 'gateway-writer']);

/**
 * nats-server stops at the first variable that is not set, and a value in the file hides that of the environment (conf/parse.go,
 * lookupVariable). So a file that starts with one environment gives the same users with every larger one, and no file suits two releases.
 * This one has the users of 0.2, because a missing user would go unnoticed until it connects, while a missing variable is named at the start.
 * Each user stands between marks for enable-roles.sh, which adapts the file to any other environment.
 */
function switchable(what: string): (role: Role, lines: string[]) => string[] {
  return (role, lines) => {
    const name = variable(what, role);
    // The message of nats-server names this line.
    const hinted = lines.map((line) =>
      line.endsWith(name) ? `${line} # Not set? Run enable-roles.sh on this file.` : line,
    );
    return [
      `      # if ${name}`,
      ...(ROLES_OF_0_2.has(role.name) ? hinted : hinted.map((line) => `#off${line}`)),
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
  return [...ROLES.map(({ name }) => name), ROUTES_OWNER].map((owner) => `nats-${owner}\n`).join('');
}
