/** Runs a step that may fail, such as reading another user's file, and returns undefined if it does. */
export function orUndefined<Result>(step: () => Result): Result | undefined {
  try {
    return step();
  } catch {
    return undefined;
  }
}
