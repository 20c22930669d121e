import type { EtcdOpsError, Identities, Warning } from '@etcd-ops/core';

/** The result of `inspect` for a file or directory. Properties that could not be determined are left out. */
export interface Inspection {
  kind: string;
  facts: Record<string, unknown>;
  warnings: Warning[];
  /** The reasons why the file or directory is damaged or unreadable. */
  damages: EtcdOpsError[];
}

/** Shared settings of all parts of an inspection. */
export interface InspectContext {
  signal: AbortSignal;
  onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void;
  tempDir?: string | undefined;
  /** Keys for encrypted files. */
  identities?: Identities | undefined;
}

export function hex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}
