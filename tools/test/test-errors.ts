import { stripVTControlCharacters } from 'node:util';

/** An error as vitest passes it from a worker: a plain object with the properties of the original. */
export interface ReportedError {
  readonly message?: string;
  readonly name?: string;
  readonly stack?: string;
  readonly [property: string]: unknown;
}

/** Returns an error and all that it wraps: its cause, the parts of an `AggregateError`, and both halves of a `SuppressedError`. */
function withCauses(first: ReportedError): ReportedError[] {
  const found = new Set([first]);
  for (const { cause, errors, error, suppressed } of found) {
    for (const inner of [cause, errors, error, suppressed].flat()) {
      if (typeof inner === 'string') found.add({ message: inner });
      else if (typeof inner === 'object' && inner !== null) found.add(inner as ReportedError);
    }
  }
  return [...found];
}

/** Returns the lines of a stack that lie in our own files. */
function ownFrames({ stack = '' }: ReportedError): string[] {
  return stack.split('\n').filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !/node_modules|\bnode:/.test(line));
}

export function wholeError(first: ReportedError): string {
  const texts = withCauses(first).map((error) => {
    const { name = 'Error', message = '', code, diff } = error;
    const head = `${name}${typeof code === 'string' ? ` [${code}]` : ''}: ${message}`.trimEnd();
    return [head, ...(typeof diff === 'string' ? [diff] : []), ...ownFrames(error)].join('\n');
  });
  return stripVTControlCharacters(texts.join('\nCaused by '));
}
