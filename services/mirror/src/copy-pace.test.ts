import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { CopyPace } from './copy-pace.ts';

test('a copy runs at full speed, and at half of the time while another client writes', () => {
  const clock = new ManualClock();
  const pace = new CopyPace(10, clock);
  const answered = (revision: number, tookMs = 3): number[] => [pace.answered(revision, tookMs), pace.atOnce];
  for (let sent = 0; sent < 3; sent++) pace.sending();
  expect([answered(13), answered(11), answered(12)].flat()).toEqual([0, 4, 0, 4, 0, 4]);
  pace.sending();
  expect(answered(15)).toEqual([3, 1]);
  pace.sending();
  expect(answered(16, 500)).toEqual([20, 1]);
  clock.skip(5_000);
  pace.sending();
  expect(answered(17)).toEqual([0, 4]);
});
