import { concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const MIB = 1024 * 1024;

/** Settings with the same description share a line in docs/SETTINGS.md. */
const AT_A_TIME =
  'Clusters whose deltas are written, and fulls taken, at the same time; default: see docs/operations/scheduling.md.';

/** Settings specific to the uploader. */
export const uploaderSettings = z.object({
  deltaObjectBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 16 * MIB }).describe(
    'A delta object is closed before it grows above this; it is built in memory and stored with one conditional put.',
  ),
  deltaConcurrencyMax: concurrencySetting(256).describe(AT_A_TIME),
  fullConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  spoolBytesMax: integerSetting({ min: MIB, max: Number.MAX_SAFE_INTEGER, default: 64 * 1024 * MIB }).describe(
    'Bytes that one full snapshot may take in the spool directory.',
  ),
  taskAttemptsMax: integerSetting({ min: 1, max: 100, default: 5 }).describe('Attempts before a task is given up.'),
  taskBackoffMs: integerSetting({ min: 1, max: 600_000, default: 1_000 }).describe(
    'Pause before the second attempt; it grows with each one.',
  ),
  spoolFullBackoffMs: integerSetting({ min: 0, max: 600_000, default: 0 }).describe(
    'Pause before a full that found no room in the spool is tried again; it doubles each time, and holds up other fulls of the cluster. With 0, the full is given up and the scheduler orders it again.',
  ),
  taskAckWaitMs: integerSetting({ min: 1_000, max: 600_000, default: 30_000 }).describe(
    'Time without a heartbeat after which a task goes to another uploader.',
  ),
});

export type UploaderSettings = z.output<typeof uploaderSettings>;
