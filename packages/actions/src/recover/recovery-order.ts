import type { MemberStep, MemberSteps, Rejoin } from './plan-member.ts';

/**
 * One part of `recover member`. `remove-lost` removes all lost members, and `rejoin` runs the remaining steps that replace one member.
 * `compare` checks a single member against the backups, and `disarm` clears the CORRUPT alarm.
 */
export type RecoveryStage =
  | { kind: 'backup' | 'compare' | 'disarm' }
  | { kind: 'remove-lost'; lost: Rejoin[] }
  | { kind: 'rejoin'; rejoin: Rejoin }
  /** A member that was removed but not replaced stays in the member list as a learner, so that `members` reports it as missing. */
  | { kind: 'placeholder'; rejoin: Rejoin };

type Planned = Omit<MemberSteps, 'why'>;

/**
 * Returns the stages in the order in which they are shown and run. Lost members are removed first. A member with damaged data (`sound` is
 * `no`) still votes, so it is removed only in its own `rejoin` stage.
 */
export function recoveryStages({ steps, rejoins, alsoRemoved }: Planned): RecoveryStage[] {
  const ifPlanned = (kind: 'backup' | 'compare' | 'disarm'): RecoveryStage[] =>
    steps.includes(kind) ? [{ kind }] : [];
  const lost = [...rejoins, ...alsoRemoved].filter(
    (one) => one.steps.includes('remove') && one.member?.sound.value !== 'no',
  );
  // There is at most one placeholder, because etcd accepts only one learner. A member that never started has no name, and gets none.
  const placeholder = alsoRemoved.find(({ member }) => member?.name !== '');
  return [
    ...ifPlanned('backup'),
    ...(steps.includes('remove') ? [{ kind: 'remove-lost' as const, lost }] : []),
    ...rejoins.filter((one) => one.steps.length > 0).map((rejoin) => ({ kind: 'rejoin' as const, rejoin })),
    ...ifPlanned('compare'),
    ...ifPlanned('disarm'),
    ...(placeholder === undefined ? [] : [{ kind: 'placeholder' as const, rejoin: placeholder }]),
  ];
}

/** Returns the individual steps of all stages. `member` is empty for a step that applies to the whole cluster. */
export function recoverySteps(plan: Planned): { step: MemberStep; member: string }[] {
  return recoveryStages(plan).flatMap((stage): { step: MemberStep; member: string }[] => {
    if (stage.kind === 'remove-lost') return stage.lost.map(({ name }) => ({ step: 'remove', member: name }));
    if (stage.kind === 'placeholder') return [{ step: 'add', member: stage.rejoin.name }];
    if (stage.kind !== 'rejoin') return [{ step: stage.kind, member: '' }];
    const { name, steps, member } = stage.rejoin;
    // The backup and the removal of lost members have their own stages.
    const ownSteps = steps.filter((step) => step !== 'backup' && (step !== 'remove' || member?.sound.value === 'no'));
    return ownSteps.map((step) => ({ step, member: name }));
  });
}
