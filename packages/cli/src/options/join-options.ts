import { file, directory, list, text } from './flag.ts';

/** Flags for starting a member that joins a running cluster. */
export const joinFlags = {
  startFiles: directory({
    section: 'member',
    en: "directory for the new member's systemd unit, etcd.env, etcd.conf.yml and static pod",
    zh: '把新成员的启动文件写入该目录：systemd unit、etcd.env、etcd.conf.yml、静态 Pod',
  }),
  startDataDir: text({
    section: 'member',
    value: 'path',
    defaultText: { en: '/var/lib/etcd', zh: '/var/lib/etcd' },
    en: "new member's data directory, for --start-files; {name} is the member name",
    zh: '新成员主机上的数据目录；{name} 代表成员名',
  }),
  memberConfig: file({
    section: 'member',
    en: "a member's etcd.conf.yml, environment file or static pod, for settings that the cluster does not report; {name} is the member name",
    zh: '成员的 etcd.conf.yml、环境变量文件或静态 Pod 清单，用于补全无法从集群得知的设置；{name} 代表成员名',
  }),
  clientUrls: list({
    section: 'member',
    value: 'urls',
    defaultText: { en: 'port 2379 of its peer host', zh: '其 peer 主机的 2379 端口' },
    en: 'client URLs of the new member',
    zh: '新成员的客户端地址',
  }),
  etcdImage: text({
    section: 'member',
    value: 'image',
    defaultText: { en: 'registry.k8s.io/etcd:<version>-0', zh: 'registry.k8s.io/etcd:<版本>-0' },
    en: 'image of the static pod, for --start-files',
    zh: '启动文件中静态 Pod 的镜像',
  }),
  owner: text({
    section: 'member',
    value: 'user:group',
    en: 'user and group of etcd, for --start-files',
    zh: '启动文件中运行 etcd 的用户和组',
  }),
};
