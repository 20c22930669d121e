#!/bin/sh
# This script runs as root, and makes the bind-mounted files readable for the containers. A copied key is usually readable only by its
# owner, and a umask such as 027 does the same to the files of the archive. It ignores errors, because a directory may be absent or
# read-only, and the services name any file that they cannot read.
#   share-files.sh PROJECT [DIRECTORY...]    DIRECTORY is the mount point of a further directory with secrets
project=$1
shift

# The configuration that we ship has no secrets, and Prometheus and Grafana read it as users of their own. Other files, such as a password
# that the user has added, keep their permissions.
for folder in prometheus grafana compose; do
  [ -d "$project/$folder" ] || continue
  find "$project/$folder" \( -type d -o -type f \( -name '*.y*ml' -o -name '*.json' -o -name endpoints \) \) -exec chmod a+rX {} +
done

# Runs a `find` action on the files and directories below $1 that user 1000 cannot read.
find_unreadable() {
  top=$1
  shift
  find "$top" ! -uid 1000 \( \
    -type f ! \( -gid 1000 -perm -g=r -o ! -gid 1000 -perm -o=r \) -o \
    -type d ! \( -gid 1000 -perm -g=rx -o ! -gid 1000 -perm -o=rx \) \) "$@"
}

# These directories hold secrets, so only the services' group gets access. On the host, the same group ID may belong to another user, so the
# project directory is closed first.
for folder in "$@" "$project/tls" "$project/public" "$project/users"; do
  [ -d "$folder" ] && [ -n "$(find_unreadable "$folder" -print -quit)" ] || continue
  chmod go= "$project" && find_unreadable "$folder" -exec chgrp -h 1000 {} \; -exec chmod g=rX {} \;
done
exit 0
