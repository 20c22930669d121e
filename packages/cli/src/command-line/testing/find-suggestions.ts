import { parseAst } from 'vitest/node';

/** Stands for a word that is only known when the program runs. */
export const UNKNOWN = 'UNKNOWN';

export interface Suggestion {
  /** A `command` gets connection flags. A `quote` is shown as it is written, and may only name a command or a flag. */
  kind: 'command' | 'quote' | 'option';
  words: string[];
  line: number;
}

interface SyntaxNode {
  type: string;
  start: number;
  name?: string;
  value?: unknown;
  key?: SyntaxNode;
  id?: SyntaxNode;
  callee?: SyntaxNode;
  property?: SyntaxNode;
  arguments?: SyntaxNode[];
  elements?: (SyntaxNode | null)[];
  quasis?: { value: { cooked: string } }[];
}

/** Lists of words are commands where they have such a name, or are given to or returned by such a function. */
const COMMAND_NAME = /^(?:command|words|runCommand|rejoin\w+)$/;
const OTHER_PROGRAMS = new Set(['etcd', 'etcdctl', 'kubectl', 'kubeadm', 'nats', 'sudo']);
/** Matches a command in backquotes, and a text that is a command with a flag. */
const QUOTED = /`(?:sudo )?etcd-ops ([a-z][^`]*)`|^\s*(?:sudo )?etcd-ops ([a-z-]+(?: \S+)? --?[a-z].*)$/g;

/** Finds the commands and options of etcd-ops that a source file suggests. */
export function findSuggestions(source: string, lang: 'ts' | 'tsx' = 'ts'): Suggestion[] {
  const found: Suggestion[] = [];
  const visit = (value: unknown, outerName: string): void => {
    if (typeof value !== 'object' || value === null) return;
    const node = value as SyntaxNode;
    const name = (node.callee?.property ?? node.callee ?? node.key ?? node.id)?.name ?? outerName;
    for (const [kind, words] of suggestionsOf(node, name)) {
      if ((words[0] ?? UNKNOWN) !== UNKNOWN) {
        found.push({ kind, words, line: source.slice(0, node.start).split('\n').length });
      }
    }
    for (const child of Object.values(node)) visit(child, node.elements === undefined ? name : '');
  };
  visit(parseAst(source, { lang }), '');
  return found;
}

function suggestionsOf(node: SyntaxNode, name: string): [Suggestion['kind'], string[]][] {
  if (node.arguments !== undefined && (name === 'command' || name === 'option')) {
    return [[name, wordsOf(node.arguments)]];
  }
  if (node.elements !== undefined) {
    const words = wordsOf(node.elements);
    const at = words.indexOf('etcd-ops');
    if (at >= 0) return textOf(node.elements[at + 1]) === UNKNOWN ? [] : [['quote', words.slice(at + 1)]];
    const first = textOf(node.elements[0]);
    return COMMAND_NAME.test(name) && /^[a-z]/.test(first) && !OTHER_PROGRAMS.has(first) ? [['command', words]] : [];
  }
  return [...textOf(node).matchAll(QUOTED)].map(([, quoted, whole]) => {
    const words = (quoted ?? whole)!.match(/(?:'[^']*'|"[^"]*"|\S)+/g)!;
    const end = words.findIndex((word) => /^[|>#&]/.test(word));
    return ['quote', words.slice(0, end < 0 ? undefined : end).map((word) => word.replaceAll(/['"]/g, ''))];
  });
}

function wordsOf(nodes: readonly (SyntaxNode | null)[]): string[] {
  return nodes.filter((node) => node?.type !== 'SpreadElement').map(textOf);
}

function textOf(node: SyntaxNode | null | undefined): string {
  return (
    node?.quasis?.map(({ value }) => value.cooked).join(UNKNOWN) ??
    (typeof node?.value === 'string' ? node.value : UNKNOWN)
  );
}
