import { terminalLanguage } from '@etcd-ops/texts';
import { describeCopy } from '../failure/offsite-failure.ts';
import { outdatedKeyNotes } from '../failure/outdated-key.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { exposedStateNotes } from './exposed-state.ts';
import { missingFilesNotes } from './missing-files.ts';
import { readStatus } from './read-status.ts';
import { renderOldRestores } from './render-old-restores.ts';
import { renderStatus } from './render-status.ts';
import { hasBackups } from './repository-status.ts';
import { statusFailure } from './status-failure.ts';
import type { StatusOptions } from './status-flags.ts';

/** Runs `etcd-ops status`. The status is printed even if the function then throws. */
export async function runStatus(options: StatusOptions): Promise<void> {
  const language = options.output === 'json' ? 'en' : terminalLanguage();
  const reading = await readStatus(options, { language, tell: say });
  const { status, clusters, readings, specs, stateDir, isFleet } = reading;
  // With nothing to show, only the error at the end is printed. `isEmpty` means that the fleet's NATS has lost its data.
  const isPrinted = options.output !== 'json' && (reading.hasAnswer || reading.isEmpty || clusters.length > 0);
  // The JSON output lists all clusters even if the user specified one, because programs rely on that.
  if (options.output === 'json') emitJson(status);
  else if (isPrinted) {
    const named = options.clusterName === DEFAULT_CLUSTER ? undefined : options.clusterName;
    const { verbose } = options;
    const { rows, columns } = process.stdout;
    const screen = rows > 0 && columns > 0 ? { rows, columns } : undefined;
    emitText(renderStatus(status.problems, clusters, { nowMs: Date.now(), language, verbose, named, screen }));
    if (status.oldRestores) emitText(`\n${renderOldRestores(status.oldRestores, { language, verbose })}`);
    for (const note of isFleet ? [] : missingFilesNotes(readings, specs)) {
      say(note);
    }
  }
  // If no backups were found, point the user to the off-site copy.
  if (options.offsite !== undefined && options.output !== 'json' && !readings.some(hasBackups)) {
    say(describeCopy(options.offsite));
  }
  // Warn if the state directory exposes data that is encrypted in the backups, or if this machine's keys are outdated.
  for (const { cluster, location, isEncrypted, recipients } of readings) {
    const notes = location !== undefined && isEncrypted === true ? exposedStateNotes(cluster, location, stateDir) : [];
    if (cluster === options.clusterName && options.output !== 'json') {
      notes.push(...(await outdatedKeyNotes(cluster, recipients, options)));
    }
    for (const { en, zh } of notes) say({ en: `WARNING: ${en}`, zh: `警告：${zh}` });
  }
  const failure = statusFailure(reading, { isPrinted });
  if (failure !== undefined) throw failure;
}
