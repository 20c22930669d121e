import { cleanUpFailures, firstFailure, isEtcdOpsError, tryParseJson } from '@etcd-ops/core';
import type { Language } from '@etcd-ops/texts';
import { failureLine, failureTexts } from '@etcd-ops/texts/failures';
import { destination, pino, stdTimeFunctions, type DestinationStream, type Logger as PinoLogger } from 'pino';
import type { LogLevel } from './config/base-settings.ts';
import { logMessage, type LogEventName, type LogFields } from './log-events/index-of-events.ts';
import { REDACTED, Redaction, SECRET_PATHS } from './redaction.ts';
import { RepeatedWarnings } from './repeated-warnings.ts';
import { formatForTerminal } from './terminal-log.ts';

const NOT_IN_PRETTY_LINE = new Set(['level', 'time', 'name', 'service', 'msg', 'pid', 'hostname']);

/** Refuses undeclared fields. TypeScript itself does so only for a literal, and not for a variable or a spread. */
type Only<Declared, Given> = Given & Record<Exclude<keyof Given, keyof Declared>, never>;

/** Writes one line. `log-events` declares its fixed `msg` and its fields. The argument `fields` may be omitted if none is required. */
type Log = <Name extends LogEventName, Given extends LogFields<Name>>(
  event: Name,
  ...fields: object extends LogFields<Name>
    ? [fields?: Only<LogFields<Name>, Given>]
    : [fields: Only<LogFields<Name>, Given>]
) => void;

export interface Logger {
  fatal: Log;
  /** An operator must act. */
  error: Log;
  /** A rare problem that resolves itself. Repeated warnings are suppressed. */
  warn: Log;
  /** Something has changed. */
  info: Log;
  debug: Log;
  child: (fields: Readonly<Record<string, unknown>>) => Logger;
}

export interface LoggerOptions {
  level: LogLevel;
  /** The name of the process, such as `scheduler`, or `etcd-ops` when all services share one process. */
  name: string;
  /** Whether to write human-readable lines instead of JSON. */
  pretty?: boolean;
  /**
   * If this is set together with `pretty`, the log consists of sentences in this language, and routine events are omitted. At the levels
   * debug and trace, no events are omitted.
   */
  forPeople?: Language | undefined;
  redaction?: Redaction;
  /** Default: standard error, written synchronously so that the last line before an exit is never lost. */
  stream?: DestinationStream;
}

export function createLogger(options: LoggerOptions): Logger {
  const redaction = options.redaction ?? new Redaction();
  const stream = options.stream ?? destination({ dest: 2, sync: true });
  const isDebugging = options.level === 'debug' || options.level === 'trace';
  // The language of the log's sentences, or undefined for a log with fields.
  const language = isDebugging ? undefined : options.forPeople;
  const serialize =
    options.pretty === true && language !== undefined
      ? (error: unknown) => errorForPeople(error, language)
      : serializeError;
  const output = pino(
    {
      name: options.name,
      level: options.level,
      base: { name: options.name },
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: { paths: [...SECRET_PATHS], censor: REDACTED },
      serializers: { error: serialize, err: serialize },
      hooks: {
        streamWrite: (line) => redaction.apply(options.pretty === true ? prettyLine(line, language) : line),
      },
    },
    stream,
  );
  return eventLogger(output, new RepeatedWarnings());
}

function eventLogger(output: PinoLogger, warnings: RepeatedWarnings): Logger {
  const atLevel =
    (level: Exclude<keyof Logger, 'child'>): Log =>
    (event: LogEventName, fields?: object) => {
      if (!output.isLevelEnabled(level)) return;
      // `admit` returns undefined to suppress a warning, or else the number of repetitions that were suppressed before it.
      // The field `repeated` tells the reader how many identical warnings were suppressed before this one.
      const repeated =
        level === 'warn' ? warnings.admit(event, { ...output.bindings(), ...fields }, performance.now()) : 0;
      if (repeated === undefined) return;
      output[level]({ event, ...fields, ...(repeated > 0 && { repeated }) }, logMessage(event));
    };
  return {
    fatal: atLevel('fatal'),
    error: atLevel('error'),
    warn: atLevel('warn'),
    info: atLevel('info'),
    debug: atLevel('debug'),
    child: (fields) => eventLogger(output.child(fields), warnings),
  };
}

const CAUSES_MAX = 5;

/** Converts an error for the log, together with any errors that occurred during the cleanup after it. */
function serializeError(thrown: unknown): object {
  const cleanUp = cleanUpFailures(thrown).map((one) => withCauses(one));
  return { ...withCauses(thrown), ...(cleanUp.length > 0 && { cleanUp }) };
}

/** Converts an error for the log. Operational errors have a code, a message and a remedy. Only bugs get a stack trace. */
function withCauses(thrown: unknown, depth = 0): object {
  const error = firstFailure(thrown);
  if (!(error instanceof Error)) {
    // A recorded failure, such as the outage that ended a task, is a plain object instead of an Error.
    const { code, message = String(error), remedy } = (error ?? {}) as Record<string, unknown>;
    return { code, message, remedy };
  }
  const cause = error.cause === undefined || depth >= CAUSES_MAX ? {} : { cause: withCauses(error.cause, depth + 1) };
  if (isEtcdOpsError(error)) return { code: error.code, message: error.message, remedy: error.remedy, ...cause };
  const code = 'code' in error && ['string', 'number'].includes(typeof error.code) ? { code: error.code } : {};
  return { type: error.name, message: error.message, ...code, stack: error.stack, ...cause };
}

function errorForPeople(thrown: unknown, language: Language): unknown {
  const error = firstFailure(thrown);
  const serialized = serializeError(error);
  if (!isEtcdOpsError(error)) return serialized;
  return { ...serialized, message: failureLine(error)[language], remedy: failureTexts(error).remedy[language] };
}

/** Turns a JSON log line into `06:00:01.123 INFO  scheduler Dispatched a task cluster=prod kind=full`, or into a sentence. */
function prettyLine(line: string, forPeople: Language | undefined): string {
  const record = tryParseJson(line);
  if (typeof record !== 'object' || record === null) return line;
  if (forPeople !== undefined) return formatForTerminal({ ...record }, forPeople);
  const fields = new Map(Object.entries(record));
  // This cuts `06:00:01.123` out of an ISO timestamp.
  const time = String(fields.get('time') ?? '').slice(11, 23);
  const level = String(fields.get('level') ?? '')
    .toUpperCase()
    .padEnd(5);
  const source = String(fields.get('service') ?? fields.get('name') ?? '');
  const rest = [...fields]
    .filter(([key]) => !NOT_IN_PRETTY_LINE.has(key))
    .map(([key, value]) => `${key}=${formatField(value)}`);
  return `${[time, level, source, String(fields.get('msg') ?? ''), ...rest].filter((part) => part !== '').join(' ')}\n`;
}

function formatField(value: unknown): string {
  if (typeof value === 'string') return /[\s"=]/.test(value) ? JSON.stringify(value) : value;
  if (typeof value === 'object' && value !== null && 'code' in value && 'message' in value) {
    return JSON.stringify(`${String(value.code)}: ${String(value.message)}`);
  }
  return JSON.stringify(value) ?? 'undefined';
}
