import type { LogLevel } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import type { IdleNotes } from '../options/idle-flags.ts';
import type { Uses } from '../options/command-uses.ts';
import type { Options } from '../store/locations.ts';

interface NoteHost {
  isTerminal: boolean;
  tell: (note: LocalizedText) => void;
  stderr?: { write(text: string): unknown };
}

/**
 * Chooses how to print "idle notes", the warnings about flags that have no effect. They are normally plain text. If the command's standard
 * error is a structured log (`logs` is true), they are log lines, so that a program can still parse the log.
 */
export async function openIdleNotes(options: Options, { logs }: Uses, host: NoteHost): Promise<IdleNotes> {
  const { isTerminal, tell, stderr: stream = process.stderr } = host;
  if (isTerminal) {
    return { tell };
  }
  // With -o json, an error must be the only line on standard error, so the notes are printed only after the command succeeds.
  const isDeferred = logs !== true && options['output'] === 'json';
  if (logs !== true && options['progress'] !== 'json') {
    return { tell, isDeferred };
  }
  const { createLogger } = await import('@etcd-ops/service-kit');
  const level = (options['logLevel'] as LogLevel | undefined) ?? 'warn';
  // A logger suppresses repeated warnings, so each note gets a separate logger.
  const log = ({ en: reason }: LocalizedText): void => {
    const logger = createLogger({ level, name: 'etcd-ops', stream });
    logger.warn('flag-ignored', { reason });
  };
  return { tell: log, isDeferred };
}
