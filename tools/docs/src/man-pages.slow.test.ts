import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { COMMANDS, flagsOf } from '@etcd-ops/cli';
import { manPages } from './man-pages.ts';

test.for(['en', 'zh'] as const)(
  'each command has a page with all flags that groff prints without a warning (%s)',
  (language, context) => {
    const pages = manPages(COMMANDS, { language, version: '1.2.3' });
    expect(pages.size).toBe(COMMANDS.length + 1);
    for (const command of COMMANDS) {
      const page = pages.get(`etcd-ops-${command.name}.1`)!.replaceAll('\\-', '-');
      for (const { name, flag } of flagsOf(command)) if (flag.kind !== 'unneeded') expect(page).toContain(`--${name}`);
    }
    const groff = (text: string) =>
      spawnSync('groff', ['-K', 'utf8', '-T', 'utf8', '-man', '-ww', '-Wbreak', '-P-c'], {
        input: text,
        encoding: 'utf8',
        maxBuffer: 1e8,
      });
    const all = groff([...pages.values()].join('\n'));
    if (all.error !== undefined) return context.skip('no groff here');
    expect(all.stderr).toBe('');
    expect(groff(pages.get('etcd-ops-snapshot.1')!).stdout).toContain(
      '    etcd-ops snapshot --preset recommended --bucket /var/backups/etcd',
    );
  },
);
