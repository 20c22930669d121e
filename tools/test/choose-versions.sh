# shellcheck shell=sh
# Selects the server versions for a run of bin/test. Tests use the newest version that they find, and .tools contains every version that
# earlier runs and the demo have fetched. So tests are given a separate folder, with links to only the selected versions.

# choose_programs <usual, oldest or newest> <needs>: creates the folder of links, and exports it as ETCD_OPS_TOOLS_DIR.
choose_programs() {
  case $1 in
    oldest) ensure_test_servers ;;
    newest) ensure_newest_servers && ensure_test_node && node_dir=$newest_node_home/bin ;;
  esac
  mkdir -p "$tools/compile-cache"
  servers=$(cd "$tools" && "$1_servers")
  for program in $servers; do
    [ "$1" = usual ] || [ -x "$tools/$program" ] || unavailable "$tools/$program is missing"
  done
  links=$(cd "$tools" && for path in $servers js compile-cache $(further_folders "$1" "$2"); do [ ! -e "$path" ] || echo "$path"; done)
  chosen=$tools/chosen/$(echo "$links" | cksum | cut -d ' ' -f 1)
  if [ ! -d "$chosen" ]; then
    lock
    [ -d "$chosen" ] || link_chosen
    unlock
  fi
  export ETCD_OPS_TOOLS_DIR="$chosen" PATH="$chosen/servers:$PATH"
}

# The links are relative, so that the checkout can be moved or mounted elsewhere.
link_chosen() {
  part=$tools/chosen.part.$$
  mkdir -p "$part/servers" "$part/deb" "$part/built" "$tools/chosen"
  for path in $links; do
    case $path in
      servers/* | */*/*) ln -s "../../../$path" "$part/servers/" ;;
      */*) ln -s "../../../$path" "$part/$path" ;;
      *) ln -s "../../$path" "$part/$path" ;;
    esac
  done
  mv "$part" "$chosen"
}

# The functions below print paths inside .tools.

debian_servers() { echo "deb/$1/usr/bin/"etcd* "deb/$1/usr/sbin/nats-server"; }
oldest_servers() { debian_servers bookworm; }
newest_servers() {
  echo "built/etcd-${etcd_versions##* }/bin/"* "built/nats-server-$nats_server_version/bin/nats-server" "built/node-$newest_node_version/bin/node"
}

# Prints the default servers, in the same order of preference as ensure_test_server.
usual_servers() {
  host_suite=$(host_release)
  if has_trixie_servers; then
    debian_servers trixie
  elif ! has_makers_servers && is_usable "deb/${host_suite#* }/usr/bin/etcd"; then
    debian_servers "${host_suite#* }"
  else
    echo servers/*
  fi
}

# further_folders <usual, oldest or newest> <needs>: prints the folders of the other programs and versions. The quick tier needs none.
further_folders() {
  case $2 in '' | server) return ;; esac
  for folder in deb/* built/* host-system-*; do
    case $folder in
      deb/bookworm | deb/trixie) [ "$1" = usual ] ;;
      deb/*) [ ! -e "$folder/usr/bin/etcd" ] ;;
      built/etcd-* | built/nats-server-*) [ "$1" = usual ] && [ -n "${ETCD_OPS_TEST_NIGHTLY:-}" ] ;;
      "built/kubernetes-$kubernetes_version" | "built/helm-$helm_version") [ -n "${ETCD_OPS_BUILD_KUBERNETES:-}" ] ;;
    esac || continue
    echo "$folder"
  done
}
