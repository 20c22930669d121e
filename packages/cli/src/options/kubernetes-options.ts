import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { OptionsOf } from './define-command.ts';
import { boolean, files, list, text } from './flag.ts';

/** The flags that select keys as Kubernetes objects. Every command that reads a point in time has them. */
export const kubernetesFlags = {
  namespace: list({
    section: 'kubernetes',
    short: 'n',
    value: 'names',
    en: 'objects in these namespaces',
    zh: '这些命名空间中的对象',
  }),
  kind: list({
    section: 'kubernetes',
    value: 'kinds',
    en: 'objects of these kinds, named as for kubectl: deployment, svc, certificates.cert-manager.io',
    zh: '这些类型的对象，写法同 kubectl：deployment、svc、certificates.cert-manager.io',
  }),
  objectName: list({
    section: 'kubernetes',
    value: 'names',
    aliases: ['name'],
    en: 'objects with these names',
    zh: '具有这些名称的对象',
  }),
  selector: text({
    section: 'kubernetes',
    short: 'l',
    value: 'labels',
    lineOnly: true,
    en: 'objects with these labels, as for kubectl: app=web,tier!=db',
    zh: '带有这些标签的对象，写法同 kubectl：app=web,tier!=db',
  }),
  allNamespaces: boolean({
    section: 'kubernetes',
    short: 'A',
    lineOnly: true,
    en: 'objects in all namespaces. With this flag, -n or -l, the arguments are Kubernetes kinds and names, such as deploy web or deploy/web',
    zh: '所有命名空间中的对象；与 -n、-l 一样，使参数表示类型与名称：deploy web、deploy/web',
  }),
  registryPrefix: list({
    section: 'kubernetes',
    value: 'prefixes',
    // Only the type of `REGISTRY_PREFIX` is imported, because --help must not load the core package.
    default: ['/registry' satisfies typeof REGISTRY_PREFIX],
    en: '--etcd-prefix of the API servers; OpenShift uses /kubernetes.io,/openshift.io',
    zh: 'API server 的 --etcd-prefix；OpenShift 有两个：/kubernetes.io,/openshift.io',
  }),
};

export type KubernetesOptions = OptionsOf<typeof kubernetesFlags>;

/** The flag that decrypts values which Kubernetes has encrypted at rest. */
export const encryptionAtRestFlags = {
  encryptionConfig: files({
    section: 'kubernetes',
    aliases: ['encryption-provider-config'],
    en: 'EncryptionConfiguration of the API server, to read values encrypted at rest (aescbc, aesgcm, secretbox). To read values encrypted with retired keys, also list the older files',
    zh: 'API server 的 EncryptionConfiguration，用于读取静态加密的值（aescbc、aesgcm、secretbox）；其后的文件提供已停用的密钥',
  }),
};

export type EncryptionAtRestOptions = Partial<OptionsOf<typeof encryptionAtRestFlags>>;

export interface FoundKeysOptions {
  /**
   * The encryption keys of this host's API server, if the command may use them and the user specified no other keys. No flag sets this
   * option.
   */
  foundKeys?: EncryptionConfig | undefined;
}
