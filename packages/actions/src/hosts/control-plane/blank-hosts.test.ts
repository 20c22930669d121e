import { describe, expect, test } from 'vitest';
import type { RestoreBackups } from '../../restore/restore-request.ts';
import type { HostShell } from '../host-shell.ts';
import type { HostsContext, RebuildRequest } from '../hosts-request.ts';
import type { HostFacts } from '../inspect/inspect-host.ts';
import type { Examination } from '../member-host.ts';
import { BlankHosts } from './blank-hosts.ts';

const FETCHED = 'its files are fetched';
const SILENT = 'it stays blank without a reason';

/** Says what happens to the blank host cp1, up to the first request to the store. */
async function examine(hostFiles: object[], fields: Partial<RebuildRequest>): Promise<string> {
  const fetch = (): never => {
    throw new Error(FETCHED);
  };
  const inventory = { timelines: [{ fulls: [{ hostFiles }] }] };
  const backups = { kind: 'repository', inventory, store: { get: fetch, stream: fetch } } as unknown as RestoreBackups;
  const request = { wanted: { to: { kind: 'latest' } }, ...fields } as RebuildRequest;
  return await new BlankHosts({ backups }, request, {} as HostsContext)
    .examine({} as HostShell, { hostname: 'cp1' } as HostFacts, {} as Examination)
    .then((found) => ('why' in found ? found.why.en : SILENT), String);
}

describe.for([1, 3, 20])('with %i stored versions of the files', (length) => {
  const filesOf = (host: string) =>
    Array.from({ length }, (_, index) => ({ host, key: 'files', bytes: 1, changedAtMs: index + 1 }));

  test('only `recover cluster` sets up a blank host', async () => {
    expect(await examine(filesOf('cp1'), { action: 'cluster' })).toContain(FETCHED);
    for (const action of ['quorum', 'undo'] as const) {
      expect(await examine(filesOf('cp1'), { action })).toContain('only `recover cluster`');
    }
  });

  test('a host gets no files of another hostname, and none if it is named as stopped', async () => {
    expect(await examine(filesOf('cp2'), { action: 'cluster' })).toContain('only for cp2');
    expect(await examine(filesOf('cp1'), { action: 'cluster', stopped: ['cp1'] })).toBe(SILENT);
  });
});

test.for(['cluster', 'quorum', 'undo'] as const)(
  '%s advises nothing without files of a control plane',
  async (action) => {
    expect(await examine([], { action })).toBe(SILENT);
    expect(await examine([{ host: 'cp1' }], { action })).toBe(SILENT);
  },
);
