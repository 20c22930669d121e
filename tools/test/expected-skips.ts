/** Matches a skip because etcd, etcdctl or nats-server is missing. A run without them tests no backups or restores, so it must not pass. */
const NO_SERVER = /^no (?:etcd|etcdctl|nats-server) below /;

/** The reasons for which the tests of a release may be skipped. */
const EXPECTED_IN_RELEASE: readonly RegExp[] = [
  // These tests need a dedicated machine, or long builds.
  /ETCD_OPS_BUILD_(?:PEERS|KUBERNETES)|ETCD_OPS_TEST_EARLIER/,
  /containerd|^a real node needs |^no Docker engine/,
  // These test cases do not apply to the server version, file or user in question.
  /^no etcdutl 3\.4 |restores without --bump-revision|^2\.9 with replicas|has schemas of its own|^this is root/,
  /^this store has no conditional writes/,
];

/** Returns whether a test that is skipped for this reason fails the run. */
export function isForbiddenSkip(reason: string, { isRelease }: { isRelease: boolean }): boolean {
  return NO_SERVER.test(reason) || (isRelease && !EXPECTED_IN_RELEASE.some((expected) => expected.test(reason)));
}

/** Returns true if a test was skipped because its own download failed. The launcher and package tests report this only as a skip. */
export function isOwnDownload(reason: string): boolean {
  return /^no network to fetch from|^Debian's mirror cannot be used/.test(reason);
}

/** The program names that skip reasons use for each download, if they differ from the first word of the download's name. */
const SKIPPED_FOR: Readonly<Record<string, string>> = {
  etcd: 'etcd|etcdctl|etcdutl|nats-server',
  kubernetes: 'kube-apiserver|kubectl|kubernetes',
  kubelet: 'kubelet|kubeadm',
  prometheus: 'prometheus|promtool',
  zsh: 'zsh|fish',
};

/** Returns whether a test was skipped because this download, such as `minio 2025.01.20: <cause>`, had failed. */
export function isSkipFor(download: string, reason: string): boolean {
  if (isOwnDownload(download)) return download === reason;
  const name = download.split(/[ :]/, 1)[0]!.toLowerCase();
  return new RegExp(String.raw`(?<!\S)(?:${SKIPPED_FOR[name] ?? name})(?![\w-])`, 'i').test(reason);
}
