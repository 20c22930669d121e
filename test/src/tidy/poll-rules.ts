import { parseAst } from 'vitest/node';
import type { Rule } from './structure-rules.ts';

interface SyntaxNode {
  type: string;
  start: number;
  end: number;
  [field: string]: unknown;
}

const POLL = /^(?:eventually|expect\.poll|\w+\.until)$/;
/** Matches functions and methods that start a process. The rule also finds functions in the same file that call them. */
const STARTS_PROCESS =
  /(?:^|\.)(?:runCli|runCliOk|startCli|runEtcdctl|runEtcdutl|etcdctl|kubectl|helm|spawn\w*|execFile\w*)$|\brepository\.(?:backUp|run|json|boot)$/;

/** Forbids starting a process on each attempt of a poll, because that takes CPU time from the work that the test is waiting for. */
export const noPollStartsProcess: Rule = (files) =>
  files
    .filter(({ path, text }) => /^test\/src\/.+\.ts$/.test(path) && /\b(?:eventually|poll|until)\(/.test(text))
    .flatMap(({ path, text }) =>
      pollsWithProcess(text).map(
        ({ start }) =>
          `${path}:${text.slice(0, start).split('\n').length} polls with a process; request the task, or ask with Keys, Repository or Tasks`,
      ),
    );

function pollsWithProcess(text: string): SyntaxNode[] {
  const nodes = walk(parseAst(text, { lang: 'ts' }));
  const nameOf = (node: unknown): string => {
    const { start, end } = node as SyntaxNode;
    return text.slice(start, end).replace(/^this\./, '');
  };
  const functions = nodes.flatMap((node) => {
    if (node.type === 'FunctionDeclaration') return { name: nameOf(node['id']), body: node };
    const body = (node['init'] ?? node['value']) as SyntaxNode | undefined;
    return body?.type?.endsWith('FunctionExpression') === true ? { name: nameOf(node['id'] ?? node['key']), body } : [];
  });
  const startsProcess = (name: string, seen: Set<string>): boolean => {
    if (STARTS_PROCESS.test(name)) return true;
    if (seen.has(name)) return false;
    seen.add(name);
    return functions.some((one) => one.name === name && callsProcess(one.body, seen));
  };
  const callsProcess = (code: SyntaxNode, seen: Set<string>): boolean =>
    code.type === 'Identifier'
      ? startsProcess(nameOf(code), seen)
      : walk(code).some((node) => node.type === 'CallExpression' && startsProcess(nameOf(node['callee']), seen));
  return nodes
    .filter((node) => node.type === 'CallExpression' && POLL.test(nameOf(node['callee'])))
    .filter((poll) => (poll['arguments'] as SyntaxNode[]).some((argument) => callsProcess(argument, new Set())));
}

function walk(value: unknown, found: SyntaxNode[] = []): SyntaxNode[] {
  if (typeof value !== 'object' || value === null) return found;
  if ('type' in value) found.push(value as SyntaxNode);
  for (const child of Object.values(value)) walk(child, found);
  return found;
}
