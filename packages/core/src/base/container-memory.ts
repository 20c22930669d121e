/**
 * Returns the memory limit of this process's container in bytes, or undefined if there is no limit. Node reports "no limit" either as 0 or
 * as the largest value that a cgroup allows.
 */
export function containerMemoryLimit(reportedBytes = process.constrainedMemory()): number | undefined {
  return reportedBytes > 0 && reportedBytes <= Number.MAX_SAFE_INTEGER ? reportedBytes : undefined;
}
