# shellcheck shell=sh
# Builds from Go modules the programs that etcd-ops is tested against and that Debian does not package. Sourced by bin/test after
# tools/launch/bootstrap.sh. It builds only if ETCD_OPS_TEST_BUILD is set, as for the slow tier of .ci/run. Without Go or the module proxy,
# the tests that need these programs are skipped with a reason.

# The newest version of each etcd release line when this list was last updated.
etcd_versions='3.6.16 3.7.3'
# A real S3 server: Versity's gateway over a folder.
versitygw_version=1.8.0
# The official NATS CLI, in the same version as in the nats-box image of deploy/compose.yaml.
nats_version=0.4.0
# The checksum of the tagged source. The download is verified against it, and the module's go.sum verifies the dependencies.
nats_sum='h1:TVNhf1cV1xKS21OknR/7jBvO1PP4yynRqI9Si31AEk8='
nats_mod_sum='h1:6NPu8au6h6p/9z55H6cltGu1CpeznjCxcIj1tYPkxqo='
# Gardener's backup tool. Tests check that it restores etcd-ops exports, and that etcd-ops restores its backups.
etcdbrctl_version=0.43.0
# The checksum of the tagged source. The download is verified against it.
etcdbrctl_sum='h1:7qH7dxClgyxKtPYgE7iajCyelez75+kB+oH/Tz2Hk2s='
etcdbrctl_mod_sum='h1:eTHNWlHZ8d9LwHetkwognSm73BgwMwSBIQvjJozltjQ='
# A real OpenID Connect provider. Its module path has no /v2, so Go can fetch a release only by its commit.
dex_version=2.44.0
dex_module_version=0.0.0-20250829100637-2dce75009acf
dex_sum='h1:O+VbO9TSI8wFEO+hc7xYVJyBYN4c4+d2xTzg0Fu1X38='
dex_mod_sum='h1:uzTJvlPkHtzvxywVasaQPe+f54XVV3M1hwPZ4o25COs='
# A real API server and its controllers, for the tests of undelete.
kubernetes_version=1.36.3
kubernetes_sum='h1:qDQdoMiluAE2Eab6Fa52YV+WjiGz9mZFFoagEA6cI+o='
kubernetes_mod_sum='h1:6oChkQeI7Yf6lV9lFpSdRzODdbY/ECp/4zUeBk8ONaw='
# Helm renders and lints the chart.
helm_version=3.21.4
# The runbooks use crictl to query the container runtime of a node.
crictl_version=1.34.0

# go_build of tools/launch/servers.sh calls the functions build_<name>.

build_versitygw() {
  module=github.com/versity/versitygw
  fetch_env go mod edit "-require=$module@v$1" || return 1
  fetch_env go build -ldflags="-s -w -X main.Version=v$1" -o bin/versitygw "$module/cmd/versitygw"
}

# require_with_sums <module> <version> <sum> <sum of go.mod>: requires the module, and takes the checksums of its dependencies from its
# go.sum.
require_with_sums() {
  printf '%s v%s %s\n%s v%s/go.mod %s\n' "$1" "$2" "$3" "$1" "$2" "$4" >go.sum
  fetch_env go mod edit "-require=$1@v$2" || return 1
  fetch_env go mod download "$1" || return 1
  fetch_env sh -c 'cat "$(go list -m -f "{{.Dir}}" "$0")/go.sum" >>go.sum' "$1"
}

build_nats() {
  module=github.com/nats-io/natscli
  require_with_sums "$module" "$1" "$nats_sum" "$nats_mod_sum" || return 1
  fetch_env go build -ldflags="-s -w -X main.version=v$1" -o bin/nats "$module/nats"
}

build_etcdbrctl() {
  module=github.com/gardener/etcd-backup-restore
  otelgrpc=go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc
  # Repeat the `replace` directive of the module's go.mod, because Go ignores such directives in a dependency.
  fetch_env go mod edit "-replace=$otelgrpc=$otelgrpc@v0.46.0" || return 1
  require_with_sums "$module" "$1" "$etcdbrctl_sum" "$etcdbrctl_mod_sum" || return 1
  fetch_env go build -ldflags='-s -w' -o bin/etcdbrctl "$module"
}

build_dex() {
  module=github.com/dexidp/dex
  require_with_sums "$module" "$dex_module_version" "$dex_sum" "$dex_mod_sum" || return 1
  # The module's go.mod takes its API package from a folder that the download omits. The same code is published under this version.
  fetch_env go mod edit "-require=$module/api/v2@v2.4.0" || return 1
  fetch_env go build -ldflags="-s -w -X main.version=v$1" -o bin/dex "$module/cmd/dex"
}

build_kubernetes() {
  module=k8s.io/kubernetes
  require_with_sums "$module" "$1" "$kubernetes_sum" "$kubernetes_mod_sum" || return 1
  # The module's go.mod takes libraries from folders that the download omits. The same code is published as v0.<minor>.<patch>.
  for library in $(sed -n 's|^\t\(k8s.io/[a-z-]*\) => ./staging/.*|\1|p' "$(go list -m -f '{{.Dir}}' "$module")/go.mod"); do
    fetch_env go mod edit "-replace=$library=$library@v0.${1#*.}" || return 1
  done
  release="-X k8s.io/component-base/version.gitVersion=v$1"
  fetch_env go build -ldflags="-s -w $release" -o bin/ "$module/cmd/kube-apiserver" "$module/cmd/kube-controller-manager" &&
    ln -s kube-apiserver bin/kubernetes
}

build_helm() {
  module=helm.sh/helm/v3
  fetch_env go mod edit "-require=$module@v$1" || return 1
  # Use the library versions of the API server above, which are already downloaded.
  for library in api apiextensions-apiserver apimachinery apiserver cli-runtime client-go component-base kubectl; do
    fetch_env go mod edit "-replace=k8s.io/$library=k8s.io/$library@v0.${kubernetes_version#*.}" || return 1
  done
  fetch_env go build -ldflags="-s -w -X $module/internal/version.version=v$1" -o bin/helm "$module/cmd/helm"
}

build_crictl() {
  module=sigs.k8s.io/cri-tools
  fetch_env go mod edit "-require=$module@v$1" || return 1
  fetch_env go build -ldflags="-s -w -X $module/pkg/version.Version=v$1" -o bin/crictl "$module/cmd/crictl"
}

# build_with_go <name> <version>: builds into .tools/built/<name>-<version>, and keeps the go.mod and go.sum of the build there. On failure,
# it returns false and the log has the cause.
build_with_go() {
  part=$tools/built.part.$$
  mkdir -p "$part/bin" "$tools/built"
  (
    cd "$part" || exit
    go_build "$1" "$2" &&
      case $1 in
        # fake-gcs-server cannot print its version, and any argument except --help starts the server.
        fake-gcs-server) fetch_env "bin/$1" --help ;;
        *) fetch_env "bin/$1" --version || fetch_env "bin/$1" version ;;
      esac
  ) || return 1
  rm -rf "$tools/built/$1-$2"
  mv "$part" "$tools/built/$1-$2"
}

# ensure_built <name> <version> <how long it takes>
ensure_built() {
  [ ! -x "$tools/built/$1-$2/bin/$1" ] || return 0
  if ! command -v go >/dev/null 2>&1; then
    not_fetched "$1 $2" 'there is no Go to build it with'
    return 0
  fi
  lock
  if [ ! -x "$tools/built/$1-$2/bin/$1" ]; then
    say "building $1 $2 for the tests (one time, $3) ..."
    build_with_go "$1" "$2" || not_fetched "$1 $2"
  fi
  unlock
}

is_built() {
  for program in "versitygw-$versitygw_version" "nats-$nats_version"; do
    [ -d "$tools/built/$program" ] || return 1
  done
}

ensure_newest_servers() {
  for version in $etcd_versions; do ensure_built etcd "$version" 'a minute'; done
  ensure_built nats-server "$nats_server_version" 'a minute'
}

ensure_built_programs() {
  if [ -z "${ETCD_OPS_TEST_BUILD:-}${ETCD_OPS_BUILD_PEERS:-}${ETCD_OPS_BUILD_KUBERNETES:-}" ]; then
    is_built || say "tests with versitygw and the nats command are skipped; ETCD_OPS_TEST_BUILD=1 bin/test --slow builds them with Go, some minutes once"
    return 0
  fi
  [ -z "${ETCD_OPS_TEST_NIGHTLY:-}" ] || ensure_newest_servers
  ensure_built versitygw "$versitygw_version" 'a minute or two'
  ensure_built nats "$nats_version" 'a minute'
  # etcdbrctl needs a gigabyte of modules, so it is built only on request.
  [ -z "${ETCD_OPS_BUILD_PEERS:-}" ] || ensure_built etcdbrctl "$etcdbrctl_version" 'some minutes'
  [ -z "${ETCD_OPS_BUILD_PEERS:-}" ] || ensure_built dex "$dex_version" 'some minutes'
  # Kubernetes needs two gigabytes of modules and 2,400 packages, so it is built only on request.
  [ -z "${ETCD_OPS_BUILD_KUBERNETES:-}" ] || ensure_built kubernetes "$kubernetes_version" 'half an hour'
  [ -z "${ETCD_OPS_BUILD_KUBERNETES:-}" ] || ensure_built helm "$helm_version" 'some minutes'
}
