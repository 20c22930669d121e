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
        en: 'Wait for the pause to end, which takes at most two minutes. Changes are still captured in the meantime.',
        zh: '请等待暂停结束，最多两分钟；其间仍在捕获变更。',
      },
    });
  }
}
