import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { EtcdOpsError } from '@etcd-ops/core';
import { prefixesOfCluster, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { ownText, shellWord, type LocalizedText } from '@etcd-ops/texts';
import { canAsk, choose } from '../output/confirm.ts';
import { writeStderr } from '../output/say.ts';

type OtherRegistries = NonNullable<UndeleteResult['otherRegistries']>;
type Planned = Pick<UndeleteResult, 'otherRegistries' | 'deletions'>;

/** The options as they were typed, in which --registry-prefix may be missing. */
export type WithoutRegistry<Options> = Omit<Options, 'registryPrefix'> & { registryPrefix?: string[] };

/** Checks that the planned writes use the Kubernetes key prefix that the user intended. `hasWork` is true if anything would be written. */
export type CheckRegistry = (planned: Planned, hasWork: boolean) => Promise<void>;

/** Aborts the first run, so that the command starts again with the prefix that the user has chosen. */
class OtherRegistryChosen extends Error {
  readonly prefix: string;

  constructor(prefix: string) {
    super(`the user chose ${prefix}`);
    this.prefix = prefix;
  }
}

/**
 * Runs `undelete` or `rollback` for one Kubernetes key prefix, such as /registry. If several API servers share the etcd and no prefix is
 * given, the user is asked to choose one, and the command starts again. Without a terminal, the command uses /registry and prints a
 * warning. It fails instead if the deletion happened under a different prefix.
 */
export async function withChosenRegistry<Typed extends { registryPrefix?: string[]; yes: boolean; plan: boolean }>(
  typed: Typed,
  run: (options: Typed & { registryPrefix: string[] }, check: CheckRegistry) => Promise<void>,
): Promise<void> {
  // `check` acts at most once, and never if the user gave --registry-prefix.
  let isSettled = typed.registryPrefix !== undefined;
  const check: CheckRegistry = async ({ otherRegistries: others, deletions }, hasWork) => {
    if (others === undefined || isSettled) return;
    isSettled = true;
    if (canAsk(typed)) return await askForRegistry(others);
    // The selected Kubernetes key prefix is wrong if the newest deletion happened under another prefix. It is also wrong if the command
    // would find nothing to write and report success, while the namespace stays deleted under another prefix.
    const isWrong = others.some(({ deleted }) => deleted !== undefined) && (deletions !== undefined || !hasWork);
    if (isWrong && !typed.plan) {
      throw new EtcdOpsError('USAGE', { message: describeRegistries(others), remedy: chooseRegistryRemedy(others) });
    }
    const [{ en, zh }, remedy] = [describeRegistries(others), chooseRegistryRemedy(others)];
    const warning = {
      en: `${en}. This plan treats only the keys under ${REGISTRY_PREFIX} as Kubernetes objects. ${remedy.en}`,
      zh: `${zh}。此计划针对 ${REGISTRY_PREFIX}。${remedy.zh}`,
    };
    writeStderr(`etcd-ops: ${ownText(warning)}\n`);
  };
  try {
    await run({ ...typed, registryPrefix: typed.registryPrefix ?? [REGISTRY_PREFIX] }, check);
  } catch (error) {
    if (!(error instanceof OtherRegistryChosen)) throw error;
    await run({ ...typed, registryPrefix: [...prefixesOfCluster(error.prefix)] }, check);
  }
}

async function askForRegistry(others: OtherRegistries): Promise<void> {
  const { en, zh } = describeRegistries(others);
  const prefix = await choose({
    what: { en: `${en}. Which one do you mean?`, zh: `${zh}。你指的是哪一个？` },
    choices: [REGISTRY_PREFIX, ...others.map((one) => one.prefix)],
  });
  if (prefix !== REGISTRY_PREFIX) throw new OtherRegistryChosen(prefix);
}

function describeRegistries(others: OtherRegistries): LocalizedText {
  const prefixes = [REGISTRY_PREFIX, ...others.map(({ prefix }) => prefix)];
  const losses = others.flatMap(({ prefix, deleted = [] }) => deleted.map((name) => ({ prefix, name })));
  return {
    en: [
      `This etcd is shared by ${prefixes.length} API servers, with the prefixes ${prefixes.join(', ')}`,
      ...losses.map(({ prefix, name }) => `the namespace ${name} was deleted under ${prefix}`),
    ].join('; '),
    zh: [
      `此 etcd 中有 ${prefixes.length} 个 API server，位于 ${prefixes.join('、')} 之下`,
      ...losses.map(({ prefix, name }) => `${prefix} 之下的命名空间 ${name} 已被删除`),
    ].join('；'),
  };
}

function chooseRegistryRemedy(others: OtherRegistries): LocalizedText {
  const { prefix } = others.find(({ deleted }) => deleted !== undefined) ?? others[0]!;
  const [other, own] = [prefixesOfCluster(prefix).join(','), REGISTRY_PREFIX].map(
    (value) => `--registry-prefix ${shellWord(value)}`,
  );
  return { en: `Choose one with ${other} or ${own}.`, zh: `请用 ${other} 或 ${own} 选择其一。` };
}
