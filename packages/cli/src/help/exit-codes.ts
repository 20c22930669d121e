import type { LocalizedText } from '@etcd-ops/texts';

/** The meaning of each exit code. The help pages and docs/operations/failures.md are generated from this table. */
export const EXIT_CODES: Readonly<Record<number, LocalizedText>> = {
  0: { en: 'success; for `demo`, all restored data matched', zh: '成功；demo：全部一致' },
  1: { en: 'unexpected failure', zh: '意外错误' },
  2: { en: 'usage or configuration error', zh: '用法或配置错误' },
  3: { en: 'nothing to do', zh: '无事可做' },
  4: { en: 'damaged data', zh: '数据损坏' },
  5: { en: 'the requested revision or time cannot be restored', zh: '该 revision 或时间无法恢复' },
  6: { en: 'no backup in the repository, or none that is recent enough', zh: '仓库中没有备份，或没有足够新的备份' },
  7: {
    en: 'the target directory already contains data, or is outside the allowed directories',
    zh: '目标目录已有数据，或不在允许的范围内',
  },
  8: { en: 'etcd error', zh: 'etcd 出错' },
  9: { en: 'store error', zh: '存储出错' },
  10: { en: 'NATS error', zh: 'NATS 出错' },
  11: { en: 'a comparison found a mismatch', zh: '应当一致的内容不一致' },
  12: { en: 'problem with a required program, the state directory or the disk', zh: '环境问题：程序、状态目录或磁盘' },
  13: { en: 'no available key can decrypt the backup', zh: '备份已加密，且没有可用的解密密钥' },
  69: { en: 'the first run could not download its dependencies', zh: '首次运行时无法获取依赖' },
  130: { en: 'cancelled', zh: '已取消' },
};
