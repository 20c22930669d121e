import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ownText } from '@etcd-ops/texts';
import { writeNatsConfig, type NatsConfigOptions } from '@etcd-ops/daemon/nats-config';
import { emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';

/** Runs `etcd-ops nats-config`: writes the configuration and secrets for nats-server, and prints a summary. */
export async function runNatsConfig(options: NatsConfigOptions): Promise<void> {
  const { dir, auth } = options;
  const { servers, users, hasOpenRoutes } = await writeNatsConfig(options, (role, { en, zh }) =>
    say({ en: `no user ${role}: ${en}`, zh: `未创建用户 ${role}：${zh}` }),
  );
  if (servers > 1 && existsSync(join(dir, 'nats-server.conf'))) {
    say({
      en: 'The new NATS nodes will not inherit the data of the single server in nats-server.conf. Before you stop that server, save the output of `etcd-ops cluster list`. Then register the clusters again with `apply --replicas 3` and `fleet rebuild`; see docs/operations/apply.md.',
      zh: '这些节点不会接管 nats-server.conf 那台服务器的数据。停止它之前，请保存 `etcd-ops cluster list` 的输出。之后用 `apply --replicas 3` 和 `fleet rebuild` 重新登记集群；见 docs/zh/operations/apply.md。',
    });
  }
  const hasTls = (options.tlsCert ?? options.tlsHosts) !== undefined;
  if (hasOpenRoutes) {
    const who = hasTls
      ? { en: 'any holder of a certificate from the CA', zh: '任何持有该 CA 所签证书的一方' }
      : { en: 'any server that reaches port 6222', zh: '任何能访问 6222 端口的服务器' };
    say({
      en: `The routes between these NATS nodes have no password, so ${who.en} can join them and read etcd's values. Run this command again with --route-password, copy the files to all nodes, and restart all nodes together.`,
      zh: `这些 NATS 节点之间的路由没有密码，因此${who.zh}都能加入并读取 etcd 的值。请加上 --route-password 再次运行本命令，把文件复制到所有节点，然后同时重启所有节点。`,
    });
  }
  if (!hasTls) {
    say({
      en: "Without TLS, etcd's values are sent to NATS in plain text. If other machines connect, add --tls-ca, --tls-cert and --tls-key.",
      zh: '未启用 TLS 时，etcd 的值以明文传到 NATS。若有其他机器，请加上 --tls-ca、--tls-cert 和 --tls-key。',
    });
  }
  emitText(
    ownText({
      en: `${dir}: ${servers === 1 ? 'one server' : `${servers} servers`}, ${users} users (${auth})`,
      zh: `${dir}：${servers} 个服务器，${users} 个用户（${auth}）`,
    }),
  );
}
