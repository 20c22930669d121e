// Reads the file that records which directories etcd uses. The daemon cannot find them itself, because its systemd unit hides other
// processes. So `init`, which runs as root, records them. They are not stored in the settings file, because earlier releases reject unknown
// settings.
import { readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { z } from 'zod';
import { decodeLines } from '../base/text-file.ts';

/** Where a member keeps its files, in this host's paths. */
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

export function diskRecordPath(configPath: string): string {
  const { dir, name } = parse(configPath);
  return join(dir, `${name}.disks.json`);
}

/** Reads the record. Returns an empty record if the file is missing or damaged. */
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
