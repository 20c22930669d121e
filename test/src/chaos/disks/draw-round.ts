import { Random } from '@etcd-ops/core';
import { DATABASE_DAMAGE, LOG_DAMAGE, SNAPSHOT_DAMAGE } from './damage.ts';

export interface Damage {
  database: keyof typeof DATABASE_DAMAGE;
  log: keyof typeof LOG_DAMAGE;
  snapshots: keyof typeof SNAPSHOT_DAMAGE;
}

export interface Round {
  seed: number;
  version: string;
  /** A restored cluster has a log that does not begin with its first write. A long log has two segments. */
  history: 'new' | 'restored' | 'restarted' | 'long';
  hasBackup: boolean;
  /** The damage of each member. */
  members: Damage[];
  command: 'ensure' | 'recover quorum';
}

export function drawRound(seed: number, versions: readonly string[]): Round {
  const random = new Random(seed);
  const draw = <Name extends string>(kinds: Record<Name, unknown>, percentIntact: number): Name | 'none' =>
    random.integer(1, 100) <= percentIntact ? 'none' : random.pick(Object.keys(kinds).slice(1) as Name[]);
  const size = random.integer(1, 6) === 1 ? 3 : 1;
  const history = random.pick(['new', 'new', 'restored', 'restored', 'restarted'] as const);
  return {
    seed,
    version: random.pick(versions),
    history: size > 1 ? 'new' : random.integer(1, 15) === 1 ? 'long' : history,
    hasBackup: random.integer(1, 3) > 1,
    members: Array.from({ length: size }, () => ({
      database: draw(DATABASE_DAMAGE, 20),
      log: draw(LOG_DAMAGE, 40),
      snapshots: draw(SNAPSHOT_DAMAGE, 70),
    })),
    command: size > 1 ? 'recover quorum' : random.pick(['ensure', 'recover quorum'] as const),
  };
}

export function describeRound({ version, history, hasBackup, members, command }: Round): string {
  const damage = members.map((member) => {
    const parts = Object.entries(member).filter(([, kind]) => kind !== 'none');
    return `[${parts.map(([part, kind]) => `${part} ${kind}`).join(', ')}]`;
  });
  return `etcd ${version}, ${history}, ${hasBackup ? 'a' : 'no'} backup, ${damage.join(' ')}, ${command}`;
}
