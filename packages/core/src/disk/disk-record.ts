// Reads which folders etcd uses. `init` records them as root, because the daemon's systemd unit hides other processes.
// The record is a separate file beside the settings, because earlier releases refuse a setting that they do not know.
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
  /** It is absent for an etcd inside another program, such as k3s. */
  name?: string | undefined;
  clientPorts: string[];
}

export interface DiskRecord {
  /** It is empty if no member runs on this host, and absent if `init` could not find out. */
  members?: MemberFolders[] | undefined;
  /** The kubelet's setting of that name. */
  evictionHard?: Record<string, string> | undefined;
  /** The path of the API server's EncryptionConfiguration. */
  encryptionConfig?: string | undefined;
}

export function diskRecordPath(configPath: string): string {
  const { dir, name } = parse(configPath);
  return join(dir, `${name}.disks.json`);
}

/** Returns an empty record if the file is missing or damaged. */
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
