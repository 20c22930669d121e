import { proxiedFetch, stretched } from '@etcd-ops/core';
import type { Configuration, ClientAuth, CustomFetch } from 'openid-client';
import { z } from 'zod';
import { readClientSecret, type OidcConfig } from './access-config.ts';
import type { Grant } from './grants.ts';
import type { Identity } from './signed-sessions.ts';

/** The secrets of one sign-in attempt. They are kept in a signed cookie while the user signs in on the OIDC provider's page. */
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
const SCOPES = 'openid profile email';

/** How the client secret is sent. `offered` sends it in the request body if the provider supports that. */
type ClientAuthMethod = 'offered' | 'basic';

/** Signs users in with the authorization code flow and PKCE. */
export class OidcProvider {
  readonly #config: OidcConfig;
  readonly #redirectUri: string;
  readonly #discovered = new Map<ClientAuthMethod, Promise<Configuration>>();
  #authMethod: ClientAuthMethod = 'offered';
  /** Whether the OIDC provider advertises the scope `groups`, but rejects that scope when this client requests it. */
  #refusesGroups = false;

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
      // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- Another replica may read this expiry date.
      expiresMs: Date.now() + SIGN_IN_MS,
    };
    const url = client.buildAuthorizationUrl(configuration, {
      redirect_uri: this.#redirectUri,
      scope: this.#scopes(configuration),
      state: secrets.state,
      nonce: secrets.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(secrets.verifier),
      code_challenge_method: 'S256',
    });
    return { url, secrets };
  }

  /**
   * Completes a sign-in. `query` is the query string of the provider's redirect, without `?`. The library checks state, nonce, issuer,
   * audience and signature.
   */
  async finish(query: string, secrets: SignInSecrets): Promise<Identity & { hasTooManyGroups: boolean }> {
    const { fetchUserInfo } = await import('openid-client');
    const configuration = await this.#configuration();
    const tokens = await this.#redeem(query, secrets);
    const { userClaim, groupsClaim, grants } = this.#config;
    const identity = tokens.claims()!;
    // Many providers return the claims of the requested scopes only from their userinfo endpoint, and not in the ID token (OpenID Connect
    // Core 1.0, section 5.4).
    const hasAllClaims = userClaim in identity && groupsClaim in identity;
    const needsUserInfo = !hasAllClaims && configuration.serverMetadata().userinfo_endpoint !== undefined;
    const userInfo = needsUserInfo ? await fetchUserInfo(configuration, tokens.access_token, identity.sub) : {};
    const claims: Record<string, unknown> = { ...userInfo, ...identity };
    // Use the email address if there is no user name. Dex and Google often send no preferred_username, and their `sub` is meaningless in an
    // audit log.
    const email = claims['email_verified'] === true ? claims['email'] : undefined;
    const name = [claims[userClaim], email].find((one): one is string => typeof one === 'string' && one !== '');
    const groups = [claims[groupsClaim] ?? []].flat();
    // Keep only the groups that the access settings grant a role to. Some users have hundreds of groups, and a cookie holds only 4 KiB.
    const grantedGroups = new Set(grants.flatMap((grant) => grant.groups ?? []));
    // For a user with more than 200 groups, Microsoft Entra sends a link to its API instead of the groups. See "Configure group claims for
    // applications" in its manual.
    const hasGroupOverage =
      Object.hasOwn(claims['_claim_names'] ?? {}, groupsClaim) || claims['hasgroups'] !== undefined;
    return {
      hasTooManyGroups: hasGroupOverage && grantedGroups.size > 0 && claims[groupsClaim] === undefined,
      way: 'oidc',
      user: name ?? identity.sub,
      groups: groups.filter((group): group is string => typeof group === 'string' && grantedGroups.has(group)),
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

  /**
   * Chooses the OIDC scopes. Dex sends a user's groups only if the scope `groups` is requested, but other providers reject scopes that they
   * do not advertise.
   */
  #scopes(configuration: Configuration): string {
    const { scopes, grants } = this.#config;
    const isOffered =
      configuration.serverMetadata().scopes_supported?.includes('groups') === true && !this.#refusesGroups;
    return scopes ?? (isOffered && grants.some(({ groups }) => groups !== undefined) ? `${SCOPES} groups` : SCOPES);
  }

  /**
   * Exchanges the authorization code for tokens. A provider may list two methods of client authentication, but accept only the method that
   * was registered for this client.
   */
  async #redeem(query: string, { state, nonce, verifier }: SignInSecrets) {
    const { authorizationCodeGrant } = await import('openid-client');
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true };
    const redeem = async (method: ClientAuthMethod) =>
      await authorizationCodeGrant(await this.#configuration(method), new URL(`${this.#redirectUri}?${query}`), checks);
    const method = this.#authMethod;
    // After `invalid_client`, the exchange is tried once more with basic authentication, which is then remembered.
    try {
      return await redeem(method);
    } catch (error) {
      const code = providerErrorOf(error);
      // The next sign-in no longer requests the scope `groups`.
      if (code === 'invalid_scope') this.#refusesGroups = true;
      if (method === 'basic' || code !== 'invalid_client' || this.#config.clientSecretFile === undefined) throw error;
      // If the second method fails too, the first error is reported.
      const tokens = await redeem('basic').catch(() => Promise.reject(error as Error));
      this.#authMethod = 'basic';
      return tokens;
    }
  }

  /** Returns the provider's discovered configuration. It is cached for each method, unless the discovery fails. */
  async #configuration(method = this.#authMethod): Promise<Configuration> {
    const discovered = this.#discovered.get(method) ?? this.#discover(method);
    this.#discovered.set(method, discovered);
    discovered.catch(() => this.#discovered.delete(method));
    return await discovered;
  }

  async #discover(method: ClientAuthMethod): Promise<Configuration> {
    const { discovery, None, ClientSecretBasic, ClientSecretPost, allowInsecureRequests, customFetch } =
      await import('openid-client');
    const { issuer, clientId, clientSecretFile } = this.#config;
    const secret = clientSecretFile === undefined ? undefined : await readClientSecret(clientSecretFile);
    // Basic authentication percent-encodes `-`, `_` and `.` in the client credentials (RFC 6749, section 2.3.1), and Google does not decode
    // them.
    const authenticate: ClientAuth = (server, ...request) => {
      const isPost =
        method === 'offered' && server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true;
      return (isPost ? ClientSecretPost : ClientSecretBasic)(secret)(server, ...request);
    };
    return await discovery(new URL(issuer), clientId, {}, secret === undefined ? None() : authenticate, {
      timeout: stretched(TIMEOUT_S),
      [customFetch]: proxiedFetch as CustomFetch,
      // Plain HTTP is allowed only for a provider on this machine.
      ...(LOOPBACK.test(issuer) ? { execute: [allowInsecureRequests] } : {}),
    });
  }
}

/**
 * Returns the `error` code of a provider's error response (RFC 6749, sections 4.1.2.1 and 5.2). The description is free text, and is not
 * logged.
 */
export function providerErrorOf(failure: unknown): string | undefined {
  const { error, cause } = (failure ?? {}) as { error?: unknown; cause?: unknown };
  // `openid-client` puts the challenges of the WWW-Authenticate header into the error's `cause`.
  const [challenge] = Array.isArray(cause) ? (cause as { parameters?: { error?: unknown } }[]) : [];
  const code = error ?? challenge?.parameters?.error;
  return typeof code === 'string' && /^[\w.-]{1,64}$/.test(code) ? code : undefined;
}
