import { ERROR_CODES } from '@etcd-ops/core';
import { describeProblem, type HealthProblem } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import { expect, test } from 'vitest';

const ENGLISH = 'The server at 10.0.0.7:9000 did not accept the file /srv/a.db';
/** Matches English prose, as opposed to a term or a command. */
const PROSE = /did not accept|\b(?:the|is|are|was|has|not|of) [a-z]+ [a-z]+/i;

/** Returns a problem with each form of error that services report in its facts. */
function withErrors({ id, facts }: HealthProblem): HealthProblem[] {
  const failures = [...Object.keys(ERROR_CODES), 'OF_A_LATER_VERSION'].map((code) => ({
    of: 'full',
    code,
    message: ENGLISH,
    remedy: ENGLISH,
  }));
  const field = ['etcd-unreachable', 'machine-unable', 'lease-refused'].includes(id) ? 'reason' : 'failure';
  const texts = ['reason', 'later'].filter((name) => typeof (facts as Record<string, unknown>)[name] === 'string');
  const variants = [
    {},
    ...failures.map((failure) => ({ [field]: failure })),
    ...texts.map((name) => ({ [name]: ENGLISH })),
    ...(id === 'proof-failed' ? [{ reason: { en: ENGLISH, zh: ENGLISH } }] : []),
  ];
  return variants.map((variant) => ({ id, facts: { ...facts, ...variant } }) as HealthProblem);
}

test.for(sampleProblems())('$id has no English sentence in Chinese, and keeps addresses and paths', (sample) => {
  for (const problem of withErrors(sample)) {
    const { message, advice } = describeProblem(problem, { language: 'zh' });
    expect(message).not.toMatch(/undefined|NaN/);
    expect(`${message}${advice}`.replaceAll(/`[^`]*`/g, '')).not.toMatch(PROSE);
    if (describeProblem(problem, { language: 'en' }).message.includes(ENGLISH)) {
      expect(message).toMatch(/10\.0\.0\.7:9000.*\/srv\/a\.db/);
    }
  }
});
