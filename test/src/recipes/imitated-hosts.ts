import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

/** Programs of hosts with Kubernetes, reduced to what they do with etcd. */
const IMITATIONS: Readonly<Record<string, string>> = {
  // Containers are processes of `Kubelet`.
  crictl: 'case $1 in ps) cat /etc/kubernetes/running 2>/dev/null || : ;; exec) shift 2 && exec "$@" ;; esac',
  // `rsync -aS FOLDER/ root@10.0.0.N:/var/lib/...`
  rsync: 'n=${3#*@10.0.0.} to=/hosts/${n%%:*}/lib/${3#*:/var/lib/} && mkdir -p "$to" && cp -a "$2." "$to"',
  // k3s, and RKE2 with its code, call etcd's own library with these options and no others (k3s, pkg/etcd/etcd.go, Restore).
  // The hash check stays on, so k3s rejects a damaged snapshot file.
  k3s: `db=/var/lib/rancher/\${0##*/}/server/db
for flag; do case $flag in --cluster-reset-restore-path=*) file=\${flag#*=} ;; esac; done
[ ! -e $db/etcd ] || mv $db/etcd $db/etcd-old
exec etcdutl snapshot restore "$file" --data-dir $db/etcd --name s1 --initial-cluster s1=http://127.0.0.1:2398 \\
  --initial-cluster-token '' --wal-dir $db/etcd/member/wal --initial-advertise-peer-urls http://127.0.0.1:2398`,
  // Returns when its ports are free for the next etcd. Nothing reaps orphans here, so it stays as a zombie. Arguments: signal, process.
  'end-process': `kill -s "$1" "$2" || exit
while grep -qs '^State:.[^ZX]' /proc/"$2"/task/*/status; do sleep 0.05; done`,
  // A real server without data would join the first server. This fake does not simulate that.
  systemctl: `db=/var/lib/rancher/\${2%-server}/server/db
case $1 in
stop) [ ! -f $db/pid ] || end-process TERM "$(cat $db/pid)" ;;
start) [ -d $db/etcd ] || exit 0
  setsid etcd --name s1 --data-dir $db/etcd --listen-peer-urls http://127.0.0.1:2398 --listen-client-urls http://127.0.0.1:2399 \\
    --advertise-client-urls http://127.0.0.1:2399 >/dev/null 2>&1 &
  echo $! >$db/pid ;;
esac`,
  // What Talos, OpenShift and kOps do with a snapshot file: etcd's check, its restore for one member, and a start. Arguments: file, member, flags.
  'serve-snapshot': `file=$1 name=$2 peer=http://127.0.0.1:2398 client=http://127.0.0.1:2399
shift 2
disable-etcd.sh
rm -rf /var/lib/etcd
etcdutl snapshot status "$file" &&
  etcdutl snapshot restore "$file" --name "$name" --data-dir /var/lib/etcd --initial-cluster "$name=$peer" \\
    --initial-advertise-peer-urls $peer "$@" || exit
setsid etcd --name "$name" --data-dir /var/lib/etcd --initial-advertise-peer-urls $peer --listen-peer-urls $peer \\
  --listen-client-urls $client --advertise-client-urls $client >/dev/null 2>&1 &
echo $! >/var/lib/etcd.pid`,
  // internal/app/machined/pkg/system/services/etcd.go. Up to etcd 3.5, the second setting is unknown, and ignored.
  talosctl: `case $3 in
reset) rm -rf /var/lib/etcd ;;
bootstrap)
  export PATH="$NEW_ETCD:$PATH" ETCD_FEATURE_GATES=InitialCorruptCheck=true,CompactHashCheck=true
  serve-snapshot "\${4#--recover-from=}" talos-1 ;;
esac`,
  // bindata/etcd of openshift/cluster-etcd-operator: cluster-restore.sh and the restore-pod.yaml that it starts.
  'disable-etcd.sh':
    '[ ! -f /var/lib/etcd.pid ] || end-process KILL "$(cat /var/lib/etcd.pid)"; rm -f /var/lib/etcd.pid',
  'cluster-restore.sh': `ls "$1"/static_kuberesources*.tar.gz &&
serve-snapshot "$(ls -vd "$1"/snapshot*.db | tail -1)" master-0 --mark-compacted --bump-revision 1000000000`,
  oc: 'exit 0',
  'rke2-killall.sh': 'exit 0',
  // `aws s3 cp FROM TO`
  aws: `place() { case $1 in s3://*) echo "/var/lib/s3/\${1#s3://}" ;; *) echo "$1" ;; esac; }
to=$(place "$4") && mkdir -p "\${to%/*}" && cp "$(place "$3")" "$to"`,
  // pkg/etcd/restore.go of kubernetes-sigs/etcd-manager starts this etcd to copy its keys into a new cluster.
  'etcd-manager-ctl': `backup=/var/lib/s3/\${1#--backup-store=s3://}/$3
export PATH="$NEW_ETCD:$PATH" ETCD_FORCE_NEW_CLUSTER=true
ls "$backup/_etcd_backup.meta" && gunzip -c "$backup/etcd.backup.gz" >/var/tmp/kops.db && serve-snapshot /var/tmp/kops.db restore`,
};

export function writeImitations(folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries({ ...IMITATIONS, rke2: IMITATIONS['k3s']! })) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  }
}

/** A host with its own /etc/kubernetes and /var/lib. */
export class Host {
  readonly root: string;
  readonly #options: { cwd: string; env: NodeJS.ProcessEnv };

  constructor(number: number, options: { cwd: string; env: NodeJS.ProcessEnv }) {
    this.root = `/hosts/${number}`;
    this.#options = options;
    for (const folder of ['kubernetes/manifests', 'lib']) mkdirSync(join(this.root, folder), { recursive: true });
  }

  spawn(text: string): ChildProcess {
    const binds = [
      `${this.root}/kubernetes /etc/kubernetes`,
      `${this.root}/lib /var/lib`,
      `${this.#options.cwd}/bin /usr/local/bin`,
    ].map((pair) => `mount --bind ${pair}`);
    const inside = `${binds.join(' && ')} && exec bash -c "$0"`;
    return spawn('unshare', ['--mount', 'sh', '-c', inside, text], {
      ...this.#options,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }
}

/** Runs the etcd of the static pod in /etc/kubernetes/manifests while its manifest is there. */
export class Kubelet implements Disposable {
  readonly #host: Host;
  readonly #timer: NodeJS.Timeout;
  #etcd: ChildProcess | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#timer = setInterval(() => this.#poll(), 100);
  }

  #poll(): void {
    const manifest = join(this.#host.root, 'kubernetes/manifests/etcd.yaml');
    if (!existsSync(manifest)) return void this.#etcd?.kill('SIGTERM');
    if (this.#etcd !== undefined) return;
    const pod = parse(readFileSync(manifest, 'utf8')) as { spec: { containers: [{ command: string[] }] } };
    const etcd = this.#host.spawn(`exec ${pod.spec.containers[0].command.join(' ')}`);
    etcd.stdout!.resume();
    etcd.stderr!.resume();
    const running = join(this.#host.root, 'kubernetes/running');
    writeFileSync(running, 'etcd\n');
    this.#etcd = etcd;
    void once(etcd, 'close').then(() => {
      rmSync(running);
      this.#etcd = undefined;
    });
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#etcd?.kill('SIGKILL');
  }
}
