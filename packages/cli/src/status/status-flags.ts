import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { directory } from '../options/flag.ts';
import { outputFlags, verboseFlags } from '../options/general-flags.ts';
import { natsOpsFlags, runningNatsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';

const { endpoints, cacert, cert, key } = etcdFlags;

export const statusFlags = {
  stateDir: directory({
    en: 'state directory of the daemon',
    zh: '守护进程的状态目录',
    defaultText: { en: '~/.local/state/etcd-ops/<store>/<cluster>', zh: '~/.local/state/etcd-ops/<store>/<cluster>' },
  }),
  ...repositoryFlags,
  ...asOfFlags,
  endpoints: {
    ...endpoints,
    defaultText: {
      en: "the daemon's endpoints, or the members recorded in the store",
      zh: '守护进程的 endpoints，或记录中的成员',
    },
  },
  cacert,
  cert,
  key,
  ...identityFlags,
  ...runningNatsFlags,
  ...natsOpsFlags,
  ...verboseFlags,
  ...outputFlags,
};

export type StatusOptions = OptionsOf<typeof statusFlags> & Pick<SavedOptions, 'daemonStateDir' | 'offsite'>;
