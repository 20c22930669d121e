import { text } from './flag.ts';

/** The daemon's flags that set what a scheduled test restore does with the restored database. */
export const rehearsalFlags = {
  proofEtcd: text({
    section: 'daemon',
    value: 'program',
    defaultText: { en: 'the installed etcd, if any', zh: '已安装的 etcd（如有）' },
    en: "etcd binary to start on the restored data in each scheduled test restore, as with `verify --boot`; 'none' skips this boot test",
    zh: '每次定时恢复测试时在恢复结果上启动的 etcd，同 `verify --boot`；none 表示不启动',
  }),
  proofCommand: text({
    section: 'daemon',
    value: 'command',
    en: 'your own command to run against the temporary etcd that a scheduled test restore starts, as with `verify --then`',
    zh: '对该 etcd 运行的自定义检查，同 `verify --then`',
  }),
};
