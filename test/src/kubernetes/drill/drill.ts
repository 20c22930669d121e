import { copyFile, writeFile } from 'node:fs/promises';
import { Random } from '@etcd-ops/core';
import { eventually, findBinary, missingBinary } from '@etcd-ops/test-kit';
import type { CliResult } from '../../fixture/index.ts';
import { findApiServer, NO_API_SERVER } from '../start-kubernetes.ts';
import { ACCIDENTS, type Accident, type AccidentName } from './accidents.ts';
import { listCluster } from './cluster-state.ts';
import type { DrillWorld } from './drill-world.ts';
import { faultsOfManifests, faultsOfUndelete } from './judge.ts';
import { CONFIG_MAP, Shop } from './shop.ts';

/** If a fault persists for this long, a slow controller cannot explain it. */
const VERDICT_MS = 45_000;
/** The messages that undelete may print when it cannot read or verify an encryption key. */
const KEY_EXCUSES = [
  'encryption-key',
  'no-owner',
  'owner-unknown',
  'no-namespace',
  'no-definition',
  'identity',
  'address-unknown',
  'release-unknown',
];

export interface Round {
  seed: number;
  accident: AccidentName;
  /** Between the accident and undelete; the old key is retired. */
  rotation: 'none' | 'new-name' | 'same-name';
  /** The files for --encryption-config: the API server's, the one from before the rotation, or both. */
  keys: 'none' | 'old' | 'both';
}

export interface RoundReport {
  /** Objects that the accident removed. */
  removed: number;
  exitCode: number | null;
  /** The report says that it could not read the record of a Helm release. */
  isReleaseUnknown: boolean;
  /** The report leaves an object out because encryption hides whether it was a dependent. */
  isOwnerUnknown: boolean;
  /** Some objects are encrypted with a key that undelete was not given. */
  isKeyMissing: boolean;
  faults: string[];
  output: string;
}

/** Returns why the drill cannot run. */
export function missingForDrill(): string | undefined {
  if (findApiServer() === undefined) return NO_API_SERVER;
  if (findBinary('kubectl', '1') === undefined) return missingBinary('kubectl');
  return findBinary('helm', '3') === undefined ? missingBinary('helm', '3') : undefined;
}

/** Fills a namespace, lets an accident happen, undoes it, and asks the API server for the outcome. */
export async function runRound(world: DrillWorld, round: Round): Promise<RoundReport> {
  const random = new Random(round.seed);
  const accident: Accident = ACCIDENTS[round.accident];
  const shop = new Shop(`shop-${round.seed}`, world.kubernetes, random);
  // A namespace with a longer name has a deletion of its own after the accident.
  const staging = new Shop(`${shop.namespace}-staging`, world.kubernetes, random);
  await world.defineKinds();
  await Promise.all([shop.open(), staging.open()]);
  await Promise.all([shop, staging].map((one) => one.make(CONFIG_MAP, 'retired', {})));
  await world.kubernetes.call('DELETE', shop.pathOf(CONFIG_MAP, 'retired'));
  await shop.fill();
  await accident.prepare?.({ world, shop, random });
  const before = new Map(await world.settle());

  const flags = await accident.happen({ world, shop, before, random });
  await world.settle();
  await world.kubernetes.call('DELETE', staging.pathOf(CONFIG_MAP, 'retired'));
  before.delete(staging.pathOf(CONFIG_MAP, 'retired'));
  const keyFlags = await rotate(world, round);
  const damaged = await listCluster(world.kubernetes);

  const result = await undo(world, accident, [...flags, ...keyFlags]);
  const isKeyMissing = lacksKeys(world, round);
  const excuses = [...(accident.excuses ?? []), ...(isKeyMissing ? KEY_EXCUSES : [])];
  // Dependents of an owner that was made anew stay out, or vanish again if they are encrypted.
  if (round.accident === 'recreated') excuses.push('no-owner', ...(isKeyMissing ? ['vanished'] : []));
  let faults: string[] = [];
  const isClean = async (): Promise<boolean> => {
    const states = { before, damaged, after: await world.settle() };
    faults =
      accident.isApplied === true ? faultsOfManifests(states, result) : faultsOfUndelete(states, result, excuses);
    return faults.length === 0;
  };
  await eventually(isClean, { timeoutMs: VERDICT_MS }).catch((error: unknown) => {
    if (faults.length === 0) faults.push(String(error));
  });
  return {
    removed: [...before.keys()].filter((path) => !damaged.has(path)).length,
    exitCode: result.exitCode,
    isReleaseUnknown: result.stdout.includes('release-unknown'),
    isOwnerUnknown: result.stdout.includes('owner-unknown'),
    isKeyMissing,
    faults,
    output: `undelete ${flags.join(' ')} said:\n${result.stdout.replaceAll(/\s+/g, ' ')}\n${result.stderr}`,
  };
}

/** @returns the flags that give undelete its keys. */
async function rotate(world: DrillWorld, { rotation, keys }: Round): Promise<string[]> {
  const old = world.scratch.file('encryption-old.json');
  await copyFile(world.encryptionConfig, old);
  if (rotation !== 'none') await world.rotate({ sameName: rotation === 'same-name' });
  const files = { none: [], old: [old], both: [world.encryptionConfig, old] }[keys];
  return files.flatMap((file) => ['--encryption-config', file]);
}

function lacksKeys({ options: { encrypted } }: DrillWorld, { rotation, keys, accident }: Round): boolean {
  if (rotation !== 'none') return keys !== 'both';
  // The Secret in the namespace `default` confirms the encryption key of Secrets, but does not reveal their uids or owners.
  return (
    keys === 'none' &&
    encrypted.some((resource) => resource !== 'secrets' || !['namespace', 'release'].includes(accident))
  );
}

async function undo(world: DrillWorld, { isApplied }: Accident, flags: readonly string[]): Promise<CliResult> {
  if (isApplied !== true) return await world.undelete([...flags, '--yes', '-o', 'json']);
  const result = await world.undelete([...flags, '-o', 'yaml']);
  const file = world.scratch.file('manifests.yaml');
  let manifests = result.stdout;
  if (manifests === '') return result;
  // A pod is refused until its namespace has a service account.
  await eventually(async () => {
    await writeFile(file, manifests);
    // As undelete says, a volume is applied only once.
    const documents = manifests.split(/^---\n/m).filter((one) => !/^kind: PersistentVolume$/m.test(one));
    manifests = documents.join('---\n');
    await world.run('kubectl', 'apply', '--filename', file);
  });
  return result;
}
