import type { Disk, Outcome } from './installation.ts';
import type { Release } from './previous-releases.ts';

/** The parts of an outcome that differ between a release and this code. */
export type Changes = { [Part in keyof Outcome]?: { was: Outcome[Part]; is: Outcome[Part] } };

interface Difference {
  /** Words of the line in CHANGELOG.md that announces it, above the part of `release`. */
  changelog: string;
  release: Release;
  disks: readonly Disk[];
  /** By the name of the command line. */
  lines: Readonly<Record<string, Changes>>;
}

const STORE = 'restores 1-8@1; fulls 4 6 8; deltas 7-8; pins 8';
const CUT_STORE = 'restores 8-8@1; fulls 8; pins 8';
const ETCD = 'revisions 5-8; /config/mode=new /config/size=9';

const PASSES = { exit: { was: 12, is: 0 } };
const NEW_FULL = { was: STORE, is: 'restores 1-8@1; fulls 4 6 8 8; deltas 7-8; pins 8' };
const NEW_NAMED_FULL = { was: STORE, is: 'restores 1-8@1; fulls 4 6 8 8; deltas 7-8; pins 8 8' };
const UNDELETED = { was: ETCD, is: 'revisions 5-9; /config/mode=new /config/size=9 /shop/a=1 /shop/b=2 /shop/c=3' };

/**
 * Every difference that a script can see after an upgrade. List only additions and corrected results here, and fix any other difference.
 */
export const DIFFERENCES: readonly Difference[] = [
  {
    changelog: 'small operations may use the space that is reserved by default',
    release: '0.8',
    disks: ['tight'],
    lines: {
      backup: { ...PASSES, store: NEW_FULL, offsite: NEW_FULL },
      'backup --name before-upgrade': { ...PASSES, store: NEW_NAMED_FULL, offsite: NEW_NAMED_FULL },
      'backup (beside a daemon)': { exit: { was: 'waits', is: 0 }, store: NEW_FULL, offsite: NEW_FULL },
      'copy --to-storage-provider Local --to-bucket out/copy': { exit: { was: 9, is: 0 } },
      verify: PASSES,
      'verify --prove --newest': PASSES,
      'get /config/mode --revision 5': PASSES,
      'history /config/mode': PASSES,
      'diff 5 8': PASSES,
      usage: PASSES,
      'undelete --prefix /shop/ --yes': { ...PASSES, etcd: UNDELETED },
      'undelete --prefix /shop/ --yes (beside a daemon)': {
        ...PASSES,
        etcd: UNDELETED,
        store: { was: STORE, is: 'restores 1-9@1; fulls 4 6 8; deltas 7-8 9-9; pins 8' },
      },
      'rollback --prefix /config/ --revision 5 --yes': {
        ...PASSES,
        etcd: { was: ETCD, is: 'revisions 5-9; /config/mode=old' },
        store: { was: STORE, is: 'restores 1-8@1; fulls 4 6 8; deltas 7-8; pins 8 8' },
      },
      'gc apply --before latest --yes': { exit: { was: 12, is: 9 }, store: { was: STORE, is: CUT_STORE } },
      'gc apply --before latest --destination offsite-copy --yes': {
        exit: { was: 12, is: 9 },
        offsite: { was: STORE, is: CUT_STORE },
      },
      compact: { ...PASSES, store: NEW_FULL },
    },
  },
  {
    changelog: '`gc apply --before … --yes` leaves the off-site copy as it is',
    release: '0.8',
    disks: ['roomy'],
    lines: { 'gc apply --before latest --yes': { exit: { was: 0, is: 9 }, offsite: { was: CUT_STORE, is: STORE } } },
  },
  {
    changelog: '`recover space --yes` pauses only members that gain',
    release: '0.8',
    disks: ['roomy', 'tight'],
    lines: { 'recover space --yes': { exit: { was: 0, is: 3 }, defragmented: { was: true, is: false } } },
  },
];
