import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { tempDir } from '@etcd-ops/test-kit';
import type { Reads } from '@etcd-ops/actions/browse';
import { expect, test } from 'vitest';
import { accessConfigSchema } from '../access/access-config.ts';
import type { AuditLine } from './audit.ts';
import { createGateway } from './gateway.ts';

const SECRET = 'GOCSPX-a_b.c';
const BOTH = ['client_secret_basic', 'client_secret_post'];

/** How a provider differs from others. */
interface Habits {
  metadata: object;
  accepts: (secret: { inBody: string | null; inHeader: string | undefined }) => boolean;
  claims: (scopes: string[]) => object;
}

/** Signs in once at a stand-in that has only the endpoints which the server calls. */
async function signInAt({ metadata, accepts, claims }: Habits): Promise<{ status: number; line: AuditLine }> {
  let asked = new URLSearchParams();
  await using provider = createServer((request, response) => {
    const send = (status: number, body: object): void =>
      void response
        .writeHead(status, { 'content-type': 'application/json', connection: 'close' })
        .end(JSON.stringify(body));
    if (request.url !== '/token') {
      return send(200, {
        issuer,
        authorization_endpoint: `${issuer}/auth`,
        token_endpoint: `${issuer}/token`,
        ...metadata,
      });
    }
    void text(request).then((body) => {
      const basic = request.headers.authorization?.slice('Basic '.length);
      const inHeader = basic === undefined ? undefined : atob(basic).split(':')[1];
      if (!accepts({ inBody: new URLSearchParams(body).get('client_secret'), inHeader })) {
        return send(401, { error: 'invalid_client' });
      }
      const now = Math.floor(Date.now() / 1_000);
      const own = claims(asked.get('scope')!.split(' '));
      const identity = {
        iss: issuer,
        aud: 'etcd-ops',
        sub: 'lin',
        iat: now,
        exp: now + 600,
        nonce: asked.get('nonce'),
        ...own,
      };
      const parts = [{ alg: 'RS256' }, identity].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
      return send(200, { access_token: 'a', token_type: 'bearer', id_token: `${parts.join('.')}.c2ln` });
    });
  });
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  const issuer = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
  await using scratch = tempDir();
  writeFileSync(scratch.file('secret'), SECRET);
  const oidc = {
    issuer,
    clientId: 'etcd-ops',
    clientSecretFile: scratch.file('secret'),
    grants: [{ groups: ['platform'], role: 'operator' }],
  };
  const lines: AuditLine[] = [];
  await using gateway = await createGateway({
    version: '0.0.0',
    onFault: () => undefined,
    audit: (line) => void lines.push(line),
    reads: { [Symbol.asyncDispose]: async () => undefined } as unknown as Reads,
    signIn: { config: accessConfigSchema.parse({ url: 'http://localhost/etcd', oidc }) },
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const { headers } = await gateway.app.inject('/etcd/sign-in/oidc');
  asked = new URL(headers.location!).searchParams;
  expect(asked.get('redirect_uri')).toBe('http://localhost/etcd/sign-in/oidc/callback');
  const cookie = String(headers['set-cookie']).split(';')[0]!;
  const back = await gateway.app.inject({
    url: `/sign-in/oidc/callback?code=c&state=${asked.get('state')}`,
    headers: { cookie },
  });
  return { status: back.statusCode, line: lines.at(-1)! };
}

const USUAL: Habits = {
  metadata: { token_endpoint_auth_methods_supported: BOTH },
  accepts: () => true,
  claims: () => ({ groups: ['platform'] }),
};

test.for<[string, Partial<Habits>]>([
  [
    'does not undo the escapes of Basic, as Google',
    { accepts: ({ inBody, inHeader }) => (inBody ?? inHeader) === SECRET },
  ],
  [
    'offers both ways, and holds this client to Basic',
    { accepts: ({ inHeader = '' }) => decodeURIComponent(inHeader) === SECRET },
  ],
  ['lists no way, which means Basic', { metadata: {}, accepts: ({ inBody }) => inBody === null }],
  [
    'sends groups only with their scope, as Dex',
    {
      metadata: { scopes_supported: ['openid', 'groups'] },
      claims: (scopes) => (scopes.includes('groups') ? { groups: ['platform'] } : {}),
    },
  ],
  ['knows no such scope', { claims: (scopes) => (scopes.includes('groups') ? {} : { groups: ['platform'] }) }],
])('a user gets the role of the group at a provider that %s', async ([, habits]) => {
  expect(await signInAt({ ...USUAL, ...habits })).toMatchObject({
    status: 303,
    line: { outcome: 'ok', role: 'operator' },
  });
});

test('the log has the code with which a provider refuses', async () => {
  const { line } = await signInAt({ ...USUAL, accepts: () => false });
  expect(line).toMatchObject({ outcome: 'PROVIDER_FAILED', about: { providerError: 'invalid_client' } });
  expect(JSON.stringify(line)).not.toContain('GOCSPX');
});

test('a user whose groups Entra leaves out is told so, and is not signed in without rights', async () => {
  const signedIn = await signInAt({ ...USUAL, claims: () => ({ _claim_names: { groups: 'src1' } }) });
  expect(signedIn).toMatchObject({ status: 403, line: { outcome: 'TOO_MANY_GROUPS', about: { user: 'lin' } } });
});

test.for([
  [{ preferred_username: 'Lin', email: 'lin@example.com', email_verified: true }, 'Lin'],
  [{ email: 'lin@example.com', email_verified: true }, 'lin@example.com'],
  [{ email: 'ada@example.com', email_verified: false }, 'lin'],
] as const)('a user with the claims %j is named %s', async ([claims, user]) => {
  const { line } = await signInAt({ ...USUAL, claims: () => ({ groups: ['platform'], ...claims }) });
  expect(line).toMatchObject({ user });
});

test('a user of other groups gets no role', async () => {
  const { line } = await signInAt({ ...USUAL, claims: () => ({ groups: ['platform-2'] }) });
  expect([line.role, line.about]).toEqual([undefined, { reason: expect.stringContaining('no grant applies') }]);
});
