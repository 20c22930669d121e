import { isEtcdOpsError, type AuthState } from '@etcd-ops/core';
import type { EtcdAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';

/** Matches the metric with the auth revision, which etcd has since 3.4.8 (auth/metrics.go). */
const AUTH_REVISION = /^etcd_debugging_auth_revision (\S+)$/m;

export interface AuthAnswer extends AuthState {
  /** True if reading the auth status caused a raft proposal. If false, the status was taken from the member's large metrics page. */
  isProposal: boolean;
}

/** Reads whether authentication is enabled, and the auth revision, which changes with users and roles. It works with every etcd version. */
export class AuthReader {
  readonly #access: EtcdAccess;

  constructor(access: EtcdAccess) {
    this.#access = access;
  }

  /** @throws EtcdOpsError ETCD_AUTH if the user does not have the role `root`. That error shows that authentication is enabled. */
  async read(member: EtcdMember, options: CallOptions): Promise<AuthAnswer> {
    const status = await member.authStatus(options);
    if (status !== undefined) {
      return { authRevision: status.authRevision, authEnabled: status.enabled, isProposal: true };
    }
    const revision = Number(AUTH_REVISION.exec(await this.#get(member, '/metrics'))?.[1]);
    return {
      authRevision: Number.isSafeInteger(revision) ? revision : undefined,
      authEnabled: await this.#refusesAnonymous(member, options),
      isProposal: false,
    };
  }

  /**
   * Detects whether authentication is enabled, by trying a read without logging in. Returns undefined if the read succeeds while a client
   * certificate is in use, because etcd may have authenticated the client by its certificate.
   */
  async #refusesAnonymous({ endpoint }: EtcdMember, options: CallOptions): Promise<boolean | undefined> {
    const { auth: _, maintenanceAuth: __, ...access } = this.#access;
    using anonymous = new EtcdMember(endpoint, access);
    try {
      await anonymous.linearizableRead(options);
      return access.tls?.certFile === undefined ? false : undefined;
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_AUTH')) return true;
      throw error;
    }
  }

  async #get({ endpoint }: EtcdMember, path: string): Promise<string> {
    return await getFromEtcd({ endpoint, tls: this.#access.tls, path }, bodyOf).catch(() => '');
  }
}
