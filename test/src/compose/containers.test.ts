import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from './docker.ts';

interface Container {
  image?: string;
  init?: boolean;
  uts?: string;
  mem_limit?: string;
  environment?: Record<string, string>;
  command?: string[];
}

const texts = globSync(['docker-compose.yml', 'deploy/**/*.{yaml,yml,tpl}'], { cwd: ROOT }).map((path) =>
  readFileSync(join(ROOT, path), 'utf8'),
);
const containers = texts
  .filter((text) => /^services:/m.test(text))
  .map((text) => parse(text, { merge: true, maxAliasCount: -1 }) as { services: Record<string, Container> })
  .flatMap(({ services }) => Object.entries(services))
  .filter(([, { image }]) => image !== undefined);

test("each container of Compose has an init, because a health check with BusyBox's timeout leaves an orphan", () => {
  expect(containers.map(([name]) => name)).toEqual(expect.arrayContaining(['nats', 'etcd-1', 'backup']));
  expect(containers.filter(([, { init }]) => init !== true).map(([name]) => name)).toEqual([]);
});

test('no probe of Kubernetes starts a process, because the pods of NATS and etcd have no init', () => {
  const kinds = texts.flatMap((text) => text.match(/\b(?:httpGet|exec):/g) ?? []);
  expect(new Set(kinds)).toEqual(new Set(['httpGet:']));
});

test('each service knows the name of its machine', () => {
  const services = containers.filter(([, { command }]) => command?.[0] === 'service');
  expect(new Set(services.map(([, { uts }]) => uts))).toEqual(new Set(['host']));
});

test('NATS frees memory before it reaches its limit', () => {
  const [, nats] = containers.find(([name]) => name === 'nats')!;
  const limits = [nats.environment?.['GOMEMLIMIT'], nats.mem_limit];
  const [soft, hard] = limits.map((text = '') => Number(/:-(\d+)m/i.exec(text)?.[1]));
  expect(soft! / hard!).toBeLessThanOrEqual(0.8);
});
