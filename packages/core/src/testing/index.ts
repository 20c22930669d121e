export { fakeDisk } from '../base/testing/fake-disk.ts';
export { ManualClock } from '../base/testing/manual-clock.ts';
export { Scratch } from '../formats/bolt/testing/scratch.ts';
export { checkRaftFiles } from '../formats/datadir/testing/check-raft-files.ts';
export { encodeModelLog } from '../formats/datadir/testing/model-log.ts';
export { readWal } from '../formats/datadir/testing/wal-reader.ts';
export { rowsOfHistory, writeModelStore, type ModelRow, type Operation } from '../formats/mvcc/testing/model-store.ts';
export { TestRepository } from '../operations/restore/testing/repository-of.ts';
export { faultyStore, type FaultyStore, type StoreFault } from '../storage/testing/faulty-store.ts';
