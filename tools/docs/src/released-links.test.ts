import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FIXTURES } from './released/recorded-interfaces.ts';
import { anchorOf, runbookAddress } from './runbook-pages.ts';

/** The sections of docs/OPERATIONS.md that the alert rules of 0.1 name. Users have deployed those rules. */
const OF_FIRST_RELEASE = [
  'exit-codes-and-failures',
  'ports-and-processes',
  'runbook-a-proof-failed',
  'runbook-after-a-restore-the-daemon-reports-a-fork',
  'runbook-ten-here-a-month-off-site',
  'seeing-it',
  'seeing-it-backups-stand-still',
  'seeing-it-notifications',
  'upgrading-a-fleet',
  'what-is-kept-retention',
  'what-proof-means',
  'when-capture-falls-behind',
];

/** The documentation links in the alert rules of later releases. */
const OF_LATER_RELEASES = [
  'operations/copies.md#off-site-copies',
  'operations/deleted.md#an-alarm-reports-a-deletion',
  'operations/failures.md#exit-codes-and-failures',
  'operations/fleet.md#ports-and-processes',
  'operations/fleet.md#upgrading-a-fleet',
  'operations/kubernetes.md#files-of-hosts',
  'operations/monitoring.md#backups-stand-still',
  'operations/monitoring.md#capture-falls-behind',
  'operations/monitoring.md#health-of-the-clusters',
  'operations/monitoring.md#notifications',
  'operations/monitoring.md#seeing-it',
  'operations/proofs.md#a-proof-failed',
  'operations/proofs.md#what-proof-means',
  'operations/restore.md#a-fork-after-a-restore',
  'operations/restore.md#most-keys-are-gone',
  'operations/retention.md#what-is-kept',
];

/** Anchors that the alert rules and problems of release 0.8 link to in retention.md. Their sections are on other pages. */
const ONCE_IN_RETENTION = ['a-proof-failed', 'room-on-the-disk', 'test-the-backups-by-hand', 'what-proof-means'];

/**
 * The anchors of the users' pages in release 0.9, from a file with a line `page: anchor anchor ...` for each page.
 * A heading with an `<a id>` is recorded by that id, and also by its text if a page of the release linked to the text.
 */
const ANCHORS_BY_PAGE = readFileSync(join(FIXTURES, 'anchors-0.9.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => {
    const [page = '', anchors = ''] = line.split(': ');
    return [page, anchors.split(' ')] as const;
  });

/** Returns the anchors that a page has today: its `<a id>` tags, and the anchors that GitHub creates for its headings. */
function readAnchors(page: string): string[] {
  const text = readFileSync(join(import.meta.dirname, '../../..', page), 'utf8').replaceAll(/^```.*?^```/gms, '');
  const ids = [...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id);
  const headings = [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) => title.replaceAll(/<\/?a\b[^>]*>/g, ''));
  return [...ids, ...headings.map((heading) => anchorOf(heading))];
}

test.for(ANCHORS_BY_PAGE)('%s has every anchor that it had in release 0.9', ([page, released]) => {
  const anchors = readAnchors(page);
  const lost = released.filter((anchor) => !anchors.includes(anchor));
  expect(lost, 'begin the renamed heading with <a id="old-anchor"></a>').toEqual([]);
});

test.for(OF_FIRST_RELEASE)('OPERATIONS.md#%s stands at a link to a runbook', (anchor) => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/OPERATIONS.md'), 'utf8');
  expect(page).toMatch(new RegExp(`<a id="${anchor}"></a>\\[[^\\]]+\\]\\(operations/\\w+\\.md#`));
});

test.for(ONCE_IN_RETENTION)('retention.md#%s stands at a link to that section', (anchor) => {
  const address = runbookAddress(anchor).replace('operations/', '');
  for (const folder of ['docs', 'docs/zh']) {
    const page = readFileSync(join(import.meta.dirname, '../../..', folder, 'operations/retention.md'), 'utf8');
    expect(page).toMatch(new RegExp(`<a id="${anchor}"></a>\\[[^\\]]+\\]\\(${address}\\)`));
  }
});

test.for(OF_LATER_RELEASES)('%s is still a section', (address) => {
  expect(runbookAddress(address.split('#')[1]!)).toBe(address);
});
