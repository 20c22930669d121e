// A race that loses a write once in ten runs passes two repeats, so a failure that may show wrong or lost data is never excused. Thousands
// of assertions compare data, and a mark on each would be forgotten. So each one counts, unless it is seen to judge something else.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ownFrames, withCauses, type ReportedError } from './test-errors.ts';

/** The product itself has found damage or a loss. 4 is the exit code for damage, and 11 that of a failed proof. */
const REPORTED_LOSS =
  /_DAMAGED|_MISMATCH|PROOF_FAILED|NEWEST_NOT_RESTORABLE|KEYS_LOST|ETCD_CORRUPT|lies in a gap|(?:ended with|exit code|expected|"exitCode":) (?:4|11)\b/;

/** The words of a message or of an assertion that speak of data. */
const DATA =
  /\b(?:data|keys|values?|rows?|revisions?|hash(?:es)?|leases?|backups|captured|restored|stands at|lost|loss|missing|wrong|differs?|different|mismatch|corrupt|damaged)\b/;

/** What an assertion can judge instead of data: how a command ended, what was logged or shown, and how soon or how often something happened. */
const CONDUCT =
  /\b(?:exit code|stderr|errors|logs?|logged|complaints|warnings|problems|health|ready|metrics?|leader|running|page|ms|seconds|elapsed|now|attempts?|runs|calls|requests)\b/;

/** The oracles of the drills throw plain errors in their own words, so only a server that did not answer is excused there. */
const DRILL = /\.chaos\.test\.ts$|\/drill\/|\/exactness\//;
const NO_ANSWER = /timed out|timeout|deadline|within \d+ s|_UNREACHABLE|no.leader|ECONN|EADDRINUSE|socket hang up/i;

/** Returns whether this error of a test file may show wrong or lost data. */
export function mayBeOfData(file: string, first: ReportedError): boolean {
  const errors = withCauses(first);
  const { code, message = '' } = errors.at(-1)!;
  return errors.some(speaksOfData) || (DRILL.test(file) && !NO_ANSWER.test(`${String(code)} ${firstLine(message)}`));
}

function speaksOfData(error: ReportedError): boolean {
  const { name, code, message = '', diff } = error;
  if (REPORTED_LOSS.test([code, message, diff].join('\n'))) return true;
  const isAssertion = name === 'AssertionError' || 'expected' in error;
  // Further lines hold the logs of servers, which use all these words.
  if (!isAssertion) return DATA.test(firstLine(message).toLowerCase().replaceAll(PATH_OR_FLAG, ''));
  const words = assertionOf(error)
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, ' ')
    .toLowerCase();
  return DATA.test(words) || !CONDUCT.test(words);
}

const PATH_OR_FLAG = /(?<=\s)(?:--|\/)\S+/g;
const TEXT_LITERAL = /'[^'\n]*'|"[^"\n]*"|`[^`]*`/g;
/** The second argument of `expect` is only printed, and is often a log. */
const PRINTED_ARGUMENT = /,\s*[\w.]+(?:\([^()]*\)[\w.]*)*,?\s*\)(?=\s*\.(?:not|to|resolves|rejects))/;

/** Returns the source of the `expect` statement that has failed, without its texts. It is empty if it cannot be found. */
function assertionOf(error: ReportedError): string {
  const [, place, line] = /((?:file:\/\/)?\/.*):(\d+):\d+\)?$/.exec(ownFrames(error)[0] ?? '') ?? [];
  const path = place?.startsWith('file:') ? fileURLToPath(place) : place;
  if (path === undefined || !existsSync(path)) return '';
  const lines = readFileSync(path, 'utf8').split('\n');
  // The stack names the line of the matcher, and the statement can begin above it and end below it.
  const before = lines
    .slice(0, Number(line) - 1)
    .join('\n')
    .split(/;$/m)
    .at(-1)!;
  const after = lines
    .slice(Number(line) - 1)
    .join('\n')
    .split(/;$/m, 1)[0]!;
  const statement = /\bexpect[\s.(].*/s.exec(`${before}\n${after}`)?.[0] ?? '';
  return statement.replaceAll(TEXT_LITERAL, '').replace(PRINTED_ARGUMENT, ')');
}

function firstLine(message: string): string {
  return message.split('\n', 1)[0]!;
}
