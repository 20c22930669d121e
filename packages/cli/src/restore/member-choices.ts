import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { LocalMember } from '@etcd-ops/actions/hosts';
import {
  memberList,
  memberRestore,
  planMemberDirectories,
  withBumpFor,
  type PlannedRestore,
} from '@etcd-ops/actions/restore';
import { PLAIN_SURFACE, type Remedy } from '@etcd-ops/core';
import { currentCall } from '../options/call.ts';
import { flagsOf } from '../options/flag-index.ts';
import { flagWords } from '../options/flag-words.ts';
import { memberFlags } from '../options/member-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { givenFlags } from '../output/reach-flags.ts';
import { chosenStoreSpec } from '../store/chosen-store.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { formatMemberCommand } from './member-command.ts';
import { restoreFlags, type RestoreOptions } from './restore-flags.ts';

type Options = RestoreOptions & { dataDir: string };

const namesOf = (flags: Parameters<typeof flagsOf>[0]['flags']): string[] => flagsOf({ flags }).map(({ name }) => name);
const inSection = (section: string): string[] =>
  flagsOf({ flags: restoreFlags }).flatMap(({ name, flag }) => (flag.section === section ? name : []));

/** Returns the three commands that a restore without member flags can stand for. Each keeps the user's other flags. */
export async function describeChoices(
  local: LocalMember,
  planned: PlannedRestore,
  options: Options,
  hasSavedHosts: boolean,
): Promise<Remedy> {
  const copy = copyWords(local, options);
  if (options.forMirror !== undefined) {
    return (say) => ({
      en: `Nothing was changed. Restore the target of the mirror into another directory: ${say.command(...copy)}.`,
      zh: `未改动任何内容。请把镜像的目标恢复到其他目录：${say.command(...copy)}。`,
    });
  }
  const recover = await recoverWords(options, hasSavedHosts);
  const names = local.name === undefined ? local.members.map(({ name }) => name) : [local.name];
  return (say) => {
    // With --destination, the store flags of this command must not be added, because they belong to the primary store.
    const whole = (options.destination === undefined ? say : PLAIN_SURFACE).command(...recover);
    const members = names.map((name) => memberCommand(name, local, planned, options));
    const one =
      local.name === undefined
        ? { en: 'To restore one member on each host, with its own name', zh: '要在每台主机上按成员名各自恢复' }
        : {
            en: `To restore only ${local.name}, and get the commands for the other hosts`,
            zh: `要只恢复 ${local.name}，并得到其他主机的命令`,
          };
    return {
      en: `Nothing was changed. To restore the whole cluster on all its hosts: ${whole}. ${one.en}: ${members.join(', ')}. To make a standalone copy: ${say.command(...copy)}.`,
      zh: `未改动任何内容。要在所有主机上恢复整个集群：${whole}。${one.zh}：${members.join('、')}。要生成独立的副本：${say.command(...copy)}。`,
    };
  };
}

async function recoverWords(options: Options, hasSavedHosts: boolean): Promise<string[]> {
  const recoverFlags = currentCall()?.commands.find(({ name }) => name === 'recover')?.flags ?? {};
  // The flags about members are left out, because `recover` reads each host's own settings. Its bump keeps no history.
  const shared = namesOf(recoverFlags).filter((name) => ![...inSection('member'), 'keep-history'].includes(name));
  if (options.destination === undefined) {
    const ssh = hasSavedHosts ? [] : ['--ssh', hostname()];
    return ['recover', 'cluster', ...ssh, ...givenFlags((name) => shared.includes(name))];
  }
  // `recover` has no --destination, so it gets the address of that store. The saved settings do not apply to another store.
  const location = { ...repositoryFlags, identityFile: identityFlags.identityFile };
  const { clusterName, identityFile } = options;
  const store = { ...optionsOfStore(await chosenStoreSpec(options)), clusterName, identityFile };
  const replaced = [...namesOf(location), ...inSection('finding')];
  const others = givenFlags((name) => shared.includes(name) && !replaced.includes(name));
  return ['recover', 'cluster', '--ssh', hostname(), ...flagWords(store, location), ...others];
}

function memberCommand(name: string, { members }: LocalMember, planned: PlannedRestore, options: Options): string {
  const initialCluster = memberList(members);
  const directories = planMemberDirectories({ ...options, name, initialCluster, initialAdvertisePeerUrls: undefined });
  // The bump for a separately restored member is the same on every host.
  const bumped = withBumpFor(planned, { ...directories, dataDirs: directories.members });
  return `\`${formatMemberCommand(memberRestore(name, bumped, directories))}\``;
}

function copyWords({ directory }: LocalMember, { dataDir, walDir }: Options): string[] {
  // The member's etcd must not start on the copy, so the copy stays out of a directory that may be the member's.
  const place = (path: string): string => (directory === 'other' ? path : unusedPath(`${path}-copy`));
  return [
    'restore',
    ...['--data-dir', place(dataDir), ...(walDir === undefined ? [] : ['--wal-dir', place(resolve(walDir))])],
    ...['--initial-cluster', String(memberFlags.initialCluster.defaultValue)],
    ...givenFlags((flag) => !['data-dir', 'wal-dir', 'member-config', 'start-data-dir'].includes(flag)),
  ];
}

function unusedPath(path: string): string {
  let unused = path;
  for (let number = 2; existsSync(unused); number++) unused = `${path}-${number}`;
  return unused;
}
