# Sourced by bin/test.

# Creates a temporary folder in memory and prints its path, or prints nothing if that is not possible. The quick tests write many small
# files, which are slow to sync and delete on a disk. In a container, /dev/shm is often too small, or does not allow programs to run.
make_memory_folder() {
  free_kb=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')
  [ "${free_kb:-0}" -ge 4000000 ] && folder=$(mktemp -d /dev/shm/etcd-ops-test.XXXXXX 2>/dev/null) || return 0
  echo '#!/bin/sh' >"$folder/program" && chmod 700 "$folder/program"
  if "$folder/program" 2>/dev/null; then rm "$folder/program" && echo "$folder"; else rm -r "$folder"; fi
}
