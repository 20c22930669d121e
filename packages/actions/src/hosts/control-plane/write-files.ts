import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { RECORD_FOLDER } from '@etcd-ops/health/recovery';
import { assignments, runScript, type HostShell } from '../host-shell.ts';
import { PARKED } from '../inspect/survey-host.ts';
import type { MemberHost } from '../member-host.ts';
import { MANIFESTS, type FileState, type PlannedFile } from './plan-files.ts';

/**
 * The shell function `compare_file` compares a backed-up file with the host's file, and sets `state` to new, same or replaced. The variable
 * `place` holds the file's well-known folder, such as /etc/kubernetes, and is empty for other files. The function fails if a folder between
 * `place` and the file is a symlink, or if it would replace a file outside the well-known folders.
 */
const COMPARE_FUNCTION = String.raw`compare_file() {
  file=$root$1 parent=$(dirname "$1") state=replaced
  while [ "$parent" != "$place" ] && [ "$parent" != / ]; do
    if [ -L "$root$parent" ]; then printf '%s\n' "$1 is not written, because $parent is a symbolic link" >&2; exit 1; fi
    parent=$(dirname "$parent")
  done
  if [ -L "$file" ]; then
    if [ $type = symlink ] && [ "$(readlink -n "$file" | sha256sum)" = "$sum  -" ]; then state=same; fi
  elif [ ! -e "$file" ]; then state=new
  elif [ $type = directory ] && [ -d "$file" ]; then state=same
  elif [ $type = file ] && [ -f "$file" ] && [ "$(sha256sum <"$file")" = "$sum  -" ]; then state=same
  fi
  if [ $state = replaced ] && [ -z "$place" ]; then
    printf '%s\n' "$1 differs from the backed-up file and is outside the Kubernetes directories, so it is not replaced; move it elsewhere" >&2; exit 1
  fi
}
`;

/**
 * The shell functions that write files. A file is written under a temporary name and renamed when it is complete. The kubelet ignores the
 * temporary name, because it begins with a dot. `keep` saves a file that is about to be replaced. `park_file` writes a manifest to
 * `$parked`, where the kubelet does not read it.
 */
const WRITE_FUNCTIONS = String.raw`${COMPARE_FUNCTION}
keep() { (umask 077; mkdir -p "$(dirname "$root$kept$1")"); mv -T --backup=numbered "$root$1" "$root$kept$1"; }
set_rights() { [ "$(id -u)" != 0 ] || chown -h "$ids" "$1"; [ -L "$1" ] || chmod "$mode" "$1"; }
write_file() {
  compare_file "$1"
  if [ $state = same ]; then [ -z "$place" ] || set_rights "$file"; return; fi
  folder=$(dirname "$file"); next=$folder/.etcd-ops-next
  mkdir -p "$folder"; rm -rf "$next"
  case $type in
    directory) mkdir -m 700 "$next" ;;
    symlink) ln -s "$(printf %s "$content" | base64 -d)" "$next" ;;
    file) (umask 077; set -C; printf %s "$content" | base64 -d >"$next"); sync "$next" ;;
  esac
  set_rights "$next"
  [ $state = new ] || keep "$1"
  mv -T "$next" "$file"
  # SELinux labelled the file according to its temporary name.
  [ ! -e "$root/sys/fs/selinux/enforce" ] || restorecon "$file" || :
  sync "$folder"
}
park_file() {
  compare_file "$1"
  [ $state = new ] || keep "$1"
  write_file "$parked"
}
`;

/** This script starts the kubelet, and fails unless the same process is still running three seconds later. */
const START_KUBELET = `mkdir -p "$root${MANIFESTS}"
systemctl daemon-reload; systemctl enable --quiet kubelet; systemctl reset-failed kubelet 2>/dev/null || :; systemctl restart kubelet
started=$(systemctl show -p MainPID kubelet); sleep 3
[ "$started" != MainPID=0 ] && [ "$started" = "$(systemctl show -p MainPID kubelet)" ] ||
  fail 'the kubelet does not keep running after its files were restored; see journalctl -u kubelet'`;

/** Returns the directory in which a recovery saves the files that it replaces, each under its original path. */
export function keptFilesFolder(token: string): string {
  return `${RECORD_FOLDER}/files.lost-${token}`;
}

/**
 * Returns what writing each file would do. It changes nothing, and sends no content to the host.
 * @throws EtcdOpsError HOST_FAILED for a file that may not be written there.
 */
export async function compareFiles(
  shell: HostShell,
  files: readonly PlannedFile[],
  signal?: AbortSignal,
): Promise<FileState[]> {
  const script = files.map((file) => `${variablesOf(file)}compare_file "$path"; echo $state\n`).join('');
  return (await runScript(shell, COMPARE_FUNCTION + script, { signal })).trim().split('\n') as FileState[];
}

/**
 * Writes the backed-up control plane files to a reinstalled host, and starts the kubelet. The control plane's manifests go to a directory
 * that the kubelet does not read, so their pods do not start yet. An interrupted call can be repeated.
 */
export async function writeFiles(
  host: Pick<MemberHost, 'change'>,
  files: readonly PlannedFile[],
  token: string,
): Promise<void> {
  const write = (file: PlannedFile): string => {
    const values = {
      content: file.content.toString('base64'),
      parked: `${MANIFESTS}${PARKED}/${posix.basename(file.path)}`,
    };
    return `${variablesOf(file)}${assignments(values)}${file.isParked ? 'park_file' : 'write_file'} "$path"`;
  };
  // The parked manifests come last. A host that has etcd's manifest counts as set up, so a failure before that is retried.
  const script = [
    WRITE_FUNCTIONS,
    ...files.filter(({ isParked }) => !isParked).map(write),
    START_KUBELET,
    ...files.filter(({ isParked }) => isParked).map(write),
  ];
  await host.change(script.join('\n'), { kept: keptFilesFolder(token) });
}

/** Returns the shell variables that describe one file. In `ids`, a `+` makes chown read the value as a number instead of a name. */
function variablesOf({ path, type, content, mode, uid, gid, knownDirectory }: PlannedFile): string {
  const sum = createHash('sha256').update(content).digest('hex');
  return assignments({ path, type, place: knownDirectory, sum, mode: mode.toString(8), ids: `+${uid}:+${gid}` });
}
