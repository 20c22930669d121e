import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { loadCommand } from '../commands/load-command.ts';

async function read(line: string): Promise<unknown> {
  const [name, ...args] = line.split(' ');
  return await readCommandLine(await loadCommand(name!), args, {});
}

test.each([
  'undelete --prefix /a --prefix /b',
  'undelete -l app=a --selector app=b -l app=c',
  'rollback --time 1h --release a --release b -n shop',
  'mirror skip --deletions-below /a --deletions-below /b',
])('%s is refused, because the first value would be left undone', async (line) => {
  await expect(read(line)).rejects.toMatchObject({
    problems: expect.arrayContaining([
      expect.objectContaining({ message: expect.objectContaining({ en: expect.stringContaining('more than once') }) }),
    ]),
  });
});

test.each([
  { line: 'restore --data-dir a --data-dir b', notes: ['--data-dir a has no effect: only the last one counts.'] },
  { line: 'restore --revision 7 --revision 9', notes: ['--revision 7 has no effect: only the last one counts.'] },
  { line: 'members --user a:secret --user b:secret', notes: ['--user ... has no effect: only the last one counts.'] },
  { line: 'undelete --prefix /a --prefix /a', notes: [] },
  { line: 'snapshot --max-backups 3 --max-backups 4 -o json -o table', notes: [] },
])('$line has the notes $notes', async ({ line, notes }) => {
  expect(await read(line)).toMatchObject({ notes });
});
