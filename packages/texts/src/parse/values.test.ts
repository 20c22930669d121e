import { homedir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { parseEndpoints } from './endpoints.ts';
import { parsePath } from './paths.ts';
import { ValueError } from '../usage-error.ts';
import { parseBytes, parseClusterName, parseCount, parseDuration, parseList } from './values.ts';

test.each([
  ['10s', 10_000],
  ['10 s', 10_000],
  ['10 sec', 10_000],
  ['1 minute 30 seconds', 90_000],
  ['1H', 3_600_000],
  ['2d', 172_800_000],
  ['5分钟', 300_000],
  ['500 ms', 500],
  ['1w', 7 * 86_400_000],
  ['1mo', 30 * 86_400_000],
  ['1y', 365 * 86_400_000],
  ['两周', 14 * 86_400_000],
  ['3日', 3 * 86_400_000],
  ['2时', 7_200_000],
  ['PT1M', 60_000],
  ['0', 0],
])('the duration %s', (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
});

test.each(['10', '10s and more', '-1s', '-P1D', '1 fortnight', ''])('%j is not a duration', (text) => {
  expect(() => parseDuration(text)).toThrow(/looks like 10s/);
});

test('a capital M is refused, because it may mean minutes or months', () => {
  expect(() => parseDuration('1M')).toThrow(/ambiguous/);
});

test('a list takes Chinese commas, except inside Chinese names', () => {
  expect(parseList('deploy， svc、cm,')).toEqual(['deploy', 'svc', 'cm']);
  expect(parseList('/备份、旧,/新')).toEqual(['/备份、旧', '/新']);
});

test('sizes and counts', () => {
  expect(['10 MB', '10MiB', '10,485,760', '1 T'].map(parseBytes)).toEqual([1e7, 10_485_760, 10_485_760, 1e12]);
  expect(() => parseBytes('ten MB')).toThrow('A size looks like');
  expect(['1_000_000', '1 000', '1,184,467'].map(parseCount)).toEqual([1_000_000, 1000, 1_184_467]);
  // A point separates thousands in some countries and decimals in others.
  expect(() => parseCount('184.467')).toThrow(ValueError);
});

describe('endpoints', () => {
  test.each([
    ['a:2379/', ['a:2379']],
    ['HTTP://a:2379', ['http://a:2379']],
    ['https://a:2379;https://b:2379/', ['https://a:2379', 'https://b:2379']],
    ['a:1, b:1\nc:1', ['a:1', 'b:1', 'c:1']],
    ['["http://a:1", "http://b:1"]', ['http://a:1', 'http://b:1']],
    ['[::1]:2379', ['[::1]:2379']],
    ['https://[127.0.0.1]:2379,[10.0.0.2]:2379', ['https://127.0.0.1:2379', '10.0.0.2:2379']],
    ['[::ffff:10.0.0.2]:2379', ['[::ffff:10.0.0.2]:2379']],
    ['a', ['a']],
  ])('%j', (text, endpoints) => {
    expect(parseEndpoints(text)).toEqual(endpoints);
  });

  test.each([
    ['', /No endpoint is given/],
    [' , ', /No endpoint is given/],
    ['unix:///run/etcd.sock', /is a Unix socket/],
    ['tcp://a:2379', /begins with tcp:/],
    ['a:0', /from 1 to 65535/],
    ['a:2379/v3', /is not an endpoint/],
    ['http:a:2379', /is not an endpoint/],
    ['::1:2379', /is not an endpoint/],
  ])('%j is refused', (text, reason) => {
    expect(() => parseEndpoints(text)).toThrow(ValueError);
    expect(() => parseEndpoints(text)).toThrow(reason);
  });

  test('a password in an endpoint is not repeated', () => {
    const error = ((): unknown => {
      try {
        return parseEndpoints('http://root:geheim@a:2379');
      } catch (thrown) {
        return thrown;
      }
    })();
    expect(error).toMatchObject({ isSecret: true, message: expect.not.stringContaining('geheim') as string });
  });
});

test('paths', () => {
  expect(parsePath('~')).toBe(homedir());
  expect(parsePath('~/backups')).toBe(`${homedir()}/backups`);
  expect(parsePath('${HOME}/backups')).toBe(`${homedir()}/backups`);
  expect(parsePath('file:///var/my%20backups')).toBe('/var/my backups');
  for (const path of ['./~/backups', 'a~b', '/x/$y', '-', './s3:/b']) expect(parsePath(path)).toBe(path);
  expect(() => parsePath('$BACKUPS/etcd')).toThrow(/\$BACKUPS is not expanded by etcd-ops/);
  expect(() => parsePath('~no-such-user/x')).toThrow(/is not expanded by etcd-ops/);
  expect(() => parsePath('s3://b/p')).toThrow(/not a URL/);
  expect(() => parsePath('file://host/x')).toThrow(/must name a path on this host/);
  expect(() => parsePath('a\nb')).toThrow(/control character U\+000A/);
});

test('names of clusters', () => {
  expect(parseClusterName('prod/')).toBe('prod');
  expect(parseClusterName('Gae\u0308')).toBe('Ga\u00EB');
  expect(parseClusterName("bob's")).toBe("bob's");
  for (const name of ['pr"od', "'prod", 'a\tb', '']) expect(() => parseClusterName(name), name).toThrow(ValueError);
});
