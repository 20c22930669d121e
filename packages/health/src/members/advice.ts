import { type Remedy, renderOn } from '@etcd-ops/core';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { failureLineZh } from '@etcd-ops/texts/failures';
import {
  type MANUAL_STEPS,
  PROBLEMS,
  type Advice,
  type AssessedMember,
  type Assessment,
  type Problem,
  type WayOut,
} from './assessment.ts';
import { isAccessFailure, isAhead, memberName } from './member-facts.ts';
import { rejoinWords, splitAdvice } from './split-advice.ts';

type Assessed = Omit<Assessment, 'advice'>;

/**
 * Returns a message and a remedy for each problem of an etcd cluster, in the order in which they can be solved. A remedy is a `manual`
 * step, an etcd-ops `command`, or both. This function has no side effects.
 */
export function adviceFor(cluster: Assessed): Advice[] {
  if (cluster.facts.sides !== undefined) return [splitAdvice(cluster.facts.sides)];
  const hasQuorum = cluster.quorum.value === 'yes';
  const found = [
    accessAdvice(cluster),
    hasQuorum ? listAdvice(cluster) : quorumAdvice(cluster),
    // Without a quorum, members cannot be changed and alarms cannot be disarmed.
    ...(hasQuorum
      ? [...outsiderAdvice(cluster), ...memberAdvice(cluster), ...dataAdvice(cluster), spaceAdvice(cluster)]
      : []),
  ].filter((advice) => advice !== undefined);
  return found.toSorted((left, right) => PROBLEMS.indexOf(left.problem) - PROBLEMS.indexOf(right.problem));
}

/** Formats the members' names as a list for a sentence, in each language. `words` has the names or ids to pass to a command. */
function nameMembers(members: readonly AssessedMember[]): LocalizedText & { words: string[] } {
  const words = members.map(({ word }) => word);
  return { en: words.join(', '), zh: words.join('、'), words };
}

export const manual = (id: (typeof MANUAL_STEPS)[number], text: Remedy): NonNullable<WayOut['manual']> => ({
  id,
  text,
});

export function runCommand(words: string[], lead: LocalizedText): NonNullable<WayOut['command']> {
  return { lead, words };
}

export const GIVE_ENDPOINTS = manual('give-endpoints', {
  en: 'Give the address of each member with --endpoints, or run this command on a host that can reach their client URLs.',
  zh: '请用 --endpoints 给出每个成员的地址，或在能访问其客户端 URL 的主机上执行。',
});

/** A hint about SSH for the repair commands. Without SSH settings, those commands print the steps for each host instead of running them. */
export const WITH_SSH = {
  en: '(add --ssh user@host, unless the init command has saved the ssh addresses of the hosts)',
  zh: '（若 init 未保存主机，请加上 --ssh user@host）',
};

const REBUILD = runCommand(['recover', 'quorum'], {
  en: `If a majority is permanently lost, rebuild the cluster ${WITH_SSH.en}`,
  zh: `若多数成员已无法恢复，请重建集群${WITH_SSH.zh}`,
});

/** The advice for when no endpoint of the cluster responds. */
export const NO_ANSWER: WayOut = {
  manual: manual('check-hosts', {
    en: 'Check the endpoints, the network and whether etcd is running. If etcd stopped because its disk is full, free up disk space and start it.',
    zh: '请检查 endpoint、网络以及 etcd 是否在运行。若它因磁盘已满而停止，请腾出空间后启动。',
  }),
  command: REBUILD,
};

function accessAdvice({ facts: { endpoints }, members }: Assessed): Advice | undefined {
  const failure = [...endpoints, ...members].map((one) => one.failure).find(isAccessFailure);
  if (failure === undefined) return undefined;
  return {
    problem: 'access',
    members: nameMembers(members.filter((member) => isAccessFailure(member.failure))).words,
    message: { en: `${failure.message.replace(/\.$/, '')}.`, zh: `证书或登录被拒绝：${failureLineZh(failure)}。` },
    manual: manual('fix-access', { en: failure.remedy, zh: '请检查 CA、证书、私钥、用户和密码。' }),
  };
}

function listAdvice({ listed }: Assessed): Advice | undefined {
  if (listed.value === 'yes') return undefined;
  const { en, zh } = listed.reason;
  return { problem: 'not-listed', members: [], message: { en: `${en}.`, zh: `${zh}。` }, manual: GIVE_ENDPOINTS };
}

function quorumAdvice(cluster: Assessed): Advice {
  const { quorum, members } = cluster;
  const { en, zh } = quorum.reason;
  const voters = members.filter(({ isLearner }) => !isLearner);
  const silent = voters.filter(({ status }) => status === undefined);
  // If every voter responds but there is no quorum, the network between them is the suspect.
  const names = nameMembers(silent.length === 0 ? voters : silent);
  if (quorum.value === 'unknown') {
    const message = { en: `It is unknown whether etcd has a quorum: ${en}.`, zh: `无法确定法定人数：${zh}。` };
    if (voters.length === 0) return { problem: 'quorum-unknown', members: [], message, manual: GIVE_ENDPOINTS };
    const check = manual('check-hosts', {
      en: `Check on the hosts of ${names.en} whether etcd is stopped, hung, or only unreachable from this host.`,
      zh: `请在 ${names.zh} 的主机上确认 etcd 是已停止、已卡住，还是仅仅无法从本机访问。`,
    });
    return { problem: 'quorum-unknown', members: names.words, message, manual: check, command: REBUILD };
  }
  const message = { en: `There is no quorum: ${en}.`, zh: `不足法定人数：${zh}。` };
  const step = silent.length === 0 ? fixNetwork(names) : startMembers(names);
  return { problem: 'no-quorum', members: names.words, message, manual: step, command: REBUILD };
}

function startMembers({ en, zh }: LocalizedText): NonNullable<WayOut['manual']> {
  return manual('start-members', {
    en: `Start etcd on the host of ${en}. If its disk is full, for example after a failed defragmentation, free up disk space first.`,
    zh: `请在 ${zh} 的主机上启动 etcd。若其磁盘已满（例如碎片整理失败之后），请先腾出空间。`,
  });
}

function fixNetwork({ en, zh }: LocalizedText): NonNullable<WayOut['manual']> {
  return manual('fix-network', {
    en: `Check the network, the peer URLs and the peer certificates of ${en}.`,
    zh: `请检查 ${zh} 的网络、peer URL 和 peer 证书。`,
  });
}

/** Returns advice about etcd processes that run at the cluster's addresses without being members, and about unused endpoints. */
function outsiderAdvice({ facts: { removed = [], endpoints }, members, listed }: Assessed): Advice[] {
  const stop = (name: string): NonNullable<WayOut['manual']> =>
    manual('stop-members', { en: `Stop etcd on the host of ${name}.`, zh: `请停止 ${name} 主机上的 etcd。` });
  const advice = removed.map((member): Advice => {
    const name = memberName(member);
    return {
      problem: 'member-removed',
      members: [name],
      message: {
        en: `${name} was removed from the cluster, but is still running at ${member.endpoint}, where clients may read stale data.`,
        zh: `${name} 已从集群中移除，但仍在 ${member.endpoint} 上运行，客户端可能从那里读到旧数据。`,
      },
      manual: stop(name),
      command: runCommand(rejoinWords([member], members), {
        en: 'To rejoin the member to the cluster',
        zh: '若要让其重新加入',
      }),
    };
  });
  for (const { word, otherClusterId, peerUrls } of members) {
    if (otherClusterId === undefined) continue;
    const [id, urls] = [otherClusterId.toString(16), peerUrls.join(', ')];
    advice.push({
      problem: 'member-foreign',
      members: [word],
      message: {
        en: `The etcd at ${urls} is not the member ${word}: it belongs to the cluster ${id}. This happens if the member was left out of a recovery, or was started without data and with --initial-cluster-state new.`,
        zh: `${urls} 上的 etcd 不是成员 ${word}：它属于集群 ${id}，通常是因为恢复时没有包含它，或它在没有数据时以 --initial-cluster-state new 启动。`,
      },
      command: runCommand(['recover', 'member', word], {
        en: 'Get the start-up settings for the member, and join it to the cluster',
        zh: '获取该成员的启动配置，并将其加入集群',
      }),
    });
  }
  // Report an endpoint as unused only if all members were found. Otherwise it may be the address of a missing member.
  const isComplete = listed.value === 'yes' && members.every(({ status }) => status !== undefined);
  const unused = endpoints.filter(
    ({ status, failure }) => status === undefined && failure?.code === 'ETCD_UNREACHABLE',
  );
  if (!isComplete || unused.length === 0) return advice;
  const urls = unused
    .map(({ endpoint }) => endpoint)
    .toSorted()
    .join(', ');
  const message = {
    en: `Nothing responds at ${urls}, although all members of the cluster are reachable.`,
    zh: `${urls} 没有响应，而集群的成员并无缺失。`,
  };
  const drop = manual('drop-endpoints', {
    en: 'If the address belonged to a removed member, delete it from the endpoints, or add the member again with `etcd-ops members add`.',
    zh: '若那是已被移除的成员，请将其从 endpoints 中去掉，或用 `etcd-ops members add` 重新添加。',
  });
  return [...advice, { problem: 'endpoint-unused', members: [], message, manual: drop }];
}

type Diagnosis = Pick<Advice, 'message' | 'alternative'> & { command: NonNullable<WayOut['command']> };

/** Returns whether a learner should be promoted: it replaces a member, or its vote lets the cluster tolerate one more failure. */
export function isVoteWanted(voters: number, isReplacement: boolean): boolean {
  // Only an even number of voters gains from one more: three tolerate one failure, and so do four.
  return isReplacement || voters % 2 === 0;
}

export interface JoinFacts {
  member: string;
  peerUrl: string;
  isRunning: boolean;
  isWanted: boolean;
  /** Whether an etcd of a different cluster runs at the learner's address. */
  isForeign?: boolean;
}

/** Advises on a learner. etcd accepts just one by default (`--max-learners`), so a dead learner keeps other members from joining. */
export function diagnoseJoin({ member, peerUrl, isRunning, isWanted, isForeign }: JoinFacts): Diagnosis {
  if (isRunning) {
    return {
      message: { en: `${member} is a learner, and has no vote.`, zh: `${member} 是 learner，没有投票权。` },
      command: runCommand(['members', 'promote', member], {
        en: 'Promote the learner to a voting member',
        zh: '请将其提升为投票成员',
      }),
    };
  }
  const join = runCommand(['recover', 'member', member], {
    en: 'To get the start-up settings for the member, and join it to the cluster',
    zh: '若要获取该成员的启动配置，并将其加入集群',
  });
  if (isForeign === true) {
    const message = {
      en: `${member} was added as a learner, but the etcd at ${peerUrl} still belongs to a different cluster.`,
      zh: `${member} 已作为 learner 添加，但 ${peerUrl} 上的 etcd 仍属于另一个集群。`,
    };
    return { message, command: join };
  }
  const remove = runCommand(['members', 'remove', member], {
    en: 'If its host is permanently lost, remove the member',
    zh: '若其主机已不存在，请将其移除',
  });
  return {
    message: {
      en: `${member} was added as a learner at ${peerUrl} but is not running, so it has no vote and prevents other members from joining.`,
      zh: `${member} 已作为 learner 添加（${peerUrl}）但未运行，因此没有投票权，并会阻止其他成员加入。`,
    },
    ...(isWanted ? { command: join, alternative: remove } : { command: remove, alternative: join }),
  };
}

export function diagnoseLearner(
  { word, peerUrls, state, replaces }: AssessedMember,
  { votes }: Pick<Assessed, 'votes'>,
): Diagnosis {
  const isRunning = state !== 'lost' && state !== 'unstarted';
  const isWanted = isVoteWanted(votes.voters, replaces !== undefined);
  return diagnoseJoin({ member: word, peerUrl: peerUrls[0] ?? '', isRunning, isWanted });
}

export interface AddressFacts {
  member: string;
  peerUrl: string;
  actualPeerUrls: string[];
}

/** Diagnoses a member that the cluster lists at a wrong peer URL. */
export function diagnoseAddress({ member, peerUrl, actualPeerUrls }: AddressFacts): Diagnosis {
  const actual = actualPeerUrls.join(',');
  return {
    message: {
      en: `The cluster lists ${member} at ${peerUrl}, but it runs at ${actual}, so other members cannot connect to it.`,
      zh: `集群记录的 ${member} 地址是 ${peerUrl}，但它运行在 ${actual}，因此其他成员无法连接它。`,
    },
    command: runCommand(['members', 'update', member, '--peer-urls', actual], {
      en: 'Correct the address',
      zh: '请更正该地址',
    }),
  };
}

/** Returns the advice for each kind of unhealthy member. An entry is undefined if no member has that problem. */
function memberAdvice({ members, votes }: Assessed): (Advice | undefined)[] {
  const adviseOn = (
    problem: Problem,
    some: readonly AssessedMember[],
    describe: (names: ReturnType<typeof nameMembers>) => Omit<Advice, 'problem' | 'members'>,
  ): Advice | undefined =>
    some.length === 0 ? undefined : { problem, members: nameMembers(some).words, ...describe(nameMembers(some)) };
  // An etcd of another cluster is left to `outsiderAdvice`.
  const inState = (state: AssessedMember['state']): AssessedMember[] =>
    members.filter((one) => one.state === state && one.otherClusterId === undefined);
  const isJoining = ({ isLearner, state, sound }: AssessedMember): boolean =>
    isLearner && (state === 'healthy' || state === 'unreachable') && sound.value !== 'no';
  const lost = inState('lost').filter(({ isLearner }) => !isLearner);
  const adviseOnLearners = (problem: Problem, some: readonly AssessedMember[]): (Advice | undefined)[] =>
    some
      .filter(({ isLearner }) => isLearner)
      .map((one) => adviseOn(problem, [one], () => diagnoseLearner(one, { votes })));
  return [
    ...members.map((one) => {
      const {
        word: member,
        peerUrls: [peerUrl = ''],
        actualPeerUrls,
      } = one;
      return (
        actualPeerUrls && adviseOn('member-address', [one], () => diagnoseAddress({ member, peerUrl, actualPeerUrls }))
      );
    }),
    ...adviseOnLearners('learner', members.filter(isJoining)),
    ...adviseOnLearners('member-unstarted', inState('unstarted')),
    ...adviseOnLearners('member-lost', inState('lost')),
    ...inState('unstarted')
      .filter(({ isLearner }) => !isLearner)
      .map((member) =>
        adviseOn('member-unstarted', [member], ({ en, zh, words }) => ({
          message: {
            en: `${en} was added at ${member.peerUrls.join(', ')}, and has not been started.`,
            zh: `${zh} 已添加（${member.peerUrls.join('、')}），但尚未启动。`,
          },
          command: runCommand(['recover', 'member', ...words], {
            en: 'Get the start-up settings for the member, and join it to the cluster',
            zh: '获取该成员的启动配置，并将其加入集群',
          }),
        })),
      ),
    adviseOn('member-lost', lost, (names) => ({
      message: { en: `The cluster has lost contact with ${names.en}.`, zh: `集群已与 ${names.zh} 失去联系。` },
      manual: lost.every(({ peer }) => peer === 'refuses')
        ? startMembers(names)
        : manual('check-hosts', {
            en: `Check on the host of ${names.en} whether etcd is stopped, hung, or disconnected from the network.`,
            zh: `请在 ${names.zh} 的主机上确认 etcd 是已停止、已卡住，还是网络中断。`,
          }),
      command: runCommand(['recover', 'member', ...names.words], {
        en: `If its data is lost, replace the member ${WITH_SSH.en}`,
        zh: `若其数据已丢失，请更换该成员${WITH_SSH.zh}`,
      }),
    })),
    adviseOn('member-cut-off', inState('cut-off'), (names) => ({
      message: { en: `The leader cannot reach ${names.en}.`, zh: `leader 无法联系到 ${names.zh}。` },
      manual: fixNetwork(names),
    })),
    adviseOn('member-behind', inState('behind'), ({ en, zh }) => ({
      message: { en: `Lagging behind the leader: ${en}.`, zh: `${zh} 的数据尚未跟上。` },
      manual: manual('wait', {
        en: 'Wait for the member to catch up. If the lag persists, check the disk and the load on that host.',
        zh: '请稍候；若持续如此，请检查其磁盘和负载。',
      }),
    })),
    adviseOn(
      'member-unreachable',
      inState('unreachable').filter(({ isLearner, failure }) => !isLearner && !isAccessFailure(failure)),
      ({ en, zh, words }) => ({
        // The message names a hang only if every member in this advice hangs.
        message: members.every(({ word, isHanging }) => isHanging === true || !words.includes(word))
          ? {
              en: `etcd on ${en} accepts connections, but does not respond.`,
              zh: `${zh} 上的 etcd 接受连接，但没有响应。`,
            }
          : {
              en: `${en} cannot be reached from here, but may still be running.`,
              zh: `无法从本机访问 ${zh}，但这不表示其已故障。`,
            },
        // A hung member can look as if only this host could not reach it. The other members stay connected to it as long as its host
        // accepts TCP data.
        manual: manual('give-endpoints', {
          en: `${renderOn(GIVE_ENDPOINTS.text).en} If a member does not respond even on its own host, it is hung, so restart it.`,
          zh: `${renderOn(GIVE_ENDPOINTS.text).zh}若在其所在主机上也没有应答，则 etcd 已卡住：请将其重启。`,
        }),
      }),
    ),
  ];
}

/** Returns the advice for one of three cases: some members differ from a majority, there is no majority, or only an alarm remains. */
function dataAdvice({ members, majority, equal, alarms }: Assessed): Advice[] {
  const diverged = members.filter(({ sound }) => sound.value === 'no');
  const { en, zh } = equal.reason;
  if (diverged.length > 0) {
    const { words } = nameMembers(diverged);
    const ahead = nameMembers(diverged.filter((one) => majority.some((other) => isAhead(one, other))));
    const keepNote =
      ahead.words.length === 0
        ? { en: '', zh: '' }
        : {
            en: ` Keep the data directory of ${ahead.en}: that directory may hold writes that the majority has lost.`,
            zh: `请保留 ${ahead.zh} 的数据目录：其中可能有多数成员已丢失的写入。`,
          };
    const message = {
      en: `The members hold different data. ${en}.${keepNote.en}`,
      zh: `各成员的数据不一致。${zh}。${keepNote.zh}`,
    };
    // The repair takes a backup, so it needs a connection to a member of the majority. If the damaged member is the leader, the repair also
    // needs a connection to the damaged member, to transfer the leadership.
    const leads = ({ id }: AssessedMember): boolean => members.some(({ status }) => status?.leaderId === id);
    const isUnreached = ({ status }: AssessedMember): boolean => status === undefined;
    if (majority.every(isUnreached) || diverged.filter(leads).some(isUnreached)) {
      const needed = nameMembers([...majority, ...diverged].filter(isUnreached)).words;
      return [{ problem: 'member-differs', members: needed, message, manual: GIVE_ENDPOINTS }];
    }
    const command = runCommand(['recover', 'member', ...words], {
      en: 'Do not restore from the member whose data differs. Replace the damaged member',
      zh: '不要从数据不一致的成员恢复。请更换损坏的成员',
    });
    return [{ problem: 'member-differs', members: words, message, command }];
  }
  if (equal.value === 'no') {
    const message = { en: `The members hold different data, and ${en}.`, zh: `各成员的数据不一致，且${zh}。` };
    const choose = manual('choose-data', (say) => ({
      en: `Start the members that are down, so that a majority can show which data is correct. If that is not possible, stop all members, and rebuild the cluster from the backups with ${say.command('recover', 'quorum')}.`,
      zh: `请启动已停止的成员，由多数成员来判定。否则请停止所有成员，并用 ${say.command('recover', 'quorum')} 从备份重建集群。`,
    }));
    return [{ problem: 'members-differ', members: nameMembers(members).words, message, manual: choose }];
  }
  const alarm = alarms.find(({ kind }) => kind === 'CORRUPT');
  const voters = members.filter(({ isLearner }) => !isLearner);
  const answering = voters.filter(({ status }) => status !== undefined);
  // The command needs a member: preferably the one in the alarm, and otherwise any voter, first one that responds.
  const word = (answering.find((one) => one.word === alarm?.member) ?? answering[0] ?? voters[0])?.word;
  if (alarm === undefined || word === undefined) return [];
  const words = ['recover', 'member', word];
  const message = {
    en: 'CORRUPT: etcd refuses writes, because its members held different data.',
    zh: 'CORRUPT：各成员的数据曾不一致，etcd 拒绝写入。',
  };
  // The repair disarms the CORRUPT alarm only after comparing the data of every voter, so all voters must be reachable.
  if (equal.value !== 'yes' && voters.some(({ state }) => state === 'unreachable')) {
    return [{ problem: 'corrupt-alarm', members: nameMembers(voters).words, message, manual: GIVE_ENDPOINTS }];
  }
  const command =
    voters.length === 1
      ? runCommand(words, {
          en: 'Compare the member with the backups, and disarm the alarm',
          zh: '将该成员与备份比较并解除告警',
        })
      : runCommand(words, { en: 'Compare the members, and disarm the alarm', zh: '比较各成员并解除告警' });
  return [{ problem: 'corrupt-alarm', members: [word], message, command }];
}

function spaceAdvice({ room, alarms, listed, members }: Assessed): Advice | undefined {
  if (room.value !== 'no') return undefined;
  const isFull = alarms.some(({ kind }) => kind === 'NOSPACE');
  const { en, zh } = room.reason;
  // The advice mentions disk space, because a full disk may have made an earlier defragmentation fail. etcd does not report such a failure.
  const disk = formatBytes(Math.max(0, ...members.map(({ status }) => status?.dbInUseBytes ?? 0)));
  const lead = {
    en: `Make sure that each member has enough free disk space (up to ${disk}), and then shrink the database`,
    zh: `请确认每个成员的磁盘有空闲空间（最多需要 ${disk}），然后释放空间`,
  };
  return {
    problem: isFull ? 'no-space' : 'almost-full',
    members: [],
    message: isFull
      ? { en: 'NOSPACE: etcd refuses writes.', zh: 'NOSPACE：etcd 拒绝写入。' }
      : { en: `${en}; at 100 % etcd refuses writes.`, zh: `${zh}；达到 100 % 时 etcd 将拒绝写入。` },
    ...(listed.value === 'yes' ? { command: runCommand(['recover', 'space'], lead) } : { manual: GIVE_ENDPOINTS }),
  };
}
