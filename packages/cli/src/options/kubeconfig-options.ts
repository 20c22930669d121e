import type { LocalizedText } from '@etcd-ops/texts';
import { file, text, type FlagSpec } from './flag.ts';
import type { OptionsOf } from './define-command.ts';

/** Returns the flags of commands that can reach the running cluster through its API server. */
export function kubeconfigFlags(kubeconfig: LocalizedText & Pick<FlagSpec, 'conflicts'>) {
  return {
    kubeconfig: file({ lineOnly: true, ...kubeconfig }),
    context: text({
      value: 'name',
      lineOnly: true,
      en: 'context in --kubeconfig; default: the current context',
      zh: '--kubeconfig 中的 context；默认为当前 context',
    }),
  };
}

export type KubeconfigOptions = OptionsOf<ReturnType<typeof kubeconfigFlags>>;
