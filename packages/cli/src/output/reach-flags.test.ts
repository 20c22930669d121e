import { expect, test } from 'vitest';
import { reachFlags } from './reach-flags.ts';

test('a printed command repeats where cluster and backups are, and no password', () => {
  const line = 'members -e a:1 --hash --bucket=/b --user root:pw --password pw --nats nats://u:pw@n:4222 -o json';
  expect(reachFlags([], [...line.split(' '), '--insecure-skip-tls-verify']).join(' ')).toBe(
    '--endpoints a:1 --bucket /b --etcd-username root --nats nats://n:4222 --insecure-skip-tls-verify',
  );
});

test('only the same recovery goes on with the past of the bucket', () => {
  const line = ['recover', 'quorum', '--store-as-of', '2026-11-20T06:00:00Z'];
  expect(reachFlags(['recover', 'quorum'], line)).toEqual(line.slice(2));
  expect(reachFlags(['recover', 'space'], line)).toEqual([]);
});

test.each([
  'cluster --store-as-of 2026-11-20T06:00:00Z --keep-history all --quota-backend-bytes 8GiB --temp-dir /big',
  'undo --temp-dir /big',
])('the command that continues `recover %s` builds the same data in the same place', (typed) => {
  const line = ['recover', ...typed.split(' ')];
  expect(reachFlags([...line.slice(0, 2), '--resume'], line)).toEqual(line.slice(2));
});

test('the command that puts the old data back names no user', () => {
  const line = 'recover cluster --user root:pw --bucket /b'.split(' ');
  expect(reachFlags(['recover', 'undo'], line)).toEqual(['--bucket', '/b']);
});

test.each([
  ['--insecure-skip-tls-verify false', '--insecure-skip-tls-verify=false'],
  ['--insecure-transport Off', '--insecure-transport=Off'],
  ['--insecure-transport=false', '--insecure-transport=false'],
  ['--no-insecure-transport', '--no-insecure-transport'],
  ['--insecure-transport m3', '--insecure-transport'],
])('a printed command keeps the meaning of %s', (typed, printed) => {
  expect(reachFlags([], ['members', ...typed.split(' ')])).toEqual([printed]);
});
