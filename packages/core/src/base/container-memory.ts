/** Returns the memory limit of this process's container in bytes. Without a limit, Node reports 0 or the largest value of a cgroup. */
export function containerMemoryLimit(reportedBytes = process.constrainedMemory()): number | undefined {
  return reportedBytes > 0 && reportedBytes <= Number.MAX_SAFE_INTEGER ? reportedBytes : undefined;
}
