# shellcheck shell=sh
# Fetches self-hosted S3 servers for the nightly tests. Sourced by bin/test after tools/test/fetch-kubernetes.sh. If a server is
# unavailable, its tests are skipped with a reason. docs/TESTED.md lists the versions.

ensure_test_stores() {
  ensure_from_conda seaweedfs 4.18 seaweedfs weed
  ensure_from_conda garage 2.2.0 garage garage
  # Take rclone from conda-forge, because Debian builds it without `serve s3`.
  ensure_from_conda rclone 1.73.3 rclone rclone
  ensure_from_conda mc "$conda_mc_version" minio-client mc
  ensure_test_ceph
}

ensure_test_ceph() {
  if [ -d "$tools/deb/ceph" ] || ! can_unpack_debian; then return 0; fi
  lock
  if [ ! -d "$tools/deb/ceph" ]; then
    say 'fetching Ceph for the tests (one time) ...'
    host_suite=$(host_release)
    (with_libraries=1 fetch_packages "${host_suite#* }" ceph ceph-mon ceph-osd radosgw) ||
      not_fetched "Ceph"
  fi
  unlock
}
