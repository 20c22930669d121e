import { etcdFlags } from './etcd-options.ts';
import { boolean, type FlagSpec } from './flag.ts';

const { endpoints, cacert, cert, key, insecureTransport, etcdUsername, etcdPasswordFile, etcdPassword } = etcdFlags;

/** How the running cluster is reached by commands that only read it. */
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

/** A switch that includes the running cluster. */
export function liveFlag(spec: Pick<FlagSpec, 'en' | 'zh' | 'conflicts'>) {
  return { live: boolean({ section: 'point', ...spec }), ...liveFlags };
}
