import { Random } from '@etcd-ops/core';

/**
 * Faults of single members. `damaged`: a value is corrupted. `behind`: writes are missing, although the raft index matches the other
 * members.
 */
const OF_MEMBERS = ['killed', 'wiped', 'frozen', 'isolated', 'unreachable', 'damaged', 'behind', 'expired'] as const;
/** Faults of the whole cluster, or of the connection to it. `alarm`: CORRUPT is raised, although all members have the same data. */
const OF_CLUSTER = ['full', 'alarm', 'balancer', 'proxy', 'client-expired'] as const;
export const FAULT_KINDS = [...OF_MEMBERS, ...OF_CLUSTER] as const;
/**
 * Operator mistakes, each affecting one member:
 * - `forced`: it is started with --force-new-cluster while the other members cannot connect to it.
 * - `removed`: it is removed from the cluster while it is cut off, so it keeps running.
 * - `rejoined`: it is added again, and started with the cluster state `new`.
 * - `alone`: it is wiped, and started with the cluster state `new` as the only member.
 */
export const MISTAKES = ['forced', 'removed', 'rejoined', 'alone'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number] | (typeof MISTAKES)[number];

export interface Fault {
  kind: FaultKind;
  /** The names of the affected members. The list is empty for a fault of the whole cluster. */
  members: string[];
}

export interface Round {
  version: string;
  size: number;
  faults: Fault[];
  /** The member that leads when the faults begin. */
  leader: string;
  /** Whether connections to an unreachable member are dropped, or refused; and whether the operator keeps a forced cluster. */
  isDropping: boolean;
  /** Whether the operator tries to bring hosts back where the advice leaves a choice, or gives them up. */
  repairsHosts: boolean;
}

/** Faults that also strike a majority at once, as when a site is lost. */
const OF_MAJORITIES: readonly FaultKind[] = ['killed', 'wiped', 'frozen', 'unreachable'];
const NEEDS_PEERS: readonly FaultKind[] = ['isolated', 'damaged', 'behind'];
const NOT_TOGETHER: readonly (readonly FaultKind[])[] = [
  ['balancer', 'proxy'],
  // The proxy runs without TLS.
  ['proxy', 'expired'],
  ['proxy', 'client-expired'],
];

const MISTAKE_SHARE = 0.2;

/** Chooses a cluster and one or two faults at random. The same seed and versions give the same round. */
export function drawRound(seed: number, versions: readonly string[]): Round {
  const random = new Random(seed);
  if (random.fraction() < MISTAKE_SHARE) return drawMistake(random.integer(0, 2 ** 31), versions);
  const size = random.pick([1, 3, 3, 3, 5, 5]);
  const names = memberNames(size);
  const untouched = [...names];
  const faults: Fault[] = [];
  for (const count = random.pick([1, 2, 2]); faults.length < count;) {
    const kind = random.pick(FAULT_KINDS);
    const isOfMembers = OF_MEMBERS.some((one) => one === kind);
    const isPossible =
      (size > 1 || !NEEDS_PEERS.includes(kind)) &&
      (isOfMembers ? untouched.length > 0 : faults.every((other) => other.kind !== kind)) &&
      !NOT_TOGETHER.some((pair) =>
        faults.some((other) => other.kind !== kind && [kind, other.kind].every((one) => pair.includes(one))),
      );
    if (!isPossible) continue;
    const isMajority = OF_MAJORITIES.includes(kind) && random.fraction() < 0.3;
    const struck = isOfMembers ? Math.min(untouched.length, isMajority ? (size + 1) / 2 : 1) : 0;
    const members = Array.from(
      { length: struck },
      () => untouched.splice(random.integer(0, untouched.length - 1), 1)[0]!,
    );
    faults.push({ kind, members: members.toSorted() });
  }
  const struck = faults.flatMap(({ members }) => members);
  const leader = random.pick(struck.length > 0 && random.fraction() < 0.5 ? struck : names);
  const [isDropping, repairsHosts] = [random.fraction() < 0.5, random.fraction() < 0.3];
  return { version: random.pick(versions), size, faults, leader, isDropping, repairsHosts };
}

/** Chooses an operator mistake at random. A cluster of five may also have lost another member, which still leaves a quorum. */
export function drawMistake(seed: number, versions: readonly string[]): Round {
  const random = new Random(seed);
  const size = random.pick([3, 3, 5]);
  const names = memberNames(size);
  const member = random.pick(names);
  // Any four consecutive rounds cover all four mistakes.
  const faults: Fault[] = [{ kind: MISTAKES[seed % MISTAKES.length]!, members: [member] }];
  if (size === 5 && random.fraction() < 0.5) {
    const other = random.pick(names.filter((name) => name !== member));
    faults.push({ kind: random.pick(['killed', 'wiped'] as const), members: [other] });
  }
  const [isDropping, repairsHosts] = [random.fraction() < 0.5, random.fraction() < 0.3];
  return { version: random.pick(versions), size, faults, leader: random.pick(names), isDropping, repairsHosts };
}

/** Generates rounds until one loses a majority permanently, which only about one random round in twenty does. */
export function drawLostQuorum(seed: number, versions: readonly string[]): Round {
  for (const random = new Random(seed); ;) {
    const round = drawRound(random.integer(0, 2 ** 31), versions);
    const lost = struckBy(round, 'killed', 'wiped', 'frozen', 'isolated');
    if (lost.length * 2 > round.size && !round.repairsHosts) return round;
  }
}

export function memberNames(size: number): string[] {
  return Array.from({ length: size }, (_, index) => `m${index + 1}`);
}

export function hasFault({ faults }: Round, ...kinds: FaultKind[]): boolean {
  return faults.some(({ kind }) => kinds.includes(kind));
}

/** Returns the members that are affected by any of these kinds of fault. */
export function struckBy({ faults }: Round, ...kinds: FaultKind[]): string[] {
  return faults.flatMap(({ kind, members }) => (kinds.includes(kind) ? members : []));
}

export function describeRound({ version, size, faults, leader }: Round): string {
  const named = faults.map(({ kind, members }) => [kind, members.join('+')].join(' ').trim());
  return `${size} of etcd ${version}, led by ${leader}: ${named.join(', ')}`;
}
