import { expect, test } from 'vitest';
import { PauseDetector } from './pause-detector.ts';

const ms = (second: number): number => 1_000_000 + second * 1_000;

/** A watch that has received revision 10 at second 0. */
function watching() {
  const detector = new PauseDetector();
  detector.connected({ revision: 10, atMs: ms(0) });
  return {
    detector,
    /** Runs the check of each second, and returns the first second at which it wanted etcd to be asked. */
    run: (from: number, to: number, { received = 10, isHeldUp = false } = {}): number | undefined => {
      const seconds = Array.from({ length: to - from + 1 }, (_, index) => from + index);
      return seconds.filter((second) => detector.check({ received, isHeldUp }, ms(second)))[0];
    },
    /** Returns the second after which a revision that arrives now was written. */
    receive: (revision: number, second: number): number => (detector.receiving(revision, ms(second)) - ms(0)) / 1_000,
  };
}

test('an undisturbed watch is current without polls', () => {
  const { run, receive } = watching();
  expect([run(1, 60), receive(11, 60.5)]).toEqual([undefined, 60]);
});

test('a frozen process was last current at its last poll, and is current again at the next one', () => {
  const { detector, run, receive } = watching();
  run(1, 9);
  detector.asking(ms(9))(10);
  run(10, 11);
  expect([run(40, 40), receive(11, 40)]).toEqual([40, 9]);
  detector.asking(ms(40))(20);
  expect([receive(20, 41), receive(21, 41)]).toEqual([9, 40]);
  expect([run(41, 60, { received: 21 }), receive(22, 60)]).toEqual([undefined, 60]);
});

test('a received revision shows that a busy capture was current', () => {
  const { run, receive } = watching();
  run(1, 20);
  receive(11, 20.5);
  expect(receive(12, 50)).toBe(20);
});

test.for<[string, (detector: PauseDetector) => unknown, boolean]>([
  ['a poll is not answered', (detector) => detector.asking(ms(5.5)), false],
  ['a poll shows a revision that the watch does not deliver', (detector) => detector.asking(ms(5.5))(11), false],
  ['the watch is held up', () => undefined, true],
])('only the polls count after %s', ([, disturb, isHeldUp]) => {
  const { detector, run, receive } = watching();
  run(1, 5);
  disturb(detector);
  expect([run(6, 30, { isHeldUp }), receive(11, 30)]).toEqual([7, 0]);
});

test('a later answer ends the doubt about an earlier poll', () => {
  const { detector, run, receive } = watching();
  const answerFirst = detector.asking(ms(0));
  detector.asking(ms(1))(10);
  answerFirst(10);
  expect([run(2, 30), receive(11, 30)]).toEqual([undefined, 30]);
});

test('a member that lags behind does not hide a known revision', () => {
  const { detector, run, receive } = watching();
  detector.asking(ms(1))(12);
  detector.asking(ms(20))(10);
  expect([receive(11, 21), receive(13, 21)]).toEqual([0, 20]);
  run(21, 21, { received: 15 });
  detector.asking(ms(30))(10);
  expect(receive(15, 31)).toBe(20);
});

test('a new watch repeats revisions with the times of the first attempt, and forgets another cluster', () => {
  const { detector, run, receive } = watching();
  detector.asking(ms(1))(15);
  detector.asking(ms(2))(9_000);
  detector.published(10, ms(3));
  detector.connected({ revision: 20, atMs: ms(30) });
  detector.asking(ms(31))(20);
  expect([receive(11, 31), receive(16, 31), receive(21, 31)]).toEqual([0, 1, 31]);
  expect(run(32, 40, { received: 20 })).toBeUndefined();
  expect(receive(20, 40)).toBe(1);
});

test('an answer that arrives late does not replace a newer one', () => {
  const { detector, receive } = watching();
  const answerFirst = detector.asking(ms(1));
  detector.asking(ms(9))(10);
  answerFirst(10);
  expect(receive(11, 30)).toBe(9);
});

test('what was seen before the clock was set back proves nothing', () => {
  const { detector, run } = watching();
  run(1, 5);
  expect([detector.receiving(11, ms(-60)), detector.receiving(11, ms(4))]).toEqual([0, ms(0)]);
  expect(detector.currentBefore(11, ms(60))).toBe(ms(0));
});

test('a long pause keeps its start', () => {
  const { detector, receive } = watching();
  for (let second = 1; second <= 1_000; second++) detector.asking(ms(second))(10 + second);
  expect([receive(11, 1_001), receive(1_011, 1_001)]).toEqual([0, 1_000]);
});
