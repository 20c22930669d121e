import { text } from './flag.ts';

/** Daemon flags that set what a scheduled test restore (a proof) does with the restored database. */
export const rehearsalFlags = {
  proofEtcd: text({
    section: 'daemon',
    value: 'program',
    defaultText: { en: 'the installed one, if any', zh: '已安装的 etcd（如有）' },
    en: "the etcd that each scheduled proof starts on a restore, as `verify --boot` does; 'none' starts none",
    zh: '每次定时验证时在恢复结果上启动的 etcd，同 `verify --boot`；none 表示不启动',
  }),
  proofCommand: text({
    section: 'daemon',
    value: 'command',
    en: 'your own check of that etcd, as with `verify --then`',
    zh: '对该 etcd 运行的自定义检查，同 `verify --then`',
  }),
};
