import type { SshCluster } from '../../real-node/ssh-cluster.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';

/** What differs between the two ways in which the hosts run etcd. */
export interface Site {
  cluster: SshCluster;
  /** About how long a step of a recovery takes here. */
  stepMs: number;
  /** Stores the value that a round is judged by, as an application would. Returns its revision. */
  write: (value: string) => Promise<number>;
  /** Makes changes that a recovery to an earlier point in time must undo. */
  makeMistake: () => Promise<void>;
  loseData: (host: SshHost) => Promise<unknown>;
  /** Replaces a host with one that has never been set up. Only kubeadm can bring such a host back. */
  wipe?: (host: SshHost) => Promise<void>;
  /** Fails unless the applications work and see this value. */
  judge: (value: string) => Promise<void>;
}
