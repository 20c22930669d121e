# shellcheck shell=sh
# Takes Kubernetes, Helm and MinIO from conda-forge for the tests. Sourced after tools/launch/bootstrap.sh by bin/test and bin/chaos.
# Needs micromamba; without it, or without the channel, those tests are skipped with a reason.

conda_kubernetes_version=1.34.3
conda_coredns_version=1.8.4
conda_helm_version=3.19.0
# The tests on a real node use the newest Helm. The tests that need only an API server use Helm 3.
conda_node_helm_version=4.2.0
conda_minio_version=2025.01.20.14.49.07
conda_mc_version=2025.08.13.08.35.41

# fetch_with_micromamba <name> <version> <packages> <programs>: fetches the programs into .tools/built/<name>-<version>/bin. They run
# without the rest of the conda environment. On failure, it returns false and the log has the cause.
fetch_with_micromamba() {
  part=$tools/conda.part.$$
  mkdir -p "$part/tree/bin" "$tools/built"
  # shellcheck disable=SC2046,SC2086
  fetch_env micromamba create --yes --quiet --root-prefix "$part/root" --prefix "$part/env" --override-channels --channel conda-forge \
    --no-deps $(printf "%s=$2 " $3) || return 1
  for program in $4; do
    fetch_env cp -L "$part/env/bin/$program" "$part/tree/bin/" || return 1
  done
  rm -rf "$tools/built/$1-$2"
  mv "$part/tree" "$tools/built/$1-$2"
  rm -rf "$part"
}

# ensure_from_conda <name> <version> <packages> <programs>
ensure_from_conda() {
  [ ! -d "$tools/built/$1-$2" ] || return 0
  if ! command -v micromamba >/dev/null 2>&1; then
    not_fetched "$1 $2" 'there is no micromamba to fetch it with'
    return 0
  fi
  lock
  if [ ! -d "$tools/built/$1-$2" ]; then
    say "fetching $1 $2 from conda-forge for the tests (one time) ..."
    fetch_with_micromamba "$@" || not_fetched "$1 $2"
  fi
  unlock
}

ensure_test_kubernetes() {
  ensure_from_conda kubernetes "$conda_kubernetes_version" 'kubernetes-server kubernetes-client' 'kube-apiserver kube-controller-manager kubectl'
  ensure_from_conda helm "$conda_helm_version" kubernetes-helm helm
}

# MinIO is an S3 server with versions, locks and policies. Its client mc creates the users.
ensure_test_minio() {
  ensure_from_conda minio "$conda_minio_version" minio-server minio
  ensure_from_conda mc "$conda_mc_version" minio-client mc
}

ensure_test_kubeadm() {
  ensure_test_kubernetes
  ensure_from_conda kubelet "$conda_kubernetes_version" 'kubernetes-server kubernetes-node' 'kubeadm kubelet kube-proxy kube-scheduler'
}

# Fetches the extra programs that a real Kubernetes node needs (test/src/real-node), unless this machine cannot run a node.
ensure_test_kubelet() {
  if [ "$(id -u)" != 0 ] || ! command -v containerd >/dev/null 2>&1; then return 0; fi
  ensure_test_kubeadm
  ensure_test_minio
  ensure_from_conda helm "$conda_node_helm_version" kubernetes-helm helm
  ensure_from_conda coredns "$conda_coredns_version" coredns coredns
  [ -z "${ETCD_OPS_TEST_BUILD:-}" ] || ensure_built crictl "$crictl_version" 'a minute or two'
}
