import { etcdFlags } from './etcd-options.ts';
import { boolean, duration, unneeded, type FlagSpec } from './flag.ts';

const { endpoints, cacert, cert, key, insecureTransport, etcdUsername, etcdPasswordFile, etcdPassword } = etcdFlags;

/** Connection flags of the commands that only read the running cluster. */
export const liveFlags = {
  endpoints,
  cacert,
  cert,
  key,
  insecureTransport,
  etcdUsername,
  etcdPasswordFile,
  etcdPassword,
};

/** The connection flags in `liveFlags`, plus flags that users know from `etcdctl get`. */
export const liveReadFlags = {
  ...liveFlags,
  insecureSkipTlsVerify: etcdFlags.insecureSkipTlsVerify,
  etcdConnectionTimeout: duration({ ...etcdFlags.etcdConnectionTimeout, default: '10s' }),
  commandTimeout: unneeded({
    en: 'keys are read in pages, each with its own timeout',
    zh: 'key 分页读取，每页各有超时',
  }),
};

/** Defines the switch --live, which makes a command read the running cluster, together with the connection flags that it needs. */
export function liveFlag(spec: Pick<FlagSpec, 'en' | 'zh' | 'conflicts'>) {
  return { live: boolean({ section: 'point', ...spec }), ...liveReadFlags };
}
