// Reads the file that records which directories etcd uses. The daemon cannot find these directories itself, because its systemd unit hides
// other processes. So `etcd-ops init`, which runs as root, writes them to this file. The settings file is not used for this, because
// earlier releases of etcd-ops reject unknown settings.
import { readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { z } from 'zod';
import { decodeLines } from '../base/text-file.ts';

/** The directories in which an etcd member keeps its files. The paths are as seen from the host. */
export interface EtcdFolders {
  dataDir: string;
  walDir: string;
}

export interface MemberFolders extends EtcdFolders {
  /** The member's name. It is absent for an etcd that is embedded in another program, such as k3s. */
  name?: string | undefined;
  clientPorts: string[];
}

export interface DiskRecord {
  /** The members on this host. The list is empty if there are none, and absent if `init` could not find out. */
  members?: MemberFolders[] | undefined;
  /** The kubelet's `evictionHard` setting: the thresholds at which it evicts pods. */
  evictionHard?: Record<string, string> | undefined;
  /** The path of the API server's EncryptionConfiguration. */
  encryptionConfig?: string | undefined;
}

/** Returns the file in which `init` records etcd's directories. The daemon needs it, because its systemd sandbox hides etcd's process. */
export function diskRecordPath(configPath: string): string {
  const { dir, name } = parse(configPath);
  return join(dir, `${name}.disks.json`);
}

/** Reads the file in which `init` recorded etcd's directories. Returns an empty record if the file is missing or damaged. */
export function readDiskRecord(path: string): DiskRecord {
  try {
    const value: unknown = JSON.parse(decodeLines(readFileSync(path)));
    const folder = z.string().startsWith('/');
    const member = { name: z.string().optional(), clientPorts: z.array(z.string()), dataDir: folder, walDir: folder };
    return z
      .object({
        members: z.array(z.object(member)).optional(),
        evictionHard: z.record(z.string(), z.string()).optional(),
        encryptionConfig: z.string().optional(),
      })
      .parse(value);
  } catch {
    return {};
  }
}
