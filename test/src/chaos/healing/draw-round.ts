import { Random } from '@etcd-ops/core';
import { SERVICE_NAMES } from '../world/service-process.ts';

/** Faults that affect one of the two stores. The etcd faults likewise affect one of the two etcds. */
export const STORE_FAULTS = ['store refuses', 'store is silent', 'store is slow'] as const;
export const ETCD_FAULTS = ['etcd down', 'etcd frozen', 'etcd is slow'] as const;
/** Faults that affect the only NATS server, or one of three nodes. */
export const NATS_FAULTS = ['NATS down', 'NATS frozen'] as const;
const DISK_FAULTS = ['NATS disk full', 'spool disk full'] as const;
const OTHER_FAULTS = [...STORE_FAULTS, ...ETCD_FAULTS, ...NATS_FAULTS, 'service down', 'service frozen'] as const;

export const LAYOUTS = ['daemon', 'fleet', 'three-nodes'] as const;
export type Layout = (typeof LAYOUTS)[number];

export interface Fault {
  kind: (typeof DISK_FAULTS | typeof OTHER_FAULTS)[number];
  /** The fleet process that the service faults affect. */
  service: string;
  fromSeconds: number;
  toSeconds: number;
}

export interface Round {
  layout: Layout;
  natsVersion: string;
  /** The index of the NATS node that the faults affect. */
  natsNode: number;
  /** How many clusters use both the affected store and the affected etcd. */
  clusters: number;
  faults: Fault[];
  /** When the daily full snapshot and the daily test restore are due. */
  tickSeconds: number;
  /** If true, the writes stop when the faults end, so that no later change can repair anything. */
  fallsQuiet: boolean;
}

interface DrawOptions {
  layout: Layout | undefined;
  clusters: number;
  natsVersions: string[];
  hasDisks: boolean;
}

/** Plans a round. The round number selects the layout, the version and the kind of faults in rotation. The seed determines the rest. */
export function drawRound(seed: number, number: number, options: DrawOptions): Round {
  const random = new Random(seed * 10_000 + number);
  const { layout = LAYOUTS[(number - 1) % LAYOUTS.length]!, clusters, natsVersions, hasDisks } = options;
  const version = natsVersions[Math.floor(number / 2) % natsVersions.length]!;
  const isReplicated = layout === 'three-nodes';
  return {
    layout,
    // Replicas need 2.10, as docs/operations/fleet.md says.
    natsVersion: isReplicated && version === '2.9' ? '2.10' : version,
    natsNode: isReplicated ? random.integer(0, 2) : 0,
    clusters,
    faults: number % 2 === 1 ? drawPartialOutage(random, isReplicated) : drawAnyFaults(random, hasDisks),
    tickSeconds: random.integer(5, 20),
    fallsQuiet: random.fraction() < 0.5,
  };
}

function drawAnyFaults(random: Random, hasDisks: boolean): Fault[] {
  const kinds = new Set<Fault['kind']>();
  for (const count = random.integer(2, 4); kinds.size < count;) {
    kinds.add(random.pick([...OTHER_FAULTS, ...(hasDisks ? DISK_FAULTS : [])]));
  }
  return [...kinds].map((kind) => drawFault(random, kind, random.integer(5, 40)));
}

/** These faults spare some clusters, and last long enough for alerts. */
function drawPartialOutage(random: Random, isReplicated: boolean): Fault[] {
  const [store, etcd] = [random.pick(STORE_FAULTS), random.pick(ETCD_FAULTS)];
  const kinds = [...random.pick([[store], [etcd], [store, etcd]]), ...(isReplicated ? [random.pick(NATS_FAULTS)] : [])];
  return kinds.map((kind) => drawFault(random, kind, random.integer(120, 140)));
}

function drawFault(random: Random, kind: Fault['kind'], seconds: number): Fault {
  const fromSeconds = random.integer(0, 15);
  return { kind, service: random.pick(SERVICE_NAMES), fromSeconds, toSeconds: fromSeconds + seconds };
}

export function isAmong({ kind }: Fault, kinds: readonly Fault['kind'][]): boolean {
  return kinds.includes(kind);
}

export function describeRound({ layout, natsVersion, faults, tickSeconds, fallsQuiet }: Round): string {
  const spans = faults.map(
    ({ kind, service, fromSeconds, toSeconds }) =>
      `${kind.replace('service', layout === 'daemon' ? layout : service)} ${fromSeconds}-${toSeconds} s`,
  );
  return `${layout}, NATS ${natsVersion}, tick at ${tickSeconds} s${fallsQuiet ? ', then quiet' : ''}: ${spans.join(', ')}`;
}
