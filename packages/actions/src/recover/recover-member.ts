import { isEtcdOpsError, orError, type EtcdOpsError } from '@etcd-ops/core';
import { disarm, proveWrite } from '@etcd-ops/etcd-client';
import { AdvisedError, manual, runCommand, type Assessment } from '@etcd-ops/health/members';
import { ClusterSession, pollCluster, type MemberContext } from '../members/member-context.ts';
import { memberAt, performStep } from '../members/perform-step.ts';
import { chooseNextLeader, leaderOf, planChange, refused, type ChangeStep } from '../members/plan-change.ts';
import { newMember, planJoin } from '../members/plan-join.ts';
import { promoteLearner } from '../members/promote-learner.ts';
import { learnSettings, type LearnedSettings } from '../start-files/learn-settings.ts';
import type { MemberStart } from '../start-files/member-start.ts';
import { compareWithBackups, type BackupsContext } from './compare-with-backups.ts';
import { planMembers, stillCorrupt, type MemberSteps, type Rejoin } from './plan-member.ts';
import {
  memberRecoveryRequestSchema,
  type MemberRecoveryRequest,
  type SettledMemberRequest,
} from './recover-request.ts';
import type { MemberRecoveryResult } from './recover-result.ts';
import { recoveryStages, recoverySteps, type RecoveryStage } from './recovery-order.ts';

export interface MemberRecoveryPlan extends MemberSteps {
  request: SettledMemberRequest;
  /** The state of the cluster when the plan was made. */
  cluster: Assessment;
  /** The settings with which the members would be started, as of the time of the plan. */
  starts: MemberStart[];
  /** All individual steps, in the order in which they run. */
  order: ReturnType<typeof recoverySteps>;
  /** The plan as `--plan` prints it. */
  result: MemberRecoveryResult;
}

/** The context of a member recovery. Without `openBackups`, the CORRUPT alarm of a single-member cluster is not disarmed. */
export type MemberRecoveryContext = MemberContext & Partial<BackupsContext>;

/** How long to wait for all members to report equal hashes before the CORRUPT alarm is disarmed. */
const EQUAL_MS_MAX = 30_000;

/**
 * Compares the members, and plans the replacement of the requested members that are lost or damaged. Changes nothing.
 * @throws EtcdOpsError NOTHING_TO_DO, MEMBER_CHANGE_REFUSED, PROOF_FAILED, USAGE, ETCD_*, CANCELLED.
 */
export async function planMemberRecovery(
  given: MemberRecoveryRequest,
  context: MemberRecoveryContext,
): Promise<MemberRecoveryPlan> {
  const request = memberRecoveryRequestSchema.parse(given);
  using session = new ClusterSession(context);
  // The hashes are compared whatever that costs, unless the user has turned that off.
  const cluster = await session.assess(request.hash === 'never' ? 'never' : 'always');
  // The recorded members are used only if the backups are of this cluster.
  const { former = [], members = [] } =
    context.access.recorded?.clusterId === cluster.facts.clusterId ? context.access.recorded : {};
  const planned = planMembers(cluster, { ...request, recorded: [...former, ...members] });
  // The start settings are planned here, so that wrong URLs and guessed paths are reported before a member is removed.
  const starts: MemberStart[] = [];
  for (const rejoin of planned.rejoins.filter(({ steps }) => steps.includes('start'))) {
    starts.push(
      startSettingsOf(rejoin, cluster, request, await learnSettings(cluster.members, context.access, rejoin)),
    );
  }
  return { ...planned, request, cluster, starts, order: recoverySteps(planned), result: describePlan(planned) };
}

/**
 * Takes a full snapshot and removes the members. One after another, each member is then added as a learner, started, compared with the
 * other members, and promoted. The caller starts the member when it receives the `start` event. If etcd has a CORRUPT alarm, the alarm is
 * disarmed once all members have the same data.
 * @throws EtcdOpsError the errors of the plan; ETCD_UNREACHABLE if a member is not started in time; the errors of `takeFull`.
 */
export async function applyMemberRecovery(
  plan: MemberRecoveryPlan,
  context: MemberRecoveryContext,
): Promise<MemberRecoveryResult> {
  using session = new ClusterSession(context, plan.cluster);
  await new MemberRun(plan, session, context).toEnd();
  return { ...plan.result, isPlan: false };
}

function describePlan(plan: MemberSteps): MemberRecoveryResult {
  const members = plan.rejoins.map(({ name }) => name);
  const alsoRemoved = plan.alsoRemoved.map((one) => ({ name: one.name, command: rejoinCommand([one]) }));
  return { isPlan: true, member: members[0]!, members, why: plan.why.en, steps: plan.steps, alsoRemoved };
}

/** Returns the command that adds removed members back. It includes their addresses, which the cluster no longer lists. */
function rejoinCommand(rejoins: readonly Rejoin[]): string[] {
  const list = (pick: (one: Rejoin) => readonly string[] | undefined): string =>
    rejoins
      .flatMap((one) => pick(one)?.map((url) => (rejoins.length > 1 ? `${one.name}=${url}` : url)) ?? [])
      .join(',');
  const clientUrls = list((one) => one.clientUrls);
  return [
    'recover',
    'member',
    ...rejoins.map(({ name }) => name),
    '--peer-urls',
    list((one) => one.peerUrls),
    ...(clientUrls === '' ? [] : ['--client-urls', clientUrls]),
  ];
}

function startSettingsOf(
  { name, peerUrls, clientUrls, member }: Rejoin,
  cluster: Assessment,
  request: SettledMemberRequest,
  learned: LearnedSettings,
) {
  const members = cluster.members.filter(({ id }) => id !== member?.id);
  return planJoin(
    { members },
    newMember(name, peerUrls),
    { ...request, clientUrls: clientUrls && [...clientUrls] },
    learned,
  );
}

/**
 * Runs the stages of a member replacement, and reads the cluster's state again after each step. A `Rejoin` describes one member to replace,
 * and the steps that remain for it. A member is `sound` if its data is intact, and its `word` is how commands name it.
 */
class MemberRun {
  readonly #plan: MemberRecoveryPlan;
  readonly #session: ClusterSession;
  readonly #context: MemberRecoveryContext;
  #cluster: Assessment;
  /** The members that may be the leader while a member joins. Undefined means any member. */
  #majorityIds: bigint[] | undefined;

  constructor(plan: MemberRecoveryPlan, session: ClusterSession, context: MemberRecoveryContext) {
    this.#plan = plan;
    this.#session = session;
    this.#context = context;
    this.#cluster = plan.cluster;
  }

  async toEnd(): Promise<void> {
    const { cluster } = this.#plan;
    // Read the cluster's state again, unless the backup stage is going to do that.
    if (!this.#plan.steps.includes('backup')) await this.#assess();
    for (const stage of recoveryStages(this.#plan)) await this.#run(stage);
    // Point out damaged members that this run did not replace.
    const damaged = cluster.members.filter(({ id, sound }) => sound.value === 'no' && this.#find(id) !== undefined);
    if (damaged.length === 0) return;
    const words = damaged.map(({ word }) => word);
    const text = { en: `the data of ${words.join(', ')} still differs`, zh: `${words.join('、')} 的数据仍不一致` };
    await this.#context.onProgress({ kind: 'command', text, words: ['recover', 'member', ...words] });
  }

  async #run(stage: RecoveryStage): Promise<void> {
    switch (stage.kind) {
      case 'backup':
        await this.#session.backUp(this.#plan.cluster);
        return await this.#assess();
      case 'remove-lost':
        return await this.#removeLost(stage.lost);
      case 'rejoin':
        return await this.#rejoin(stage.rejoin);
      case 'compare':
        return await this.#compareAlone();
      case 'disarm':
        return await this.#disarm();
      case 'placeholder':
        return await this.#addPlaceholder(stage.rejoin);
    }
  }

  /** Adds a removed member back as a learner that is not started, so that the member list still shows it as missing. */
  async #addPlaceholder({ name, peerUrls }: Rejoin): Promise<void> {
    await this.#perform({ kind: 'add-learner', name, peerUrls });
    const text = { en: 'a removed member still has to be replaced', zh: '仍需更换该成员' };
    await this.#context.onProgress({ kind: 'command', text, words: rejoinCommand(this.#plan.alsoRemoved) });
  }

  async #removeLost(lost: readonly Rejoin[]): Promise<void> {
    const { rejoins, alsoRemoved } = this.#plan;
    const removed = [...rejoins.filter(({ steps }) => steps.includes('remove')), ...alsoRemoved];
    // A lost member may have become reachable again while the backup was taken.
    const returned = lost.find(
      ({ member }) => this.#find(member!.id)?.state === 'healthy' || this.#find(member!.id)?.isConnected,
    );
    if (returned !== undefined) {
      const message = {
        en: `${returned.name} responds again, so no member was removed`,
        zh: `${returned.name} 已恢复响应，因此未移除任何成员`,
      };
      if (removed.length === 1) throw new AdvisedError('NOTHING_TO_DO', { message, wayOut: {} });
      throw refused(message, {
        command: runCommand(['members'], {
          en: 'To see which members still need to be repaired',
          zh: '查看还需做什么',
        }),
      });
    }
    const text = { en: 'if this command is interrupted after this point, continue with', zh: '若此后中断，请执行' };
    await this.#context.onProgress({ kind: 'command', text, words: rejoinCommand([...rejoins, ...alsoRemoved]) });
    for (const rejoin of lost) await this.#remove(rejoin);
  }

  async #remove({ member }: Rejoin): Promise<void> {
    if (member === undefined || this.#find(member.id) === undefined) return;
    for (const step of planChange(this.#cluster, { kind: 'remove', member: member.id.toString(16) }).steps) {
      await this.#perform(step);
    }
  }

  async #rejoin(rejoin: Rejoin): Promise<void> {
    const { request, cluster } = this.#plan;
    const { name, peerUrls, steps } = rejoin;
    const { signal, onProgress } = this.#context;
    if (steps.includes('start')) {
      // A new member copies the leader, so only members with the majority's data may lead. Without a comparison, any member may.
      const isCompared = cluster.facts.isHashed || cluster.equal.value === 'no';
      this.#majorityIds ??= isCompared ? cluster.majority.map(({ id }) => id) : undefined;
      await this.#ensureMajorityLeader();
    }
    if (steps.includes('remove')) await this.#remove(rejoin);
    if (steps.includes('add')) {
      await this.#perform({ kind: 'add-learner', name, peerUrls, asVoter: request.asVoter === true });
    }
    if (steps.includes('start')) {
      const learned = await learnSettings(this.#cluster.members, this.#context.access, rejoin);
      await onProgress({ kind: 'start', start: startSettingsOf(rejoin, this.#cluster, request, learned) });
    }
    // The member has certainly copied correct data only if this run has added it, and no other leader has appeared meanwhile.
    let isSourceSound = steps.includes('add') && this.#majorityIds !== undefined;
    const id = await pollCluster(request.timeoutMs, signal, async () => {
      await this.#assess();
      if (await this.#ensureMajorityLeader()) isSourceSound = false;
      const member = memberAt(this.#cluster, peerUrls);
      // A member has a name in the member list once it has started, even if its client URL is unreachable from this machine.
      return member?.name === '' ? undefined : member?.id;
    });
    if (id === undefined) throw notStarted(rejoin, request.timeoutMs);
    this.#cluster = await promoteLearner(id, this.#session, { ...request, isSourceSound });
    this.#majorityIds?.push(id);
  }

  /** Transfers the leadership to a member that has the same data as the majority. Returns whether a transfer was needed. */
  async #ensureMajorityLeader(): Promise<boolean> {
    const majorityIds = this.#majorityIds;
    const from = leaderOf(this.#cluster);
    if (majorityIds === undefined || from === undefined || majorityIds.includes(from.id)) return false;
    const to = chooseNextLeader(
      this.#cluster.members.filter(({ id }) => majorityIds.includes(id)),
      from,
    );
    if (to === undefined) {
      const message = {
        en: `${from.word} is the leader, and there is no member with intact data to transfer the leadership to`,
        zh: `${from.word} 是 leader，且没有完好的成员可以接任`,
      };
      throw refused(message, {
        command: runCommand(['members'], { en: 'To see the state of the members', zh: '查看原因' }),
      });
    }
    await this.#perform({ kind: 'move-leader', from, to });
    return true;
  }

  /** @throws EtcdOpsError PROOF_FAILED if the data of the cluster's single voting member is not confirmed to match the backups. */
  async #compareAlone(): Promise<void> {
    const { openBackups, signal, tempDir } = this.#context;
    const member = this.#cluster.members.find(({ isLearner }) => !isLearner)!;
    const client = this.#session.reader.clientOf(member);
    const backups = openBackups === undefined ? undefined : await orError(openBackups);
    if (isEtcdOpsError(backups) && backups.code !== 'NO_BACKUP') throw backups;
    // 0 stands for the newest revision. For an explicit number, etcd may return a cached hash instead of reading its data.
    const hashAt = (revision: number) => client.hashKV(revision === member.status?.revision ? 0 : revision, { signal });
    const { value, reason } =
      backups === undefined || isEtcdOpsError(backups)
        ? ({ value: 'unknown', reason: { en: 'there is no backup', zh: '没有备份' } } as const)
        : await compareWithBackups(backups, hashAt, { signal, tempDir });
    if (value === 'yes') {
      return await this.#session.tell('done', {
        en: `${member.word}: ${reason.en}`,
        zh: `${member.word}：${reason.zh}`,
      });
    }
    const trust = manual('choose-data', {
      en: 'Check --bucket and --cluster-name. If you trust the data of this member without verification, disarm the alarm with `etcdctl alarm disarm`.',
      zh: '请检查 --bucket 和 --cluster-name。若不经验证也信任该成员的数据，请用 `etcdctl alarm disarm` 解除告警。',
    });
    throw new AdvisedError('PROOF_FAILED', {
      message: {
        en: `The CORRUPT alarm of ${member.word} stays active, because ${reason.en}`,
        zh: `${member.word} 的 CORRUPT 告警保留：${reason.zh}`,
      },
      wayOut: {
        ...(value === 'unknown' ? { manual: trust } : {}),
        command: runCommand(['recover', 'quorum'], {
          en: 'To rebuild the cluster from the backups',
          zh: '若要从备份重建集群',
        }),
      },
    });
  }

  /** Verifies that all members have the same data, and disarms the CORRUPT alarm so that etcd accepts writes again. */
  async #disarm(): Promise<void> {
    const { signal } = this.#context;
    // Poll while the comparison is inconclusive. A lost voter makes waiting pointless.
    await pollCluster(EQUAL_MS_MAX, signal, async () => {
      this.#cluster = await this.#session.assess('always');
      const hasLostVoter = this.#cluster.members.some(({ state, isLearner }) => state === 'lost' && !isLearner);
      return this.#cluster.equal.value === 'unknown' && !hasLostVoter ? undefined : true;
    });
    const { equal, facts, members } = this.#cluster;
    if (equal.value !== 'yes') throw stillCorrupt(this.#cluster);
    const client = this.#session.reader.clientOf(chooseNextLeader(members, undefined) ?? members[0]!);
    await disarm(client, 'CORRUPT', facts.alarms, { signal });
    if (facts.alarms.some(({ kind }) => kind === 'NOSPACE')) {
      const text = {
        en: 'the CORRUPT alarm is disarmed; to fix the NOSPACE alarm, run',
        zh: '已解除 CORRUPT 告警；处理 NOSPACE 请执行',
      };
      return await this.#context.onProgress({ kind: 'command', text, words: ['recover', 'space'] });
    }
    await proveWrite(client, { signal });
    await this.#session.tell('done', {
      en: 'the CORRUPT alarm is disarmed, and etcd accepts writes',
      zh: '已解除 CORRUPT 告警，etcd 可以写入',
    });
  }

  async #assess(): Promise<void> {
    this.#cluster = await this.#session.assess();
  }

  #find(id: bigint) {
    return this.#cluster.members.find((member) => member.id === id);
  }

  async #perform(step: ChangeStep): Promise<void> {
    this.#cluster = await performStep(step, this.#cluster, this.#session, this.#plan.request.timeoutMs);
  }
}

function notStarted(rejoin: Rejoin, timeoutMs: number): EtcdOpsError {
  const { name } = rejoin;
  const seconds = Math.round(timeoutMs / 1_000);
  const lead = {
    en: "Start etcd on the member's host as printed above, with an empty data directory; then run the same command again",
    zh: '请按上面的说明在其主机上用空的数据目录启动 etcd，然后重新执行同一命令',
  };
  return new AdvisedError('ETCD_UNREACHABLE', {
    message: { en: `${name} did not join within ${seconds} s`, zh: `${name} 未在 ${seconds} 秒内加入` },
    wayOut: { command: runCommand(rejoinCommand([rejoin]), lead) },
  });
}
