import { EtcdOpsError } from '@etcd-ops/core';

/**
 * Holds a daemon's uploads after a power failure, until it is certain that no clone writes to the repository. The store works, and the
 * wait ends by itself, so a task that meets it has not failed.
 */
export class WriterWait extends EtcdOpsError {
  constructor() {
    super('STORE_BUSY', {
      message: {
        en: 'The store is back, and the uploads wait until it is certain that no other daemon writes there',
        zh: '存储已恢复；上传将等到确认没有其他守护进程写入后再继续',
      },
      remedy: {
        en: 'They go on by themselves within two minutes. Changes are captured meanwhile.',
        zh: '上传会在两分钟内自动继续，其间仍在捕获变更。',
      },
    });
  }
}
