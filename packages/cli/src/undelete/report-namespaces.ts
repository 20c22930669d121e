import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { formatCount, formatNumberOf, oneLine, type Language } from '@etcd-ops/texts';
import type { Style } from './report-accident.ts';

const BLOCKERS_MAX = 3;

const EN = {
  awaited: (names: string) =>
    `The namespace ${names} is still being deleted. The steps of this plan can run only after the deletion has finished.`,
  skipped: (names: string, keys: number) =>
    `The namespace ${names} is still being deleted, so this plan leaves out its ${formatNumberOf(keys, 'object')}. Run the command again when the deletion has finished.`,
  blocker: (object: string, finalizers: string) => `  ${object} blocks the deletion with the finalizer ${finalizers}`,
  more: (namespace: string) => `  ... and more in ${namespace}; --show-all lists them`,
  message: (namespace: string, message: string) => `  Kubernetes reports for ${namespace}: ${message}`,
};

const ZH: typeof EN = {
  awaited: (names) => `命名空间 ${names} 仍在删除中。以下是删除完成后的计划。`,
  skipped: (names, keys) =>
    `命名空间 ${names} 仍在删除中，因此本计划不包含其中的 ${formatCount(keys)} 个对象。请在它删除完成后重新执行本命令。`,
  blocker: (object, finalizers) => `  ${object} 的 finalizer ${finalizers} 阻止了删除`,
  more: (namespace) => `  ……${namespace} 中还有其他对象；--show-all 可列出`,
  message: (namespace, message) => `  Kubernetes 对 ${namespace} 的说明：${message}`,
};

const TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };

type TerminatingFields = Pick<UndeleteResult, 'terminating' | 'skipsTerminating' | 'heldNamespaces' | 'leftOut'>;

/** Lists the namespaces that are still being deleted, and says how they affect the objects that the command would restore. */
export function namespaceLines(result: TerminatingFields, style: Style): string[] {
  if (result.terminating === undefined) return [];
  const [texts, names] = [TEXTS[style.language], result.terminating.join(', ')];
  const skippedCount = result.leftOut.filter((one) => isSkipped(one, result)).length;
  return [
    result.skipsTerminating === true ? texts.skipped(names, skippedCount) : texts.awaited(names),
    ...blockerLines(result, style),
  ];
}

/** Lists the objects whose finalizers keep a namespace in Terminating. */
export function blockerLines(
  { heldNamespaces = [] }: Pick<TerminatingFields, 'heldNamespaces'>,
  { language, showAll, fullNameOf }: Style,
): string[] {
  const texts = TEXTS[language];
  return heldNamespaces.flatMap(({ name, holders, message }) => [
    ...holders
      .slice(0, showAll ? undefined : BLOCKERS_MAX)
      .map(({ key, finalizers }) => texts.blocker(fullNameOf(key), oneLine(finalizers.join(', ')))),
    ...(!showAll && holders.length > BLOCKERS_MAX ? [texts.more(name)] : []),
    ...(message === undefined ? [] : [texts.message(name, oneLine(message))]),
  ]);
}

/** Whether an object is left out only because its namespace is still being deleted. */
export function isSkipped(
  { reason, kind, name, namespace }: TerminatingFields['leftOut'][number],
  { terminating = [], skipsTerminating }: TerminatingFields,
): boolean {
  const namespaceName = kind === 'Namespace' ? name : namespace;
  return skipsTerminating === true && reason === 'terminating' && terminating.includes(namespaceName ?? '');
}
