# Sourced by bin/test.

# Prints a new temporary folder in memory, or nothing where there is none to be had. The quick tests write many small files, and on a disk
# they wait for syncing and removing them. In a container, /dev/shm is often small and may not hold programs.
make_memory_folder() {
  free_kb=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')
  [ "${free_kb:-0}" -ge 4000000 ] && folder=$(mktemp -d /dev/shm/etcd-ops-test.XXXXXX 2>/dev/null) || return 0
  echo '#!/bin/sh' >"$folder/program" && chmod 700 "$folder/program"
  if "$folder/program" 2>/dev/null; then rm "$folder/program" && echo "$folder"; else rm -r "$folder"; fi
}
