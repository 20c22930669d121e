import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { composeCall, type LocalizedText } from '@etcd-ops/texts';

/**
 * Says what to write instead of a loopback endpoint in a Compose fleet, and returns undefined in any other case. It does not suggest
 * `host.docker.internal`, because Docker Engine on Linux defines that name only with `--add-host` (docs.docker.com, `docker run`).
 */
export function loopbackAdvice(endpoints: readonly string[]): LocalizedText | undefined {
  const endpoint = endpoints.find(dialsOwnHost);
  if (endpoint === undefined || composeCall() === undefined) return undefined;
  return {
    en: `In a container, ${endpoint} is the container itself. For an etcd on the Docker host, write the host's own IP address in fleet/clusters.yaml; \`hostname -I\` shows it. etcd must listen on that address (--listen-client-urls), and with TLS its server certificate must include that address.`,
    zh: `在容器中，${endpoint} 指的是容器自身。若 etcd 运行在 Docker 主机上，请在 fleet/clusters.yaml 中填写该主机自己的 IP 地址（可用 \`hostname -I\` 查看）。etcd 必须监听该地址（--listen-client-urls）；使用 TLS 时，其服务端证书也必须包含该地址。`,
  };
}
