import { OFFSITE_KEEP_DEFAULT } from '@etcd-ops/texts/parse';
import type { OptionsOf } from './define-command.ts';
import { choice, duration, file, location, text } from './flag.ts';

/** The name of the copy destination that these flags describe. Its address always comes from local settings, never from a store. */
export const OFFSITE = 'offsite-copy';
export const NO_OFFSITE = 'none';

const section = 'offsite';

/** The flags of `init` and `snapshot` that configure the off-site copy. */
export const offsiteFlags = {
  offsiteBucket: location({
    section,
    completes: 'directory',
    en: 'store for an off-site copy: s3://name, oss://, az://, gs://, a directory, or none',
    zh: '保存副本的第二个存储：s3://名称、oss://、az://、gs://、目录，或 none',
  }),
  offsiteKeep: duration({
    section,
    defaultText: { en: OFFSITE_KEEP_DEFAULT, zh: OFFSITE_KEEP_DEFAULT },
    en: 'how long every point in time stays restorable from the off-site copy',
    zh: '异地副本中每个时间点保持可恢复的时长',
  }),
  offsiteEndpoint: text({
    section,
    form: 'ascii',
    value: 'url',
    en: 'endpoint of the off-site store',
    zh: '异地存储的地址',
  }),
  offsiteRegion: text({ section, value: 'name', en: 'region of the off-site bucket', zh: '异地 bucket 所在区域' }),
  offsiteCredentialsFile: file({
    section,
    en: 'credentials for the off-site store, in the format of --store-credentials-file',
    zh: '异地存储的凭证，格式同 --store-credentials-file',
  }),
  offsiteCacert: file({ section, en: 'CA certificates of the off-site store', zh: '异地存储的 CA 证书' }),
  offsiteAddressing: choice(['path', 'host', 'cname'], {
    section,
    en: 'like --store-addressing, for the off-site store',
    zh: '同 --store-addressing，用于异地存储',
  }),
  offsiteSse: choice(['AES256', 'KMS'], {
    section,
    en: 'server-side encryption in the off-site store',
    zh: '异地存储的服务端加密',
  }),
};

export type OffsiteOptions = OptionsOf<typeof offsiteFlags>;
export const OFFSITE_KEYS = Object.keys(offsiteFlags) as (keyof OffsiteOptions)[];
