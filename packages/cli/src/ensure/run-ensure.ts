import {
  describeError,
  ERROR_CODES,
  EtcdOpsError,
  inspectDataDir,
  isEtcdOpsError,
  type DataDirState,
} from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import {
  besideRestoredWarnings,
  decide,
  type Decision,
  knownClusters,
  parseOwner,
  planMemberDirectories,
  wentOwnWay,
} from '@etcd-ops/actions';
import { wantedChangesOf } from '../restore/state-changes.ts';
import type { EnsureContext, EnsureOptions } from './ensure-options.ts';
import { readRepository, type Repository } from './read-repository.ts';
import { emitEnsured, type Ensured } from './report.ts';
import { restoreMember } from './restore-member.ts';

/** Exit codes for an unreachable store and for damaged backups. */
const BACKUP_EXIT_CODES: readonly number[] = [ERROR_CODES.STORE_FAILED.exit, ERROR_CODES.OBJECT_DAMAGED.exit];

/**
 * Prepares a data directory before etcd starts: leaves an intact one unchanged, restores a missing or broken one, and refuses that of
 * another cluster.
 */
export async function runEnsure(options: EnsureOptions): Promise<void> {
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  const changes = wantedChangesOf(options);
  const members = planMemberDirectories(options);
  const { dataDir, walDir } = members.members[0]!;
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const look = { dataDir, walDir, etcdVersion: options.target, checkPages: !options.quick, signal };
  let repository: Repository;
  try {
    repository = await readRepository(options, signal);
  } catch (error) {
    return emitEnsured(withoutBackups(error, await inspectDataDir(look), dataDir), options.output);
  }
  const { store, inventory, foreign, backup } = repository;
  const state = await inspectDataDir({ ...look, digestOf: backup?.plan.revision });
  const decision = decide(state, backup, knownClusters(inventory, members));
  const context = { options, members, store, inventory, foreign, backup, signal, owner, changes };
  emitEnsured(await carryOut(decision, state, context), options.output);
}

/** An unreachable store or damaged backups must not keep an intact etcd from starting; every other case needs the backups. */
function withoutBackups(error: unknown, state: DataDirState, dataDir: string): Ensured {
  const isOfBackups = isEtcdOpsError(error) && BACKUP_EXIT_CODES.includes(error.exitCode);
  if (!isOfBackups || state.kind !== 'healthy') throw error;
  const warning = `The backups could not be read, so neither cluster nor revision were compared: ${describeError(error)}`;
  return { action: 'left', dataDir, state, movedTo: [], warnings: [...state.warnings, warning] };
}

async function carryOut(decision: Decision, state: DataDirState, context: EnsureContext): Promise<Ensured> {
  const { dataDir } = context.members.members[0]!;
  if (state.kind === 'missing' && context.options.initialClusterState === 'existing') {
    return { action: 'joins', dataDir, state, movedTo: [], warnings: [] };
  }
  switch (decision.action) {
    case 'leave':
      return {
        action: 'left',
        dataDir,
        state,
        movedTo: [],
        warnings: [...decision.warnings, ...besideRestoredWarnings(state, context.options)],
      };
    case 'refuse':
      throw new EtcdOpsError(decision.code, {
        message: decision.reason.startsWith(dataDir) ? decision.reason : `${dataDir}: ${decision.reason}`,
        facts: { path: dataDir },
        ...(decision.code === 'DATA_DIR_BROKEN'
          ? { remedy: 'There is no backup to restore from: check --bucket and --cluster-name; nothing was touched.' }
          : {}),
      });
    case 'begin':
      return begin(dataDir, state, context);
    case 'restore':
      if (await isOfAnotherHistory(state, context)) {
        const warning = `${decision.reason}; but its last revision is not the one that was backed up: it was restored or forced into a new cluster and has its own history since, so it is left unchanged`;
        return { action: 'left', dataDir, state, movedTo: [], warnings: [warning] };
      }
      return await restoreMember(decision, state, context);
  }
}

/** An intact database is replaced only when it is an old copy of what was backed up. Backups of other tools are not read for this check. */
async function isOfAnotherHistory(
  state: DataDirState,
  { options, members, store, inventory, foreign, backup, signal }: EnsureContext,
): Promise<boolean> {
  if (state.kind !== 'healthy' || backup === undefined || foreign !== undefined) return false;
  const { dataDir } = members.members[0]!;
  const identities = await identitiesOf(options);
  return await wentOwnWay(
    { dataDir, facts: state.facts },
    { store, inventory, newest: backup.plan, identities },
    signal,
  );
}

function begin(dataDir: string, state: DataDirState, { options, store }: EnsureContext): Ensured {
  if (options.allowNew) {
    const warnings = ['There is no backup: etcd begins a new, empty cluster'];
    return { action: 'new', dataDir, state, movedTo: [], warnings };
  }
  throw new EtcdOpsError('NO_BACKUP', {
    message: `${dataDir} holds no data, and ${store.description} no backup of ${options.clusterName}`,
    remedy: 'Check --bucket and --cluster-name; for the first start of a new cluster give --allow-new.',
  });
}
