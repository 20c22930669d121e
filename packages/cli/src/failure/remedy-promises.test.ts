import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const PROMISE =
  /\b(?:resumes?|restarts?|reconnects?|retries|takes over|continues?)\b[^.]* automatically|automatically (?:continue|resume|restart|retrie|start)|\b(?:is|are|be) retried|daemon retries|自动(?:重试|继续|恢复|重新连接|重启|故障转移|开始)|(?<!不)会重试/i;
/** The files that word errors: those that create one, and the tables of the general remedies. */
const WORDS_ERRORS = /new EtcdOpsError\(|EtcdOpsError\.relayed\(|extends EtcdOpsError|ErrorCodeFacts|FailureSentences/;

test('no error promises that the work resumes or is retried, because a command exits after it', () => {
  const paths = globSync('{packages,services}/*/src/**/*.ts', { cwd: ROOT }).filter(
    (path) => !path.endsWith('.test.ts'),
  );
  const sources = paths.map((path) => readFileSync(join(ROOT, path), 'utf8')).filter((text) => WORDS_ERRORS.test(text));
  const texts = sources.flatMap((text) => text.split('\n')).filter((line) => !/^\s*(?:\/\/|\/?\*)/.test(line));
  expect(texts.join()).toContain('The cluster has no leader.');
  expect(texts.filter((line) => PROMISE.test(line))).toEqual([]);
});
