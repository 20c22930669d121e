import { EtcdOpsError } from '@etcd-ops/core';

/**
 * The error that a task gets while a daemon's uploads are paused after a power failure. The pause lasts until it is certain that no cloned
 * host is writing to the repository. The store works and the pause ends automatically, so the task has not failed.
 */
export class WriterWait extends EtcdOpsError {
  constructor() {
    super('STORE_BUSY', {
      message: {
        en: 'The store is reachable again, but uploads are paused until it is certain that no other daemon is writing to the store',
        zh: '存储已恢复；上传将等到确认没有其他守护进程写入后再继续',
      },
      remedy: {
        en: 'Uploads resume automatically within two minutes. Changes are still captured in the meantime.',
        zh: '上传会在两分钟内自动继续，其间仍在捕获变更。',
      },
    });
  }
}
