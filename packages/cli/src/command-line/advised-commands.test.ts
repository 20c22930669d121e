import { describeProblem } from '@etcd-ops/actions/health';
import { sampleProblems } from '@etcd-ops/actions/health/testing';
import { expect, test } from 'vitest';
import { loadCommand } from '../commands/load-command.ts';
import { reachFlags } from '../output/reach-flags.ts';
import { readCommandLine } from './command-line.ts';
import { readCall } from './testing/read-call.ts';

const TYPED = [
  'check --bucket /backups --endpoints https://a:2379 --insecure-skip-tls-verify --max-age 1h',
  'status --bucket s3://backups/etcd --state-dir /state --verbose',
  'status --nats nats://a:4222 --nats-user operator --nats-ops-user operator-ops -o json',
];

test.for(sampleProblems())(
  'the command of $id is accepted with the flags that status and check add',
  async (problem) => {
    for (const typed of TYPED) {
      const call = await readCall(typed);
      const flags = (words: readonly string[]): string[] => reachFlags(words, call);
      const cluster = ['service-missing', 'nats-empty'].includes(problem.id) ? undefined : 'prod';
      const [, name, ...args] = describeProblem(problem, { language: 'en', cluster, flags }).command;
      await expect(readCommandLine(await loadCommand(name!), args, {}), args.join(' ')).resolves.toMatchObject({
        kind: 'run',
      });
    }
  },
);
