import type { LocalizedText } from '@etcd-ops/texts';
import { isAlias, isCollection, isNode, isPair, type Document } from 'yaml';

/** An error that explains to the user why a valid YAML document cannot be converted to data. */
export class NoPlainValue extends Error {
  readonly remedy = {
    en: 'Repeat the value wherever it is needed, instead of using a YAML *alias and &anchor.',
    zh: '请在需要的位置直接写出该值，不要使用 *alias 和 &anchor。',
  };
  readonly said: LocalizedText;

  constructor(said: LocalizedText) {
    super(said.en);
    this.said = said;
  }
}

/**
 * The maximum number of keys and values after aliases are expanded. It allows 100 for each of 10,000 clusters. The YAML library's own
 * limit is unsuitable, because it allows only 100 uses of an anchor.
 */
const VALUES_MAX = 1_000_000;

/** Converts the document to data. Throws NoPlainValue for aliases that are undefined, circular, or would exceed the size limit. */
export function plainValue(document: Document.Parsed): unknown {
  if (sizeOf(document.contents, new Map()) > VALUES_MAX) {
    throw new NoPlainValue({
      en: 'its nested aliases expand to an enormous size',
      zh: '别名层层嵌套，展开后过大',
    });
  }
  // -1 turns off the library's own limit.
  return document.toJS({ maxAliasCount: -1 });
}

/**
 * Counts the values in a node with its aliases expanded. `anchors` has the size of each anchor, or undefined while that anchor is being
 * counted.
 */
function sizeOf(node: unknown, anchors: Map<string, number | undefined>): number {
  if (isPair(node)) return sizeOf(node.key, anchors) + sizeOf(node.value, anchors);
  if (isAlias(node)) {
    if (!anchors.has(node.source)) {
      throw new NoPlainValue({
        en: `the YAML alias *${node.source} has no anchor before it`,
        zh: `*${node.source} 之前没有对应的锚点`,
      });
    }
    const size = anchors.get(node.source);
    if (size === undefined) {
      throw new NoPlainValue({
        en: 'a YAML alias is circular, because it is used inside the value that it refers to',
        zh: '别名引用了包含它自身的值',
      });
    }
    return size;
  }
  if (!isNode(node)) return 1;
  if (node.anchor !== undefined) anchors.set(node.anchor, undefined);
  const items: readonly unknown[] = isCollection(node) ? node.items : [];
  const size = items.reduce((sum: number, item) => sum + sizeOf(item, anchors), 1);
  if (node.anchor !== undefined) anchors.set(node.anchor, size);
  return size;
}
