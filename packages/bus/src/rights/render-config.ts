import { ACCOUNTS, ROLES, SERVED_TO_CORE, SHOWN_IN_CORE, SHOWN_IN_OPS, type Account, type Role } from './roles.ts';

/** Credential of a role. The text is copied into the configuration unchanged: already quoted, or a `$VARIABLE`. */
export type Credential = { password: string } | { nkey: string };

export interface AccountsOptions {
  /** Roles without a credential get no user. */
  credentialOf: (role: Role) => Credential | undefined;
  /** Lets the caller change the configuration lines of a role's user. */
  around?: (role: Role, lines: string[]) => string[];
  /** Comment lines at the top of the file. */
  comment?: readonly string[];
}

/** The maximum number of replies that a NATS user may send to one request (`allow_responses` in the server's configuration). */
const RESPONSES_MAX = 4;

/** Renders the accounts and their users in the syntax of nats-server 2.9 and newer. */
export function renderAccounts({ credentialOf, around = (_, user) => user, comment = [] }: AccountsOptions): string {
  const lines = comment.map((line) => `# ${line}`.trimEnd());
  lines.push('accounts {');
  for (const account of ACCOUNTS) {
    lines.push(`  ${account} {`, '    jetstream: enabled', ...indent(2, renderSharing(account)), '    users: [');
    for (const role of ROLES.filter((candidate) => candidate.account === account)) {
      const credential = credentialOf(role);
      if (credential !== undefined) lines.push(...around(role, indent(3, renderUser(role, credential))));
    }
    lines.push('    ]', '  }');
  }
  lines.push('  SYS {}', '}', 'system_account: SYS', '');
  return lines.join('\n');
}

/** Renders an account's exports to the other account and its imports from there. */
function renderSharing(account: Account): string[] {
  const other = account === 'CORE' ? 'OPS' : 'CORE';
  return [
    ...renderBlock('exports', other, (kind, subject) => `{ ${kind}: "${subject}", accounts: [${other}] }`),
    ...renderBlock('imports', account, (kind, subject) => `{ ${kind}: { account: ${other}, subject: "${subject}" } }`),
  ];
}

/** The subjects that each account imports from the other, by the kind of import. */
const IMPORTS: Readonly<Record<Account, Record<string, readonly string[]>>> = {
  CORE: { stream: SHOWN_IN_CORE, service: SERVED_TO_CORE },
  OPS: { stream: SHOWN_IN_OPS },
};

/** Renders an `exports` or `imports` block, with one line for each subject that `importer` imports. */
function renderBlock(name: string, importer: Account, renderLine: (kind: string, subject: string) => string): string[] {
  const lines = Object.entries(IMPORTS[importer]).flatMap(([kind, subjects]) =>
    subjects.map((subject) => renderLine(kind, subject)),
  );
  return [`${name}: [`, ...indent(1, lines), ']'];
}

function renderUser(role: Role, credential: Credential): string[] {
  const identity =
    'nkey' in credential ? [`nkey: ${credential.nkey}`] : [`user: "${role.name}"`, `password: ${credential.password}`];
  return [
    '{',
    `  # ${role.name}: ${role.does}`,
    ...indent(1, identity),
    '  permissions {',
    '    publish {',
    ...indent(3, renderList('allow', role.publish)),
    ...(role.publishDeny === undefined ? [] : indent(3, renderList('deny', role.publishDeny))),
    '    }',
    '    subscribe {',
    ...indent(3, renderList('allow', role.subscribe)),
    '    }',
    ...(role.answers === true ? [`    allow_responses { max: ${RESPONSES_MAX}, expires: "5m" }`] : []),
    '  }',
    '}',
  ];
}

function renderList(name: string, subjects: readonly string[]): string[] {
  const unique = [...new Set(subjects)].toSorted();
  return [`${name}: [`, ...unique.map((subject) => `  "${subject}"`), ']'];
}

function indent(levels: number, lines: readonly string[]): string[] {
  return lines.map((line) => '  '.repeat(levels) + line);
}

export interface TlsFiles {
  certFile: string;
  keyFile: string;
  caFile: string;
}

export interface ServerOptions {
  /** The server's name, which must be unique within a NATS cluster. */
  name: string;
  listen: string;
  /** The address for /healthz and /varz. Without it, the server has no monitoring endpoint. */
  monitorListen?: string;
  storeDir: string;
  /** The disk space that all streams together may reserve. The default is three quarters of the free disk space. */
  storeBytesMax?: number | undefined;
  /** Path of the accounts file, relative to this file. */
  accountsFile: string;
  /** If set, clients must use TLS. With `verifyClients`, they also need a client certificate that the CA has signed. */
  tls?: TlsFiles & { verifyClients?: boolean };
  /** The other nodes. Without them, the server is standalone. */
  cluster?: {
    listen: string;
    routes: readonly string[];
    tls?: TlsFiles;
    /**
     * The password with which NATS nodes connect to each other, as the user `ROUTES_OWNER`. Without this password or TLS, anyone who can
     * reach the cluster port can connect as a node, and so gain full access to all accounts.
     */
    password?: string | undefined;
    /** Route pooling is on by default, and turning it off needs nats-server 2.10. */
    hasPool?: boolean;
  };
}

/** The user name with which NATS nodes connect to each other. */
export const ROUTES_OWNER = 'routes';
/** The generated certificate of NATS is stored under this name, beside the secrets of the roles. */
export const CERTIFICATE_OWNER = 'certificate';

/** The setting that turns route pooling off. It is commented out, because nats-server 2.9 would not start with it. */
export const WITHOUT_ROUTE_POOL = '# pool_size: -1';

/**
 * Renders the configuration of one NATS node. By default, the result has only settings that nats-server 2.9 knows, because the server
 * refuses to start with an unknown setting.
 */
export function renderServer(options: ServerOptions): string {
  const { name, listen, monitorListen, storeDir, storeBytesMax, accountsFile, tls, cluster } = options;
  const limit = storeBytesMax === undefined ? '' : `, max_file_store: ${storeBytesMax}`;
  return [
    `server_name: ${JSON.stringify(name)}`,
    `listen: ${JSON.stringify(listen)}`,
    ...(monitorListen === undefined ? [] : [`http: ${JSON.stringify(monitorListen)}`]),
    '# Maximum size of an event; larger ones are split into several messages.',
    'max_payload: 1MB',
    '# A client that stops responding is detected within half a minute, so that other clients receive its requests.',
    'ping_interval: "10s"',
    'ping_max: 3',
    `jetstream { store_dir: ${JSON.stringify(storeDir)}${limit} }`,
    ...(tls === undefined ? [] : renderTls(tls, tls.verifyClients === true, 0)),
    ...(cluster === undefined ? [] : renderCluster(cluster)),
    `include ${JSON.stringify(accountsFile)}`,
    '',
  ].join('\n');
}

function renderCluster(cluster: NonNullable<ServerOptions['cluster']>): string[] {
  const { listen, routes, tls, password, hasPool = true } = cluster;
  // Put the credentials into each route's URL. nats-server takes the credentials for a configured route from its URL, and not from
  // `authorization` (server/route.go, sendRouteConnect).
  const userInfo = password === undefined ? '' : `${ROUTES_OWNER}:${encodeURIComponent(password)}@`;
  return [
    'cluster {',
    '  name: "etcd-ops"',
    `  listen: ${JSON.stringify(listen)}`,
    ...(tls === undefined ? [] : renderTls(tls, true, 1)),
    ...(password === undefined
      ? []
      : [`  authorization { user: "${ROUTES_OWNER}", password: ${JSON.stringify(password)} }`]),
    '  routes: [',
    ...routes.map((route) => `    ${JSON.stringify(route.replace('://', `://${userInfo}`))}`),
    '  ]',
    '  # For nats-server 2.10 and newer (2.9 does not support it): without it, nodes that start at the same moment may never connect to each other.',
    hasPool ? `  ${WITHOUT_ROUTE_POOL}` : '  pool_size: -1',
    '}',
  ];
}

function renderTls({ certFile, keyFile, caFile }: TlsFiles, verify: boolean, level: number): string[] {
  return indent(level, [
    'tls {',
    `  cert_file: ${JSON.stringify(certFile)}`,
    `  key_file: ${JSON.stringify(keyFile)}`,
    `  ca_file: ${JSON.stringify(caFile)}`,
    `  verify: ${verify}`,
    '}',
  ]);
}
