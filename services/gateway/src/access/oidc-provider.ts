import type { Configuration } from 'openid-client';
import { z } from 'zod';
import { readSecretFile, type OidcConfig } from './access-config.ts';
import type { Grant } from './grants.ts';
import type { Identity } from './signed-sessions.ts';

/** Kept in a signed cookie while the browser is at the provider. */
export const signInSecretsSchema = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  expiresMs: z.number(),
});
export type SignInSecrets = z.infer<typeof signInSecretsSchema>;

const LOOPBACK = /^http:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?(\/|$)/;
const TIMEOUT_S = 10;
const SIGN_IN_MS = 600_000;

/** Signs users in with the authorization code flow and PKCE. */
export class OidcProvider {
  readonly #config: OidcConfig;
  readonly #redirectUri: string;
  #discovered: Promise<Configuration> | undefined;

  constructor(config: OidcConfig, redirectUri: string) {
    this.#config = config;
    this.#redirectUri = redirectUri;
  }

  get name(): string {
    return this.#config.name;
  }

  /** Returns the address of the provider to send the browser to. */
  async begin(): Promise<{ url: URL; secrets: SignInSecrets }> {
    const client = await import('openid-client');
    const configuration = await this.#configuration();
    const secrets = {
      state: client.randomState(),
      nonce: client.randomNonce(),
      verifier: client.randomPKCECodeVerifier(),
      expiresMs: Date.now() + SIGN_IN_MS,
    };
    const url = client.buildAuthorizationUrl(configuration, {
      redirect_uri: this.#redirectUri,
      scope: this.#config.scopes,
      state: secrets.state,
      nonce: secrets.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(secrets.verifier),
      code_challenge_method: 'S256',
    });
    return { url, secrets };
  }

  /** `query` is that of the redirect from the provider, without its question mark. The library checks state, nonce, issuer, audience and signature. */
  async finish(query: string, { state, nonce, verifier }: SignInSecrets): Promise<Identity> {
    const { authorizationCodeGrant, fetchUserInfo } = await import('openid-client');
    const configuration = await this.#configuration();
    const tokens = await authorizationCodeGrant(configuration, new URL(`${this.#redirectUri}?${query}`), {
      expectedState: state,
      expectedNonce: nonce,
      pkceCodeVerifier: verifier,
      idTokenExpected: true,
    });
    const { userClaim, groupsClaim, grants } = this.#config;
    const identity = tokens.claims()!;
    // Many providers send claims of scopes only from their userinfo endpoint (OpenID Connect Core 1.0, section 5.4).
    const isWhole = userClaim in identity && groupsClaim in identity;
    const hasMore = !isWhole && configuration.serverMetadata().userinfo_endpoint !== undefined;
    const more = hasMore ? await fetchUserInfo(configuration, tokens.access_token, identity.sub) : {};
    const claims: Record<string, unknown> = { ...more, ...identity };
    const name = claims[userClaim];
    const groups = [claims[groupsClaim] ?? []].flat();
    // Only groups with a grant: some users have hundreds, and a cookie holds 4 KiB.
    const named = new Set(grants.flatMap((grant) => grant.groups ?? []));
    return {
      way: 'oidc',
      user: typeof name === 'string' && name !== '' ? name : identity.sub,
      groups: groups.filter((group): group is string => typeof group === 'string' && named.has(group)),
    };
  }

  grantsOf(groups: readonly string[]): Grant[] {
    return this.#config.grants
      .filter((grant) => grant.groups === undefined || grant.groups.some((group) => groups.includes(group)))
      .map(({ role, clusters, secrets }) => ({
        role,
        ...(clusters === undefined ? {} : { clusters }),
        ...(secrets === undefined ? {} : { secrets }),
      }));
  }

  async #configuration(): Promise<Configuration> {
    this.#discovered ??= this.#discover();
    this.#discovered.catch(() => (this.#discovered = undefined));
    return await this.#discovered;
  }

  async #discover(): Promise<Configuration> {
    const { discovery, None, ClientSecretBasic, allowInsecureRequests } = await import('openid-client');
    const { issuer, clientId, clientSecretFile } = this.#config;
    const secret = clientSecretFile === undefined ? undefined : await readSecretFile(clientSecretFile);
    return await discovery(
      new URL(issuer),
      clientId,
      {},
      secret === undefined ? None() : ClientSecretBasic(secret),
      // Without TLS only on this machine.
      { timeout: TIMEOUT_S, ...(LOOPBACK.test(issuer) ? { execute: [allowInsecureRequests] } : {}) },
    );
  }
}
