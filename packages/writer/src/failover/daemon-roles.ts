/**
 * The roles of a daemon with --standby. A daemon can capture while the store is unreachable, and upload its backlog while etcd is down:
 *
 * | role        | captures | uploads     | when                                                                           |
 * |-------------|----------|-------------|--------------------------------------------------------------------------------|
 * | `standby`   | no       | no          | another daemon is active, or this daemon can neither capture nor upload        |
 * | `draining`  | no       | the backlog | it cannot take over, but its private NATS may have changes to upload           |
 * | `capturing` | yes      | no          | its state directory says that it wrote last, which the store has not confirmed |
 * | `active`    | yes      | yes         | it holds the lease                                                             |
 *
 * In every role, `WriterFence` checks each upload.
 */
export type Role = 'standby' | 'draining' | 'capturing' | 'active';

/** The result of one poll. An absent field is unknown, and causes no transition. */
export interface Situation {
  /**
   * Which host most recently wrote to the repository. `unconfirmed` means this host according to its state directory, but the store has not
   * confirmed that.
   */
  lastWriter?: 'this' | 'unconfirmed' | 'other';
  /** The number of consecutive polls in which etcd answered and no other daemon was active, so that the active role was vacant. */
  vacantPolls?: number;
  /** True if the daemon's embedded NATS server should now be checked for a backlog. */
  hasBacklog?: boolean;
  /**
   * The host of another daemon that has priority over this one. That daemon has either been active for longer, or has caused this host to
   * be fenced.
   */
  rival?: string | undefined;
  /** Another host that should become active, because it can capture changes while this host cannot, or because it won the election. */
  successor?: string | undefined;
}

interface Transition {
  from: readonly Role[];
  when: (situation: Situation) => boolean;
  to: Role;
}

/** The transitions between roles. At each poll, the first matching transition is applied. If none matches, the role is unchanged. */
const TRANSITIONS: readonly Transition[] = [
  { from: ['standby', 'draining'], when: ({ lastWriter }) => lastWriter === 'unconfirmed', to: 'capturing' },
  { from: ['standby', 'draining', 'capturing'], when: mayResume, to: 'active' },
  { from: ['standby', 'draining'], when: mayTakeOver, to: 'active' },
  { from: ['standby'], when: ({ hasBacklog }) => hasBacklog === true, to: 'draining' },
  { from: ['draining'], when: ({ hasBacklog }) => hasBacklog === false, to: 'standby' },
  { from: ['capturing'], when: ({ lastWriter }) => lastWriter === 'this' || lastWriter === 'other', to: 'standby' },
  { from: ['active'], when: ({ rival }) => rival !== undefined, to: 'standby' },
  { from: ['active'], when: ({ successor }) => successor !== undefined, to: 'standby' },
];

export function nextRole(role: Role, situation: Situation): Role {
  return TRANSITIONS.find(({ from, when }) => from.includes(role) && when(situation))?.to ?? role;
}

function mayResume({ lastWriter, vacantPolls = 0, successor }: Situation): boolean {
  return lastWriter === 'this' && vacantPolls > 0 && successor === undefined;
}

/**
 * Returns whether a standby may take over. This requires two consecutive polls that both found no active daemon. The pause between the
 * polls lets a daemon that is only restarting resume first.
 */
function mayTakeOver({ vacantPolls = 0, successor }: Situation): boolean {
  return vacantPolls > 1 && successor === undefined;
}
