import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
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
  entrypoint?: string[];
  pull_policy?: string;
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

test('no probe of Kubernetes can leave an orphan, because the pods of NATS and etcd have no init', () => {
  const commands = texts.flatMap((text) => text.match(/\bexec:.*/g) ?? []);
  expect(commands).toEqual([expect.stringContaining('"bash" "-c" $script "nats-started"')]);
  // That script starts no child process: it has only built-in commands, and no pipe, subshell or background job.
  const script = readFileSync(join(ROOT, 'deploy/helm/etcd-ops/files/nats-started.sh'), 'utf8').replaceAll(
    /^#.*/gm,
    '',
  );
  const statements = script.split(/\n|\|\||^ +\*.*\) /m).flatMap((one) => one.trim() || []);
  const builtIn = /^(?:exec \d<>|printf |read |exit |case |esac|\[ )(?:[^|&;(`]|[<>]&\d|;;$)*$/;
  expect(statements.filter((one) => !builtIn.test(one))).toEqual([]);
});

test('each service knows the name of its machine', () => {
  const services = containers.filter(([, { command }]) => command?.[0] === 'service');
  expect(new Set(services.map(([, { uts }]) => uts))).toEqual(new Set(['host']));
});

test('NATS frees memory before it reaches its limit', () => {
  const [, nats] = containers.find(([name]) => name === 'nats')!;
  const limits = [nats.environment?.['GOMEMLIMIT'], nats.mem_limit];
  const [soft, hard] = limits.map((text = '') => {
    const [, size, unit] = /:-(\d+)([mg])/i.exec(text)!;
    return Number(size) * (unit!.toLowerCase() === 'g' ? 1_024 : 1);
  });
  expect(soft! / hard!).toBeLessThanOrEqual(0.8);
});

test.for([
  ['restorer', 'ETCD_OPS_UNDELETE_AUTH_DIR'],
  ['gateway', 'ETCD_OPS_GATEWAY_WRITER_NKEY_FILE'],
] as const)('only a yes in ETCD_OPS_CONSOLE_WRITES gives the %s its %s', async ([service, variable]) => {
  await using bin = tempDir();
  writeFileSync(bin.file('etcd-ops'), `#!/bin/sh\necho "$* $${variable}"`, { mode: 0o755 });
  const [, { entrypoint = [], command = [], environment }] = containers.find(([name]) => name === service)!;
  const [shell, ...words] = [...entrypoint, ...command].map((word) => word.replaceAll('$$', () => '$'));
  const mayWrite = (value: string): boolean => {
    const env = { ...environment, PATH: `${bin.path}:/usr/bin:/bin`, CONSOLE_WRITES: value };
    return execFileSync(shell!, words, { env, encoding: 'utf8' }).startsWith(`service ${service} /`);
  };
  const yes = ['yes', 'YES', '1', 'true', 'on'];
  expect([...yes, 'no', 'No', '0', 'false', 'off', '', 'never'].filter(mayWrite)).toEqual(yes);
});

test('in the demonstration, only the service that builds our image may pull it', () => {
  const text = readFileSync(join(ROOT, 'deploy/compose/compose.examples.yaml'), 'utf8');
  const { services } = parse(text, { merge: true }) as { services: Record<string, Container> };
  const ours = containers.filter(
    ([name, { image }]) => image!.includes('etcd-ops:local') && !['backup', 'restore'].includes(name),
  );
  expect(ours.map(([name]) => name).filter((name) => services[name]?.pull_policy !== 'never')).toEqual(['nats-config']);
});
