import { EtcdOpsError, isEtcdOpsError, type ErrorCode } from '@etcd-ops/core';
import { AuthReader, type AuthAnswer } from './auth-reader.ts';
import { CONNECT_TIMEOUT_DEFAULT_MS, type EtcdAccess } from './access.ts';
import { askAll, noMember, OTHERS_MS_MAX, type ConnectOptions } from './ask-members.ts';
import { askInTurn } from './ask-in-turn.ts';
import { EtcdMember, type MemberStatus } from './etcd-member.ts';
import { openTlsFiles, type CallOptions } from './grpc/connection.ts';
import { listMembers } from './list-members.ts';
import { checkRights, type MissingRight } from './rights-check.ts';
import {
  alarmsInStatus,
  isAnyoneCorrupt,
  membersInMajority,
  orderForSnapshot,
  whyNoneMayServe,
  type SnapshotCandidate,
  type SnapshotChoice,
} from './snapshot-choice.ts';
import type { EtcdAlarm, MemberInfo, ResponseHeader } from './wire/responses.ts';

/** Errors for which retrying the same member is pointless, but another member may answer. */
const MEMBER_SPECIFIC_CODES: readonly ErrorCode[] = ['ETCD_WRONG_CLUSTER', 'ETCD_TLS'];

export interface ChoiceOptions extends CallOptions {
  /** The endpoints to choose from; default: all. */
  among?: readonly string[] | undefined;
}

export interface PickOptions extends ChoiceOptions {
  /** Accepts a member that cannot confirm that it is up to date. This allows a final backup of a cluster that has lost its quorum. */
  allowStale?: boolean;
}

export interface WatchChoice {
  member: EtcdMember;
  /** The header of the member's response to a linearizable read. Its revision includes every write that was committed before the read. */
  head: ResponseHeader;
}

/**
 * Holds one client for each configured endpoint of a cluster, and chooses the member for a call. It does not discover further members or
 * map endpoints to member ids. `MemberReader` in `packages/actions` does that.
 */
export class EtcdCluster implements AsyncDisposable {
  readonly clusterId: bigint;
  readonly access: EtcdAccess;
  readonly #members: readonly EtcdMember[];

  private constructor(clusterId: bigint, members: readonly EtcdMember[], access: EtcdAccess) {
    this.clusterId = clusterId;
    this.#members = members;
    this.access = access;
  }

  /**
   * Connects to at least one member, and checks that all reachable members belong to one cluster. A member that is unreachable now is
   * checked when it first answers.
   * @throws EtcdOpsError ETCD_WRONG_CLUSTER, or the most specific failure if no endpoint can be used.
   */
  static async connect(access: EtcdAccess, options: ConnectOptions = {}): Promise<EtcdCluster> {
    const { endpoints, connectTimeoutMs = CONNECT_TIMEOUT_DEFAULT_MS } = access;
    if (endpoints.length === 0) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: 'No etcd endpoint is given', zh: '没有给出 etcd 的 endpoint' },
      });
    }
    const members: EtcdMember[] = [];
    try {
      const files = openTlsFiles(endpoints, access);
      for (const endpoint of new Set(endpoints)) members.push(new EtcdMember(endpoint, access, files));
      const answers = await askAll(members, { ...options, timeoutMs: connectTimeoutMs }, identifyCluster);
      const { clusterId, endpoint } = requireOneCluster(members, answers);
      for (const member of members) member.expectCluster(clusterId, endpoint);
      return new EtcdCluster(clusterId, members, access);
    } catch (error) {
      for (const member of members) member[Symbol.dispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const member of this.#members) member[Symbol.dispose]();
  }

  /** Returns one client per endpoint, in the given order. */
  members(): EtcdMember[] {
    return [...this.#members];
  }

  /** Returns the member list of the first reachable member. */
  memberList(options: CallOptions = {}): Promise<MemberInfo[]> {
    return this.#firstAnswer(listMembers, options);
  }

  /** Returns the status of the first member that answers. */
  anyStatus(options: CallOptions = {}): Promise<MemberStatus> {
    return this.#firstAnswer((member, callOptions) => member.status(callOptions), options);
  }

  alarms(options: CallOptions = {}): Promise<EtcdAlarm[]> {
    return this.#firstAnswer((member, callOptions) => member.alarmList(callOptions), options);
  }

  /** Works like `chooseForSnapshot`, but returns only the member. */
  async pickForSnapshot(options: PickOptions = {}): Promise<EtcdMember> {
    return (await this.chooseForSnapshot(options)).member;
  }

  /**
   * Chooses the member on which a snapshot disturbs the cluster least: a healthy follower, or else the leader. It never chooses a learner
   * or a member that may be corrupt. It uses a linearizable read to confirm that the member is up to date, because a lagging follower's own
   * status does not show the lag. Without quorum, `allowStale` selects the member with the highest revision.
   * @throws EtcdOpsError ETCD_CORRUPT, ETCD_LEARNER, or the most specific failure of the members.
   */
  async chooseForSnapshot({ allowStale = false, among, ...options }: PickOptions = {}): Promise<SnapshotChoice> {
    const callOptions = this.#withTimeout(options);
    const failures: unknown[] = [];
    const answers = await askAll(this.#among(among), callOptions, async (member, askOptions) => {
      return { member, status: await member.status(askOptions) };
    });
    for (const answer of answers) {
      if (answer.status === 'fulfilled') continue;
      failures.push(answer.reason);
      this.#warnOfForeignCluster(answer.reason);
    }
    const reached = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
    const alarms = await this.#alarmsAmong(reached, callOptions);
    let candidates = orderForSnapshot(reached, alarms);
    // While a corruption alarm is active, trust only the members whose data agrees with a majority of the voters.
    if (isAnyoneCorrupt(alarms) && candidates.length > 0) {
      candidates = await membersInMajority(candidates, await this.#voterCount(callOptions), options);
    }
    const reason = candidates.length === 0 ? whyNoneMayServe(reached, alarms) : undefined;
    if (reason !== undefined) throw reason;
    const confirmUpToDate = async (
      { member, status }: SnapshotCandidate,
      signal: AbortSignal,
    ): Promise<SnapshotChoice> => {
      const { revision } = await member.linearizableRead({ ...callOptions, signal });
      return { member, status, headRevision: revision, stale: false };
    };
    const onFailure = (error: unknown): void => void failures.push(error);
    const { signal } = callOptions;
    const confirmed = await askInTurn(candidates, confirmUpToDate, { patienceMs: OTHERS_MS_MAX, signal, onFailure });
    if (confirmed !== undefined) return confirmed.answer;
    // No candidate could confirm that it is up to date.
    const newest = candidates.toSorted((left, right) => right.status.revision - left.status.revision)[0];
    if (allowStale && newest !== undefined) return { ...newest, headRevision: newest.status.revision, stale: true };
    throw noMember('no member can serve a snapshot', failures);
  }

  /**
   * Returns the active alarms. Listing alarms goes through raft, so the list is requested only if a Status response mentions an alarm. If
   * that request is refused or there is no quorum, the alarms are parsed from the error texts of the Status responses.
   */
  async #alarmsAmong(reached: readonly SnapshotCandidate[], options: CallOptions): Promise<EtcdAlarm[]> {
    const fromStatus = alarmsInStatus(reached.map(({ status }) => status));
    if (fromStatus.length === 0) return [];
    return await this.alarms({ ...options, timeoutMs: OTHERS_MS_MAX }).catch(() => fromStatus);
  }

  /** Counts the voting members. If the member list cannot be read, each endpoint counts as one. */
  async #voterCount(options: CallOptions): Promise<number> {
    const members = await this.memberList(options).catch(() => undefined);
    return members?.filter(({ isLearner }) => !isLearner).length ?? this.#members.length;
  }

  /** Works like `chooseForWatch`, but returns only the member. */
  async pickForWatch(options: CallOptions = {}): Promise<EtcdMember> {
    return (await this.chooseForWatch(options)).member;
  }

  /** Sends a linearizable read to the members, and returns the member that answers first, together with its response. */
  async chooseForWatch({ among, ...options }: ChoiceOptions = {}): Promise<WatchChoice> {
    const callOptions = this.#withTimeout(options);
    try {
      return await Promise.any(
        this.#among(among).map(async (member) => {
          try {
            return { member, head: await member.linearizableRead(callOptions) };
          } catch (error) {
            this.#warnOfForeignCluster(error);
            throw error;
          }
        }),
      );
    } catch (error) {
      throw noMember('no member can serve a watch', error instanceof AggregateError ? error.errors : [error]);
    }
  }

  /** Returns the permissions that the etcd users are missing. Each is tested once, on one member. Throws if no member answers. */
  async checkRights(options: CallOptions = {}): Promise<MissingRight[]> {
    return await checkRights(await this.#anyMember(options), this.#withTimeout(options));
  }

  /**
   * Reads the state of etcd's users and roles. Deltas do not record users and roles, so the backups have them only as of the last full
   * snapshot.
   * @throws EtcdOpsError ETCD_AUTH if the user does not have the role `root`.
   */
  async authState(options: CallOptions = {}): Promise<AuthAnswer> {
    const reader = new AuthReader(this.access);
    return await this.#firstAnswer(async (member, askOptions) => await reader.read(member, askOptions), options);
  }

  async #anyMember(options: CallOptions): Promise<EtcdMember> {
    return await this.#firstAnswer(async (member, callOptions) => {
      // Test the connection with MemberList, the cheapest call, which needs only a login. Even a refusal shows that the member is
      // reachable.
      await member.memberList(callOptions).catch((error: unknown) => {
        if (!isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
      });
      return member;
    }, options);
  }

  /** Warns about an endpoint of another cluster. The other members stay in use, so that one reassigned endpoint stops no backup. */
  #warnOfForeignCluster(error: unknown): void {
    if (isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER')) this.access.onWarning?.(error);
  }

  #among(endpoints: readonly string[] | undefined): readonly EtcdMember[] {
    return this.#members.filter(({ endpoint }) => endpoints?.includes(endpoint) ?? true);
  }

  #withTimeout(options: CallOptions): CallOptions {
    return { timeoutMs: this.access.connectTimeoutMs ?? CONNECT_TIMEOUT_DEFAULT_MS, ...options };
  }

  async #firstAnswer<T>(
    ask: (member: EtcdMember, options: CallOptions) => Promise<T>,
    options: CallOptions,
  ): Promise<T> {
    const failures: unknown[] = [];
    const onFailure = (error: unknown): void => {
      this.#warnOfForeignCluster(error);
      // An error that every member would return ends the request.
      if (!isEtcdOpsError(error) || !(error.retriable || MEMBER_SPECIFIC_CODES.includes(error.code))) throw error;
      failures.push(error);
    };
    const askOne = (member: EtcdMember, signal: AbortSignal): Promise<T> =>
      ask(member, { ...this.#withTimeout(options), signal });
    const { signal } = options;
    const first = await askInTurn(this.#members, askOne, { patienceMs: OTHERS_MS_MAX, signal, onFailure });
    if (first === undefined) throw noMember('no member answers', failures);
    return first.answer;
  }
}

/**
 * Reads a member's cluster id. The function tries both a Status call and a key read, because either may fail. Status needs no quorum, but
 * newer etcd versions require a permission for it. A key read needs quorum, and a different permission.
 */
async function identifyCluster(member: EtcdMember, options: CallOptions): Promise<Pick<ResponseHeader, 'clusterId'>> {
  try {
    return await member.status(options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
    return await member.linearizableRead(options).catch(() => {
      throw error;
    });
  }
}

function requireOneCluster(
  members: readonly EtcdMember[],
  answers: readonly PromiseSettledResult<Pick<ResponseHeader, 'clusterId'>>[],
): { clusterId: bigint; endpoint: string } {
  const reached = members.flatMap((member, index) => {
    const answer = answers[index]!;
    return answer.status === 'fulfilled' ? [{ endpoint: member.endpoint, clusterId: answer.value.clusterId }] : [];
  });
  const first = reached[0];
  if (first === undefined) {
    throw noMember(
      'no endpoint can be used',
      answers.map((answer) => (answer.status === 'rejected' ? answer.reason : undefined)),
    );
  }
  if (reached.some(({ clusterId }) => clusterId !== first.clusterId)) {
    const found = reached
      .map(({ endpoint, clusterId }) => `${endpoint} belongs to cluster ${clusterId.toString(16)}`)
      .join(', ');
    throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
      message: `The endpoints belong to different clusters: ${found}`,
      facts: { endpoint: members.map(({ endpoint }) => endpoint).join(', ') },
    });
  }
  return first;
}
