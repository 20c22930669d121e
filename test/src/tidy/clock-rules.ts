import type { Rule } from './structure-rules.ts';

const PRODUCT = /^(?:packages|services)\/(?!console\/)(?!.*(?:\.test\.|\/testing\/)).+\.ts$/;
/** A date for someone else, such as a stored expiry or the deadline of a gRPC call, is a field or an argument, and does not match. */
const WALL_DEADLINE = / = (?:Date|systemClock|[\w.#]*\bclock)\.now\(\) \+ /;

/** A clock that is set would stretch such a wait, or end it early. */
export const noDeadlineFromWallClock: Rule = (files) =>
  files
    .filter(({ path }) => PRODUCT.test(path))
    .flatMap(({ path, text }) =>
      text
        .split('\n')
        .flatMap((line, index) =>
          WALL_DEADLINE.test(line)
            ? `${path}:${index + 1} takes a deadline from the wall clock; use pollUntil or monotonicMs`
            : [],
        ),
    );
