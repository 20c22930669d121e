import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, type MemberSpec } from '@etcd-ops/core';
import { disarm, EtcdCluster, type EtcdAccess } from '@etcd-ops/etcd-client';
import { etcdAccess, processEnvironment } from '@etcd-ops/service-kit';
import { clusterToChange } from '../first-backup/cluster-to-change.ts';
import { describeBackup } from '../first-backup/describe-backup.ts';
import { stateDirectory } from '@etcd-ops/daemon';
import { languageOf, type Language } from '@etcd-ops/messages';
import { findMember } from '../members/find-member.ts';
import { agreementOf, areAllEqual } from '../members/judge-members.ts';
import { isHealthy, type ClusterFacts, type MemberFacts } from '../members/member-facts.ts';
import { performStep } from '../members/perform-step.ts';
import { planChange, type ChangeStep } from '../members/plan-change.ts';
import { readMembers, type HashMode } from '../members/read-members.ts';
import { newMember, planJoin, refuseExistingFiles, type StartMemberOptions } from '../members/start-member.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say, tell } from '../output/say.ts';
import { hostCommands, learnSettings, readConfigOfMember, settingsNotes, writeStartFiles } from '@etcd-ops/actions';
import { planMember, type MemberRecovery } from './plan-member.ts';
import type { RecoverOptions } from './run-space.ts';
import { until } from './until.ts';

export interface RecoverMemberOptions extends RecoverOptions, StartMemberOptions {
  peerUrls?: string[];
  etcdImage?: string;
  timeout: number;
}

/** Timeout for the first consistent read through a promoted member. */
const HEALTHY_MS_MAX = 30_000;

/**
 * Replaces a lost or damaged member: takes a full, removes it, adds it as a learner, and promotes it once it has the leader's data. Prints
 * the commands for its host, and waits until they were run. If etcd had raised the alarm CORRUPT, disarms it once all members hold equal data.
 * @throws EtcdOpsError NOTHING_TO_DO, MEMBER_CHANGE_REFUSED, PROOF_FAILED, ETCD_*, STORE_*, CANCELLED.
 */
export async function runRecoverMember(given: RecoverMemberOptions, name: string | undefined): Promise<void> {
  if (name === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: 'recover member needs a member',
      remedy: 'Write recover member <name>; `etcd-ops members` shows them.',
    });
  }
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using target = await clusterToChange(given);
  const { options } = target;
  const access = etcdAccess(target.cluster);
  const plan = await findPlan(name, { options, access, signal });
  const language = languageOf(processEnvironment());
  if (plan.steps.length === 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', { message: `Nothing to recover: ${plan.why.en}` });
  }
  if (options.plan) return emit(plan, true, options.output, language);
  const spec = newMember(plan.name, plan.peerUrls);
  // After the member was added, the files of an interrupted call may exist.
  readConfigOfMember(spec.name, options);
  if (plan.steps.includes('add')) refuseExistingFiles(spec, options);
  const run = new MemberRun({ options, access, signal, plan, spec });
  say(plan.why);
  if (plan.steps.includes('remove')) {
    await run.backUp(target.cluster);
    await run.remove(name);
  }
  if (plan.steps.includes('add')) await run.add();
  if (plan.steps.includes('start')) await run.showStart();
  if (plan.steps[0] !== 'disarm') await run.awaitVote();
  if (plan.steps.includes('disarm')) await run.disarm();
  emit(plan, false, options.output, language);
}

interface CallContext {
  options: RecoverMemberOptions;
  access: EtcdAccess;
  signal: AbortSignal;
}

/**
 * Hashing a large database blocks its member for seconds, so that is done only when nothing else explains the request, or when the alarm
 * CORRUPT blocks all writes anyway.
 */
async function findPlan(name: string, { options, access, signal }: CallContext): Promise<MemberRecovery> {
  const read = async (hash: HashMode): Promise<ClusterFacts> => await readMembers(access, { signal, hash });
  const facts = await read('auto');
  const plan = planMember(facts, name, options.peerUrls);
  const isExplained = plan.steps.length > 0 && !facts.alarms.some(({ kind }) => kind === 'CORRUPT');
  const isCompared = isExplained || agreementOf(facts.members) !== 'unknown';
  return isCompared ? plan : planMember(await read('always'), name, options.peerUrls);
}

interface RunContext extends CallContext {
  plan: MemberRecovery;
  spec: MemberSpec;
}

/** The steps of one call. Each reads the state of the cluster again. */
class MemberRun {
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  async backUp(cluster: ClusterSpec): Promise<void> {
    const { options, plan, signal } = this.#context;
    const what = `${plan.name} is removed from the cluster and joins anew, with the data of the others.`;
    await confirm({ what, yes: options.yes });
    const { backupFirst } = await import('../first-backup/backup-first.ts');
    const stateDir = options.stateDir ?? stateDirectory(options);
    const { soundEndpoints } = plan;
    const backup = await backupFirst(cluster, { ...options, stateDir, soundEndpoints }, signal);
    say(describeBackup(backup));
  }

  async remove(member: string): Promise<void> {
    const { name, peerUrls, soundEndpoints, soundIds } = this.#context.plan;
    // The backup may have taken long: another member may be lost or lead by now, or this one may be back.
    const facts = await this.#read();
    const found = findMember(facts.members, member);
    if (soundEndpoints === undefined && found !== undefined && isHealthy(found, facts.members)) {
      throw new EtcdOpsError('NOTHING_TO_DO', { message: `Nothing to recover: ${name} answers again` });
    }
    const again = `recover member ${name} --peer-urls ${peerUrls.join(',')}`;
    say({ en: `if this call is interrupted from here on: ${again}`, zh: `若此后中断，请执行：${again}` });
    // If a damaged member is the leader, the plan moves the leadership first.
    const { steps } = planChange(facts, { kind: 'remove', member }, soundIds);
    for (const step of steps) await this.#perform(step, facts);
    say({ en: `${name} was removed`, zh: `已移除 ${name}` });
  }

  async add(): Promise<void> {
    const { name, peerUrls } = this.#context.plan;
    await this.#perform({ kind: 'add-learner', name, peerUrls }, await this.#read());
    say({ en: `${name} was added as a learner`, zh: `已将 ${name} 添加为 learner` });
  }

  /** Prints the commands for the host of the member. */
  async showStart(): Promise<void> {
    const { options, spec, access } = this.#context;
    const facts = await this.#read();
    const start = planJoin(facts, spec, options, await learnSettings(facts.members, access));
    for (const note of settingsNotes(start)) say(note);
    const files =
      options.startFiles === undefined
        ? []
        : await writeStartFiles([start], { directory: options.startFiles, image: options.etcdImage });
    tell(hostCommands(start, files[0]?.directory));
  }

  /** Waits until the member has started and copied the data, and promotes it. */
  async awaitVote(): Promise<void> {
    const { options, plan, signal } = this.#context;
    const started = await until(options.timeout, signal, async () => {
      const facts = await this.#read();
      // A member has a name in the list once it has started, even if its client URL cannot be reached from here.
      return (this.#find(facts)?.name ?? '') === '' ? undefined : facts;
    });
    if (started === undefined) throw notStarted(plan, options.timeout);
    const member = this.#find(started)!;
    if (member.isLearner) await this.#perform({ kind: 'promote', member }, started);
    const well = await until(Math.min(options.timeout, HEALTHY_MS_MAX), signal, async () => {
      const facts = await this.#read();
      return isHealthy(this.#find(facts)!, facts.members) ? facts : undefined;
    });
    say(
      well === undefined
        ? { en: `${plan.name} votes, but does not answer here`, zh: `${plan.name} 已成为投票成员，但无法从本机访问` }
        : { en: `${plan.name} votes, and is healthy`, zh: `${plan.name} 已成为投票成员，状态健康` },
    );
  }

  /** Proves that all members hold equal data, and lets etcd take writes again. */
  async disarm(): Promise<void> {
    const { access, signal } = this.#context;
    const equal = await until(HEALTHY_MS_MAX, signal, async () => {
      const facts = await readMembers(access, { signal, hash: 'always' });
      return areAllEqual(facts.members) ? facts : undefined;
    });
    if (equal === undefined) throw stillCorrupt();
    await using etcd = await EtcdCluster.connect(access, { signal });
    await disarm(await etcd.pickForWatch({ signal }), 'CORRUPT', equal.alarms, { signal });
    say({
      en: 'all members hold equal data; the alarm CORRUPT is disarmed, and etcd takes writes',
      zh: '各成员的数据一致；已解除 CORRUPT 告警，etcd 可以写入',
    });
  }

  async #read(): Promise<ClusterFacts> {
    const { access, signal } = this.#context;
    return await readMembers(access, { signal, hash: 'never' });
  }

  #find({ members }: ClusterFacts): MemberFacts | undefined {
    return members.find(({ peerUrls }) => peerUrls.includes(this.#context.spec.peerUrls[0]!));
  }

  async #perform(step: ChangeStep, facts: ClusterFacts): Promise<void> {
    const { access, signal, options } = this.#context;
    const onWaiting = (reason: string): void => say({ en: `waiting: ${reason}`, zh: `等待中：${reason}` });
    await performStep(step, facts, { access, signal, timeoutMs: options.timeout, onWaiting });
  }
}

function stillCorrupt(): EtcdOpsError {
  return new EtcdOpsError('PROOF_FAILED', {
    message: 'The members could not be shown to hold equal data, so the alarm CORRUPT stays, and etcd refuses writes',
    remedy:
      'Look at `etcd-ops members --hash`: start a member that does not answer, recover one that differs, or run the same command again.',
  });
}

function notStarted({ name }: MemberRecovery, timeoutMs: number): EtcdOpsError {
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: `${name} did not join within ${Math.round(timeoutMs / 1_000)} s`,
    remedy: 'Start etcd on its host as printed above, with an empty data directory; then run the same command again.',
  });
}

function emit(plan: MemberRecovery, isPlan: boolean, output: 'table' | 'json', language: Language): void {
  const { name: member, steps, why } = plan;
  if (output === 'json') return emitJson({ isPlan, member, why: why.en, steps });
  if (isPlan) emitText([why[language], ...steps.map((step) => `  ${step}`)].join('\n'));
}
