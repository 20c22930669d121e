import { isEtcdOpsError, type AuthState } from '@etcd-ops/core';
import type { EtcdAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';

/** etcd has this metric since 3.4.8 (auth/metrics.go). */
const AUTH_REVISION = /^etcd_debugging_auth_revision (\S+)$/m;

export interface AuthAnswer extends AuthState {
  /** True when the query was a raft proposal. Otherwise it has read the member's metrics, which are large. */
  isProposal: boolean;
}

/** Reads whether authentication is on, and the revision of users and roles, on each version of etcd. */
export class AuthReader {
  readonly #access: EtcdAccess;

  constructor(access: EtcdAccess) {
    this.#access = access;
  }

  /** @throws EtcdOpsError ETCD_AUTH without the role `root`, which shows that authentication is on. */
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

  /** Detects whether auth is on by reading without a login. A success proves nothing (undefined) if a client certificate was sent. */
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
