import { expect, test } from 'vitest';
import type { MirrorAction } from '../options/mirror-options.ts';
import { UsageError } from '@etcd-ops/texts';
import { refuseStrayFlags } from './refuse-stray-flags.ts';

type Given = Partial<Parameters<typeof refuseStrayFlags>[0]>;

const check = (action: MirrorAction, given: Given) => (): void =>
  refuseStrayFlags({ repair: false, fromRepository: false, delay: 0, ...given }, action);

test.each<[MirrorAction, Given]>([
  ['run', { time: 1 }],
  ['run', { snapshot: 'named' }],
  ['run', { revision: 7, fromRepository: true, delay: 1_000 }],
  ['run', { deletionsBelow: '/config/' }],
  ['run', { repair: true }],
  ['pause', { revision: 7 }],
  ['skip', { time: 1 }],
])('refuses %s with %o', (action, given) => expect(check(action, given)).toThrow(UsageError));

test.each<[MirrorAction, Given]>([
  ['run', { time: 1, fromRepository: true }],
  ['promote', { time: 1 }],
  ['promote', { snapshot: 'named' }],
  ['skip', { revision: 7 }],
  ['skip', { deletionsBelow: '/config/' }],
  ['compare', { repair: true }],
])('accepts %s with %o', (action, given) => expect(check(action, given)).not.toThrow());
