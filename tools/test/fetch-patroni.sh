# shellcheck shell=sh
# Fetches Patroni, an etcd client that tests keep running during a restore. Sourced by bin/test after tools/launch/bootstrap.sh.

patroni_version=4.1.6
patroni_home=$tools/built/patroni-$patroni_version

ensure_test_patroni() {
  [ ! -d "$patroni_home" ] || return 0
  lock
  if [ ! -d "$patroni_home" ]; then
    say "fetching Patroni $patroni_version for the tests (one time) ..."
    part=$tools/patroni.part.$$
    mkdir -p "$tools/built"
    if fetch_env python3 -m pip install --quiet --target "$part" "patroni[etcd3,psycopg2-binary]==$patroni_version"; then
      mv "$part" "$patroni_home"
    else
      not_fetched "Patroni $patroni_version"
    fi
    rm -rf "$part"
  fi
  unlock
}
