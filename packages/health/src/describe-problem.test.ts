import { readFileSync } from 'node:fs';
import { failureOf } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { describeProblem } from './describe-problem.ts';
import { sampleProblems } from './testing/sample-problems.ts';

const ROOT = new URL('../../../', import.meta.url);

function anchorsOf(page: string): string[] {
  const headings = readFileSync(new URL(page, ROOT), 'utf8').match(/^#+ .*$/gm) ?? [];
  return headings.map(
    (heading) =>
      /<a id="([^"]+)">/.exec(heading)?.[1] ??
      heading
        .replaceAll(/^#+ |[^\w -]/g, '')
        .replaceAll(' ', '-')
        .toLowerCase(),
  );
}

test.for(sampleProblems())('$id has one sentence, advice, and a section of the manual in each language', (problem) => {
  const en = describeProblem(problem, { language: 'en', cluster: 'prod' });
  const zh = describeProblem(problem, { language: 'zh', cluster: 'prod' });
  expect(en.message.split(/(?<=\.) /)).toEqual([expect.stringMatching(/\.$/)]);
  expect(zh.message).toMatch(/^[^。]*\p{Script=Han}[^。]*。$/u);
  expect([en.advice.at(-1), zh.advice.at(-1)]).toEqual([':', '：']);
  expect(JSON.stringify([en, zh])).not.toMatch(/undefined|NaN/);
  for (const { manual } of [en, zh]) {
    const [page = '', anchor] = manual.split('#');
    expect(anchorsOf(page)).toContainEqual(anchor ?? expect.any(String));
  }
});

test('the command of an alarm names the cluster once, and gets the flags that lead there', () => {
  const command = ['etcd-ops', 'undelete', '--namespace', 'shop', '--cluster-name', 'prod'];
  const options = { language: 'en', cluster: 'prod', flags: () => ['--nats', 'nats://a'] } as const;
  expect(describeProblem({ id: 'deletion', facts: { command } }, options).command).toEqual([
    ...command,
    '--nats',
    'nats://a',
  ]);
});

test.each([
  [3, 'members'],
  [1, 'recover'],
])('an unknown quorum with %i of 3 answers leads to %s', (answering, advised) => {
  const facts = { voters: 3, answering, members: [] };
  expect(describeProblem({ id: 'quorum-unknown', facts }, { language: 'en' }).command[1]).toBe(advised);
});

test('a command that names its cluster gets no second --cluster-name', () => {
  const refusal = new EtcdOpsError('REPOSITORY_IN_USE', {
    message: 'It is fenced',
    remedy: (say) => `Run ${say.command('cluster', 'edit', '--cluster-name', 'prod')} or ${say.command('list')}.`,
  });
  const problem = { id: 'not-captured', facts: { failure: { of: 'capture', ...failureOf(refusal) } } } as const;
  expect(describeProblem(problem, { language: 'en', cluster: 'prod' }).advice).toContain(
    '`etcd-ops cluster edit --cluster-name prod` or `etcd-ops list --cluster-name prod`',
  );
});

test.for([
  [{}, /^It is unknown whether the backups contain/],
  [{ differs: true }, /are not in the backups/],
] as const)('changes that were set aside with %j are described as %s', ([more, words]) => {
  const facts = { host: 'cp1', path: '/aside', isBacklog: true, ...more };
  const { message } = describeProblem({ id: 'nats-set-aside', facts }, { language: 'en', cluster: 'prod' });
  expect(message).toMatch(words);
});
