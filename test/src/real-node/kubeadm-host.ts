import { mkdirSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { IMPORT_IMAGES, saveImage } from './load-image.ts';
import { OWN_FOLDER } from './node-host.ts';
import { controlPlaneImages, PAUSE_IMAGE } from './node-images.ts';
import { findFetched } from './node-programs.ts';
import { containerdSettings, POD_NETWORK_SETTINGS } from './node-settings.ts';
import type { SshHost } from './ssh-host.ts';

/** Each host balances over all API servers by itself, so no further machine is needed. */
export const CONTROL_PLANE_ENDPOINT = '127.0.0.1:8443';
const IMAGES = `${OWN_FOLDER}/images`;

/** Like the unit of kubeadm's packages, it fails and restarts until kubeadm has written the configuration. */
const KUBELET_UNIT = `[Unit]
After=containerd.service
StartLimitIntervalSec=0
[Service]
ExecStart=/usr/local/bin/kubelet
Restart=always
RestartSec=10
`;
/** The flags come with the package of kubeadm, not with that of the kubelet. */
export const KUBEADM_DROP_IN = '/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf';
const KUBELET_FLAGS = `[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=
ExecStart=/usr/local/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \\
  --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf $KUBELET_KUBEADM_ARGS
`;

export async function saveControlPlaneImages(): Promise<void> {
  mkdirSync(IMAGES);
  for (const [index, image] of controlPlaneImages().entries()) await saveImage(image, `${IMAGES}/${index}.tar`);
}

/** Boots a host on a new disk with what kubeadm expects: containerd, the kubelet and the images. It is part of no cluster yet. */
export async function bootBlankHost(host: SshHost, all: readonly SshHost[]): Promise<void> {
  host.install(['haproxy', 'containerd', 'kubelet']);
  host.shared.add(IMAGES);
  for (const name of ['kubeadm', 'kubelet', 'kubectl']) {
    const program = realpathSync(findFetched(name)!);
    host.shared.add(dirname(program));
    host.link(`/usr/local/bin/${name}`, program);
  }
  host.link('/etc/systemd/system/etcd.service', '/dev/null');
  host.write('/etc/systemd/system/kubelet.service', KUBELET_UNIT);
  host.write(KUBEADM_DROP_IN, KUBELET_FLAGS);
  host.write('/etc/containerd/config.toml', containerdSettings('/usr/lib/cni', '/etc/cni/net.d'));
  host.write('/etc/cni/net.d/pods.conflist', JSON.stringify(POD_NETWORK_SETTINGS));
  host.write('/etc/haproxy/haproxy.cfg', balancerSettings(all));
  await host.boot();
  // kubeadm would pull its own sandbox image, although containerd uses another.
  await host.run(`systemctl start containerd
    echo 1 >/proc/sys/net/ipv4/ip_forward
    for archive in ${IMAGES}/*; do ${IMPORT_IMAGES} $archive; done
    ctr --namespace k8s.io images tag ${PAUSE_IMAGE} $(kubeadm config images list --kubernetes-version $(kubeadm version -o short) | grep /pause:)`);
}

function balancerSettings(hosts: readonly SshHost[]): string {
  return `global
  maxconn 1000
listen api
  bind ${CONTROL_PLANE_ENDPOINT}
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  option redispatch 1
  default-server check on-marked-down shutdown-sessions
${hosts.map(({ name, address }) => `  server ${name} ${address}:6443\n`).join('')}`;
}
