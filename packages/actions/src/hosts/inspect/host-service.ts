/** A program on a host, such as etcd or kube-apiserver, as its static pod, systemd unit or running process defines it. */
export interface HostService {
  kind: 'pod' | 'unit' | 'process';
  /** The path of the static pod's manifest, the name of the systemd unit, or the process's directory in /proc. */
  id: string;
  /** The command line, with its environment variables expanded. */
  words: string[];
  variables: Record<string, string>;
  /** The manifest, the unit with its drop-ins, or the cgroups of the process. */
  text: string;
  /** True if a recovery has stopped the service. It then stays stopped when the host reboots. */
  isDisabled: boolean;
  /** An idle service is neither running nor enabled at boot. */
  isIdle: boolean;
  user?: string | undefined;
  group?: string | undefined;
  image?: string | undefined;
  /** Maps a path as the program sees it to the path on the host. Returns undefined if it exists only inside a container. */
  onHost(path: string): string | undefined;
}

export function programOf({ words }: Pick<HostService, 'words'>): string {
  return words[0]?.split('/').at(-1) ?? '';
}
