import { posix } from 'node:path';
import { runScript, type HostShell, type ScriptOptions } from '../host-shell.ts';

/** The suffix of the directory next to the kubelet's manifest directory, to which the manifests of stopped pods are moved. */
export const PARKED = '.stopped-by-etcd-ops';

/**
 * Shell functions that find programs. `processes` prints the /proc directories of the processes with a given name. `manifest_folder` prints
 * the kubelet's directory of static pods.
 */
export const FIND_FUNCTIONS = String.raw`processes() { grep -slxE "$1" "$root"/proc/[0-9]*/comm | sed 's,/comm$,,'; }
kubelet_flag() {
  processes kubelet | while read -r process; do tr '\0=' '\n\n' <"$process/cmdline"; done | sed -n "/^--$1\$/{n;p;q;}"
}
manifest_folder() {
  { kubelet_flag pod-manifest-path
    cat "$(kubelet_flag config)" "$root/var/lib/kubelet/config.yaml" | sed -n 's/^ *"*staticPodPath"*: *//p' | tr -d "\"',\r"
  } 2>/dev/null | sed -n '/./{s,/*$,,;p;q;}'
}
`;

/**
 * Shell functions that label output. `part KIND NAME` starts a section, and `text KIND PATH` prints a file as a section. NUL is the
 * separator, because no name or text contains it.
 */
const PART_FUNCTIONS = String.raw`part() { printf '\0%s\0%s\0' "$1" "$2"; }
text() { if [ -f "$2" ] && [ -r "$2" ]; then part "$1" "$2"; head -c 1048576 "$2" | tr -d '\0'; fi; }
`;

/** This script prints the host's identity, its static pods, the `$markers` that exist, its etcd processes, and then its units. */
const SURVEY = String.raw`${FIND_FUNCTIONS}
part host name; uname -n
part host machine; cat "$root/etc/machine-id" 2>/dev/null || :
part host kubelet; processes kubelet
part host system; cat "$root/etc/os-release" 2>/dev/null || :
folder=$(manifest_folder)
[ -n "$folder" ] || folder=$root/etc/kubernetes/manifests
part host manifests; printf %s "$folder"
for file in "$folder${PARKED}"/* "$folder"/*; do text manifest "$file"; done
printf '%s\n' "$markers" | while read -r path; do [ ! -e "$root$path" ] || part marker "$path"; done
processes etcd | while read -r process; do
  part process "$process"; tr '\0' '\n' <"$process/cmdline" || :
  part variables "$process"; tr '\0' '\n' <"$process/environ" | grep ^ETCD_ || :
  part folder "$process"; readlink "$process/cwd" || :
  part cgroup "$process"; cat "$process/cgroup" || :
done 2>/dev/null
{ grep -slE '^ExecStart=.*(etcd|kube-(apiserver|controller-manager|scheduler))([^-a-z/]|$)' \
    "$root"/etc/systemd/system/*.service "$root"/lib/systemd/system/*.service "$root"/usr/lib/systemd/system/*.service | sed 's,.*/,,'
  systemctl list-units --all --plain --no-legend 'etcd*.service' 2>/dev/null | awk '{ print $1 }'
} | sort -u | while read -r unit; do
  shown=$(systemctl show -p Id,LoadState,ActiveState,UnitFileState,User,Group,WorkingDirectory,Environment,EnvironmentFiles -- "$unit") || continue
  part unit "$unit"; printf %s "$shown"
  part unit-text "$unit"; systemctl cat -- "$unit" || :
  printf '%s\n' "$shown" | sed -n 's/^EnvironmentFiles*=\(.*\) (ignore_errors=.*/\1/p' | while read -r pattern; do
    part environment "$pattern"; IFS=; for file in $pattern; do head -c 1048576 "$file" | tr -d '\0'; echo; done
  done
done 2>/dev/null`;

/** The labelled sections of a script's output. `parts('host').get('name')` is what the script printed after `part host name`. */
export type Parts = (kind: string) => ReadonlyMap<string, string>;

/** Runs a script that labels its output with `part` and `text`, and returns the sections. Output before the first one is ignored. */
export async function fetchParts(shell: HostShell, script: string, options: ScriptOptions): Promise<Parts> {
  const fields = (await runScript(shell, PART_FUNCTIONS + script, options)).split('\0');
  const kinds = new Map<string, Map<string, string>>();
  // Field 0 is the output before the first section. Each section then has three fields: kind, name and text.
  for (let at = 1; at + 2 < fields.length; at += 3) {
    kinds.set(fields[at]!, (kinds.get(fields[at]!) ?? new Map<string, string>()).set(fields[at + 1]!, fields[at + 2]!));
  }
  return (kind) => kinds.get(kind) ?? new Map();
}

/** Collects a host's static pods, and the units and processes that may be etcd. It also reports which of the paths in `markers` exist. */
export async function surveyHost(shell: HostShell, markers: readonly string[], signal?: AbortSignal): Promise<Parts> {
  const parts = await fetchParts(shell, SURVEY, { values: { markers: markers.join('\n') }, signal });
  const manifests = new Map([...parts('manifest'), ...plannedFilesIn(shell, parts('host').get('manifests'))]);
  return (kind) => (kind === 'manifest' ? manifests : parts(kind));
}

/** Returns the files that a recovery is going to restore into this folder. An inspection treats them as if they existed already. */
export function plannedFilesIn({ plannedFiles }: HostShell, folder: string | undefined): [string, string][] {
  return [...(plannedFiles ?? [])].filter(([path]) => posix.dirname(path) === folder);
}

/** Reads text files on a host, up to 1 MiB of each. Files that cannot be read are omitted. */
export async function readHostFiles(
  shell: HostShell,
  paths: readonly (string | undefined)[],
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const named = [...new Set(paths.filter((path) => path !== undefined))];
  if (named.length === 0) return new Map();
  const values = Object.fromEntries(named.map((path, index) => [`file${index}`, path]));
  const script = Object.keys(values).map((name) => `text file "$${name}"`);
  const found = (await fetchParts(shell, script.join('\n'), { values, signal }))('file');
  return new Map([...found, ...[...(shell.plannedFiles ?? [])].filter(([path]) => named.includes(path))]);
}
