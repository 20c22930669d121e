import { readFileSync } from 'node:fs';
import { decodeLines, NotTextError } from '@etcd-ops/core';

/** Reads a text file. @throws EtcdOpsError CONFIG_INVALID if `decode` refuses it; a system error if it cannot be read. */
export function readLines(path: string, decode = decodeLines): string {
  try {
    return decode(readFileSync(path));
  } catch (error) {
    throw error instanceof NotTextError ? error.inFile(path) : error;
  }
}
