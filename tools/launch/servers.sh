# shellcheck shell=sh
# Finds etcd and nats-server, and fetches them if they are missing or too old. Sourced by tools/launch/bootstrap.sh. The sources are tried
# in this order: the host's Debian or Ubuntu packages, the upstream releases, and the Go modules if Go is installed.

etcd_version=3.5.37
nats_server_version=2.15.4
# The Go that builds nats-server. The packages ship that build, with this Go's standard library in it.
nats_go_version=1.27.5
# A version in GOTOOLCHAIN overrides it, for a module proxy that lacks this one. `local` does not, because Go's container images set that.
case ${GOTOOLCHAIN:-} in go1*) nats_go_version=${GOTOOLCHAIN#go} ;; esac

# True if the file is executable and is not an etcd older than 3.4. Ubuntu 22.04, for example, has etcd 3.3.
is_usable() {
  [ -x "$1" ] || return 1
  [ "${1##*/}" != etcd ] || case $("$1" --version 2>/dev/null) in '' | *'etcd Version: 2.'* | *'etcd Version: 3.'[0-3].*) return 1 ;; esac
}

# has_server <program>...: true if all programs are on PATH or unpacked in .tools. etcd-ops searches the same locations. /usr/sbin is also
# checked, because Debian installs nats-server there and users rarely have it on PATH.
has_server() {
  for program; do
    [ "$program" != nats-server ] || [ ! -x /usr/sbin/nats-server ] || continue
    for file in "$tools/servers/$program" "$tools"/deb/*/usr/bin/"$program" "$tools"/deb/*/usr/sbin/"$program" "$(command -v "$program" || :)"; do
      ! is_usable "$file" || continue 2
    done
    return 1
  done
}

# is_newer_nats <program> <program>: true if both programs print a version, and the first version is higher.
is_newer_nats() {
  ! { "$1" --version && "$2" --version; } 2>/dev/null </dev/null |
    sed -n 's/^nats-server: v\([0-9.]*\).*/\1/p' | sort -c -t . -k 1,1n -k 2,2n -k 3,3n 2>/dev/null
}

host_release() {
  # shellcheck source=/dev/null
  (. /etc/os-release 2>/dev/null && echo "${ID:-} ${VERSION_CODENAME:-host}") || echo 'unknown host'
}

# fetch_packages <suite> <folder> <package>...: unpacks Debian packages into .tools/deb/<folder>. They are not installed, because their
# postinst scripts would start the servers. A suite other than the host's is read from the host's mirror. On failure, it returns false and
# the log has the cause. with_libraries=1 also fetches the dependencies that are missing on this machine.
fetch_packages() {
  wanted_suite=$1 folder=$2
  shift 2
  part=$tools/deb.part.$$
  mkdir -p "$part/lists/partial" "$part/cache/archives/partial" "$part/debs" "$part/tree" "$tools/deb"
  cat >"$part/apt.conf" <<CONF
Dir::State::Lists "$part/lists";
Dir::Cache "$part/cache";
Debug::NoLocking "1";
APT::Sandbox::User "$(id -un)";
Acquire::Languages "none";
Acquire::Retries "2";
Acquire::http::Timeout "20";
Acquire::https::Timeout "20";
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
CONF
  host=$(host_release)
  mirror=
  [ "${host% *}" != debian ] || mirror=$(apt-get -c "$part/apt.conf" --print-uris update 2>>"$log" |
    sed -n -E "s#^'(.*)/dists/(${host#* }|stable|oldstable|oldoldstable|testing|unstable|sid)/InRelease'.*#\1#p" | head -n 1)
  if [ -n "$mirror" ] && [ "$wanted_suite" != host ]; then
    keyring=$(ls /usr/share/keyrings/debian-archive-keyring.gpg /usr/share/keyrings/debian-archive-keyring.pgp 2>/dev/null | head -n 1)
    echo "deb [${keyring:+signed-by=$keyring}] $mirror $wanted_suite main" | sed 's/\[\] //' >"$part/sources.list"
    printf 'Dir::Etc::sourcelist "%s";\nDir::Etc::sourceparts "/dev/null";\n' "$part/sources.list" >>"$part/apt.conf"
  elif [ "$wanted_suite" != "${host#* }" ]; then
    echo "the sources of this ${host% *} name no mirror of Debian" >>"$log"
    return 1
  fi
  # Ignore a failed update, which a single broken third-party source can cause. The download below fails if the lists are unusable.
  apt-get -qq -c "$part/apt.conf" update >>"$log" 2>&1 </dev/null || :
  if [ -n "${with_libraries:-}" ]; then
    # shellcheck disable=SC2046
    set -- $(apt-get -c "$part/apt.conf" -s install --no-install-recommends "$@" 2>>"$log" | sed -n 's/^Inst \([^ ]*\) .*/\1/p')
  fi
  (cd "$part/debs" && apt-get -qq -c "$part/apt.conf" download "$@") >>"$log" 2>&1 </dev/null || return 1
  for deb in "$part"/debs/*.deb; do
    dpkg-deb -x "$deb" "$part/tree" >>"$log" 2>&1 || return 1
  done
  rm -rf "$tools/deb/$folder"
  mv "$part/tree" "$tools/deb/$folder"
  rm -rf "$part"
}

# fetch_servers <suite>: unpacks etcd and nats-server into .tools/deb/<suite>.
fetch_servers() { fetch_packages "$1" "$1" etcd-server etcd-client nats-server; }

can_unpack_debian() { command -v apt-get >/dev/null 2>&1 && command -v dpkg-deb >/dev/null 2>&1; }

# download <release URL> <file>: downloads the file into the working directory, and verifies it against the release's checksum list.
download() {
  fetch_env env NODE_USE_ENV_PROXY=1 "$node_dir/node" --input-type=module --eval '
    import { hash } from "node:crypto";
    import { writeFileSync } from "node:fs";
    const [release, name] = process.argv.slice(1);
    async function get(file) {
      const answer = await fetch(`${release}/${file}`);
      if (!answer.ok) throw new Error(`${file} was answered with the status ${answer.status}`);
      return Buffer.from(await answer.arrayBuffer());
    }
    try {
      const sums = String(await get("SHA256SUMS")).split("\n").map((line) => line.trim().split(/ +\*?/));
      const bytes = await get(name);
      if (sums.find(([, file]) => file === name)?.[0] !== hash("sha256", bytes)) throw new Error(`${name} has another checksum than SHA256SUMS`);
      writeFileSync(name, bytes);
    } catch (error) {
      console.error(`${error} ${error.cause?.code ?? ""}`);
      process.exit(1);
    }' "$@"
}

# unpack_release <owner> <name> <version>: downloads a GitHub release into bin/. Each archive contains one folder with the archive's name.
# For macOS, etcd publishes a zip file.
# Sources: scripts/build-binary and scripts/release.sh of etcd 3.5, and .goreleaser.yml of nats-server.
unpack_release() {
  archive=$2-v$3-$(echo "$platform" | sed 's/x64$/amd64/') suffix=tar.gz unpack='tar -xozf'
  [ "$2 ${platform%-*}" != 'etcd darwin' ] || suffix=zip unpack='unzip -q'
  # shellcheck disable=SC2086 # a program and its flags
  download "${ETCD_OPS_DOWNLOAD_URL:-https://github.com}/$1/$2/releases/download/v$3" "$archive.$suffix" &&
    fetch_env $unpack "$archive.$suffix" && mv "$archive" bin
}

# go_build <name> <version>: runs build_<name> in an empty folder. That function writes its programs to bin/. Go verifies the module
# checksums.
go_build() {
  # Use the installed Go toolchain by default, because another toolchain is a large download.
  export GOTOOLCHAIN=local GOWORK=off GOFLAGS='-mod=mod -modcacherw -trimpath' CGO_ENABLED=0
  fetch_env go mod init "etcd-ops.invalid/$1" && "build_$(echo "$1" | tr - _)" "$2"
}

build_etcd() {
  modules=
  for program in server etcdctl etcdutl; do modules="$modules go.etcd.io/etcd/$program/v3"; done
  for module in $modules; do fetch_env go mod edit "-require=$module@v$1" || return 1; done
  # shellcheck disable=SC2086
  fetch_env go build -ldflags='-s -w' -o bin/ $modules && mv bin/server bin/etcd
}

build_nats_server() {
  module=github.com/nats-io/nats-server/v2
  # nats-server requires a very recent Go. Go 1.21 and later fetch and verify this toolchain like a module (go.dev/doc/toolchain).
  export GOTOOLCHAIN="go$nats_go_version"
  fetch_env go mod edit "-require=$module@v$1" || return 1
  fetch_env go build -ldflags='-s -w' -o bin/nats-server "$module"
}

# fetch_from_makers <owner> <name> <version>: fetches the upstream programs whose names begin with <name> into .tools/servers.
fetch_from_makers() (
  part=$tools/$2.part.$$
  mkdir -p "$part" "$tools/servers" && cd "$part" || exit
  if ! unpack_release "$@"; then
    fetch_env go version || exit
    say "$2 $3 could not be downloaded; building it with Go (one time, some minutes) ..."
    go_build "$2" "$3" || exit
  fi
  # Move the server last, so that a killed run never leaves a server without its client programs.
  for file in bin/"$2"?* bin/"$2"; do [ ! -f "$file" ] || mv "$file" "$tools/servers" || exit; done
  rm -rf "$part"
)

# fetch_lacking <program>...: fetches missing programs. If one is still missing, it returns false and the log has the cause. The caller
# holds the lock.
fetch_lacking() {
  host_suite=$(host_release)
  has_server "$@" || ! can_unpack_debian || fetch_servers "${host_suite#* }" || :
  for wanted; do
    has_server "$wanted" || case $wanted in
      nats-server) fetch_from_makers nats-io nats-server "$nats_server_version" ;;
      *) fetch_from_makers etcd-io etcd "$etcd_version" ;;
    esac || return 1
  done
  has_server "$@"
}

# name_lacking <program>...: prepares an error message. It sets $lacking to the start of a sentence that names the missing programs, and
# $install to the end of a sentence that names their packages.
name_lacking() {
  lacking='' install='' are=is
  for wanted; do
    ! has_server "$wanted" || continue
    [ -z "$lacking" ] || are=are
    case $wanted in
      etcd) package='etcd 3.4 or newer (Debian: etcd-server)' ;;
      *) package='nats-server 2.9 or newer (since Debian 12: nats-server)' ;;
    esac
    lacking="${lacking:+$lacking and }$wanted" install="${install:+$install and }$package"
  done
  lacking="$lacking $are not on PATH" install="install $install"
}

# ensure_servers <program>...: makes sure that the servers are available, before a command starts them.
ensure_servers() {
  ! has_server "$@" || return 0
  name_lacking "$@"
  unwritable="$lacking and cannot be fetched, because $tools cannot be written; $install, and run this again"
  lock
  if ! has_server "$@"; then
    say "fetching $(echo "$*" | sed 's/ / and /') (one time) ..."
    fetch_lacking "$@" || unavailable "$lacking and could not be fetched: $(cause); or $install"
  fi
  unlock
}
