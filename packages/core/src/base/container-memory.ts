/**
 * Returns the memory limit of this process's container in bytes, or undefined if it has none. In that case, Node reports 0 or the maximum
 * value of a cgroup.
 */
export function containerMemoryLimit(reportedBytes = process.constrainedMemory()): number | undefined {
  return reportedBytes > 0 && reportedBytes <= Number.MAX_SAFE_INTEGER ? reportedBytes : undefined;
}
