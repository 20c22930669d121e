import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { findCommand } from '../commands/find-command.ts';

async function read(line: string): Promise<unknown> {
  const [name, ...args] = line.split(' ');
  return await readCommandLine(await findCommand(name!), args, {});
}

test.each([
  { line: 'undelete --prefix /a --prefix /b', dropped: '--prefix /a', options: { prefix: '/b' } },
  { line: 'undelete -l app=a -l app=b', dropped: '-l app=a', options: { selector: 'app=b' } },
  { line: 'rollback --revision 7 --release a --release b -n shop', dropped: '--release a', options: { release: 'b' } },
  {
    line: 'mirror skip --deletions-below /a --deletions-below /b',
    dropped: '--deletions-below /a',
    options: { deletionsBelow: '/b' },
  },
])('$line acts on the last value as in 0.3, and names the other', async ({ line, dropped, options }) => {
  expect(await read(line)).toMatchObject({
    options,
    notes: [`${dropped} has no effect: only the last value is used.`],
  });
});

test.each([
  { line: 'restore --data-dir a --data-dir b', notes: ['--data-dir a has no effect: only the last value is used.'] },
  { line: 'restore --revision 7 --revision 9', notes: ['--revision 7 has no effect: only the last value is used.'] },
  {
    line: 'members --user a:secret --user b:secret',
    notes: ['--user ... has no effect: only the last value is used.'],
  },
  { line: 'undelete --prefix /a --prefix /a', notes: [] },
  {
    line: 'restore --quota-backend-bytes 8GiB --quota-backend-bytes 8',
    notes: [expect.stringContaining('mean 8GiB?')],
  },
  { line: 'snapshot --max-backups 3 --max-backups 4 -o json -o table', notes: [] },
])('$line has the notes $notes', async ({ line, notes }) => {
  expect(await read(line)).toMatchObject({ notes });
});
