# shellcheck shell=sh
# Fetches the emulators of Azure Blob Storage and Google Cloud Storage. Sourced by bin/test after tools/launch/bootstrap.sh and
# tools/test/build-with-go.sh. If an emulator is unavailable, its tests are skipped with a reason.

azurite_version=3.37.0
fake_gcs_server_version=1.56.1
# The checksum of the tagged source. The download is verified against it, and the module's go.sum verifies the dependencies.
fake_gcs_server_sum='h1:K03sAvbLvDz4hAynpCCUqnNRp+ik9JFSvHbkD/wTPOU='
fake_gcs_server_mod_sum='h1:rzibfBNKouMLeVYDkIDqUiCEcfgDyJWe+4PhG7uesmU='

# Azurite depends on several hundred packages. It is installed outside the workspace, so that a user's first run does not download them.
ensure_test_azurite() {
  [ ! -d "$tools/built/azurite-$azurite_version" ] || return 0
  lock
  if [ ! -d "$tools/built/azurite-$azurite_version" ]; then
    say "fetching Azurite $azurite_version for the tests (one time) ..."
    part=$tools/azurite.part.$$
    mkdir -p "$part" "$tools/built"
    if fetch_env npm install --prefix "$part" --no-save --no-package-lock --no-audit --no-fund --ignore-scripts --no-update-notifier \
      --loglevel=error "azurite@$azurite_version"; then
      mv "$part" "$tools/built/azurite-$azurite_version"
    else
      not_fetched "Azurite $azurite_version"
    fi
  fi
  unlock
}

build_fake_gcs_server() {
  module=github.com/fsouza/fake-gcs-server
  require_with_sums "$module" "$1" "$fake_gcs_server_sum" "$fake_gcs_server_mod_sum" || return 1
  fetch_env go build -ldflags='-s -w' -o bin/fake-gcs-server "$module"
}

ensure_test_gcs() {
  if [ -n "${ETCD_OPS_TEST_BUILD:-}" ]; then
    ensure_built fake-gcs-server "$fake_gcs_server_version" 'some minutes'
  elif [ ! -d "$tools/built/fake-gcs-server-$fake_gcs_server_version" ]; then
    say 'tests with fake-gcs-server are skipped; ETCD_OPS_TEST_BUILD=1 bin/test --slow builds it with Go, some minutes once'
  fi
}
