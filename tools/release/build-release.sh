#!/bin/sh
# Builds the files of a release (docs/operations/install.md) from a tag, into dist/release. It needs dpkg-deb, rpmbuild and Go.
# The same tag and tools give the same bytes. Compression `none` is for tests.
#   tools/release/build-release.sh v0.2.0 ['amd64 arm64' [xz|gzip|none]]
set -eu

[ $# -gt 0 ] || { echo "usage: tools/release/build-release.sh <tag> ['<architecture> ...' [xz|gzip|none]]" >&2 && exit 2; }
tag=$1 architectures=${2:-amd64 arm64} compression=${3:-xz}
checkout=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)

source=$(mktemp -d "${TMPDIR:-/tmp}/etcd-ops-release.XXXXXX")
trap 'rm -rf "$source"' EXIT
git clone --quiet --shared --branch "$tag" --config advice.detachedHead=false "$checkout" "$source/etcd-ops"
root=$source/etcd-ops
. "$root/tools/launch/bootstrap.sh"

# The clone reuses the Node and pnpm of this checkout.
mkdir -p "$tools"
[ ! -d "$checkout/.tools/js" ] || ln -s "$checkout/.tools/js" "$tools/js"
ensure_node
ensure_libraries
version=$("$node_dir/node" "$root/tools/release/versions.ts")
[ "$tag" = "v$version" ] || { say "the tag $tag holds version $version; name the tag v$version, or set the version with tools/release/versions.ts" && exit 2; }
SOURCE_DATE_EPOCH=$(git -C "$root" log -1 --format=%ct)
export SOURCE_DATE_EPOCH PATH="$node_dir:$pnpm_dir:$PATH"

release=$source/release
mkdir "$release"
cd "$root"
pnpm pack --pack-destination "$release" >&2
for architecture in $architectures; do
  PACKED_NATS='' tools/release/pack-linux.sh 'deb rpm tar' "$architecture" "$compression" >&2
done
mv dist/etcd-ops[-_]* "$release"
# The workflow pushes the image under this name.
repository=$(echo "${GITHUB_REPOSITORY:+ghcr.io/}${GITHUB_REPOSITORY:-etcd-ops}" | tr '[:upper:]' '[:lower:]')
tools/release/pack-compose.sh "$repository:$version" >"$release/etcd-ops-compose-$version.tar.gz"
pnpm sbom --sbom-format cyclonedx --prod --filter @etcd-ops/cli |
  node tools/release/bill-of-materials.ts "$version" "$node_version" "$nats_server_version" "$SOURCE_DATE_EPOCH" >"$release/etcd-ops-$version.cdx.json"
(cd "$release" && sha256sum -- * >SHA256SUMS)

rm -rf "$checkout/dist/release"
mkdir -p "$checkout/dist"
mv "$release" "$checkout/dist/release"
ls -l "$checkout/dist/release"
