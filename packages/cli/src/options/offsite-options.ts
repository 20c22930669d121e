import type { OptionsOf } from './define-command.ts';
import { choice, duration, file, place, text } from './flag.ts';

/** The name of the destination that these flags describe. Its address is never taken from a store. */
export const OFFSITE = 'offsite-copy';
export const NO_OFFSITE = 'none';
export const OFFSITE_KEEP_DEFAULT = '30d';

const section = 'offsite';

/** The second store of `init` and `snapshot`. */
export const offsiteFlags = {
  offsiteBucket: place({
    section,
    completes: 'directory',
    en: 'a second store that gets a copy: s3://name, oss://, az://, gs://, a folder, or none',
    zh: '保存副本的第二个存储：s3://名称、oss://、az://、gs://、目录，或 none',
  }),
  offsiteKeep: duration({
    section,
    defaultText: { en: OFFSITE_KEEP_DEFAULT, zh: OFFSITE_KEEP_DEFAULT },
    en: 'how long every moment stays restorable there',
    zh: '副本中每个时刻保持可恢复的时长',
  }),
  offsiteEndpoint: text({ section, form: 'ascii', value: 'url', en: 'address of that store', zh: '该存储的地址' }),
  offsiteRegion: text({ section, value: 'name', en: 'region of that bucket', zh: '该 bucket 所在区域' }),
  offsiteCredentialsFile: file({
    section,
    en: 'its credentials, as in --store-credentials-file',
    zh: '该存储的凭证，格式同 --store-credentials-file',
  }),
  offsiteCacert: file({ section, en: 'its CA certificates', zh: '该存储的 CA 证书' }),
  offsiteAddressing: choice(['path', 'host', 'cname'], {
    section,
    en: 'as --store-addressing',
    zh: '同 --store-addressing',
  }),
  offsiteSse: choice(['AES256', 'KMS'], { section, en: 'its encryption at rest', zh: '该存储的服务端加密' }),
};

export type OffsiteOptions = OptionsOf<typeof offsiteFlags>;
export const OFFSITE_KEYS = Object.keys(offsiteFlags) as (keyof OffsiteOptions)[];
