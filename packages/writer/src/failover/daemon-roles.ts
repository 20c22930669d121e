/**
 * The roles of a daemon with --standby. Capturing needs only etcd, and storing needs only the store:
 *
 * | role        | captures | uploads    | when                                                                  |
 * |-------------|----------|------------|-----------------------------------------------------------------------|
 * | `standby`   | no       | no         | another daemon is active, or this one could do nothing                |
 * | `draining`  | no       | what waits | it cannot take over, but its private NATS may hold changes            |
 * | `capturing` | yes      | no         | its state says that it wrote last, and the store has not confirmed it |
 * | `active`    | yes      | yes        | it renews the writer record, like a lease                             |
 *
 * In every role, each upload passes the `WriterFence`.
 */
export type Role = 'standby' | 'draining' | 'capturing' | 'active';

/** What one poll has found. A fact that is absent is unknown, and moves nothing. */
export interface Situation {
  /** Who wrote to the repository last. It is `unconfirmed` while only the state directory speaks for this host. */
  lastWriter?: 'this' | 'unconfirmed' | 'other';
  /** In how many polls in a row etcd answered, and no other daemon was at work. */
  vacantPolls?: number;
  /** Whether the private NATS is to be searched for waiting changes now. */
  hasBacklog?: boolean;
  /** The host that has fenced this one, or has been active for longer. */
  rival?: string | undefined;
  /** A host that can capture, while this one cannot. */
  successor?: string | undefined;
}

interface Transition {
  from: readonly Role[];
  when: (situation: Situation) => boolean;
  to: Role;
}

/** A poll takes the first row that applies. Without one, the role stays. */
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

/** The second poll comes after a random pause, so that of several daemons started together one is first. */
function mayTakeOver({ vacantPolls = 0, successor }: Situation): boolean {
  return vacantPolls > 1 && successor === undefined;
}
