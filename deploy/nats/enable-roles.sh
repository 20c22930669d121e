#!/bin/sh
# Edits a NATS accounts file: enables the user of each role whose environment variable is set, and disables all other users.
# Run it with the environment of nats-server, before each start or reload: enable-roles.sh accounts-password.conf
set -eu

if [ "$#" -ne 1 ] || [ ! -f "$1" ]; then
  echo "usage: $0 accounts-password.conf|accounts-nkey.conf" >&2
  exit 2
fi

# Edit a copy with the same file mode, and replace the original only when the copy is complete.
cp -p "$1" "$1.part"
trap 'rm -f "$1.part"' EXIT
awk '
  $1 == "#" && $2 == "end" { inside = 0 }
  inside { sub(/^#off/, ""); if (!on) $0 = "#off" $0 }
  $1 == "#" && $2 == "if" {
    inside = 1
    on = ENVIRON[$3] != ""
    users += on
    if (!on) print "No user: " $3 " is not set" | "cat >&2"
  }
  { print }
  END { exit users == 0 }
' "$1" >"$1.part" || {
  # Without any user, nats-server would ask for no credentials at all.
  echo "No secret of any role is in the environment; $1 was not changed." >&2
  exit 1
}
mv "$1.part" "$1"
