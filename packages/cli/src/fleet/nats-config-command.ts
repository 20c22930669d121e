import { defineCommand } from '../options/define-command.ts';
import { boolean, bytes, choice, directory, file, list, optionalBoolean, text } from '../options/flag.ts';

/** `etcd-ops nats-config`: prints the NATS configuration for a fleet, with the least permissions for each service. */
export const natsConfigCommand = defineCommand({
  name: 'nats-config',
  task: 'fleet',
  summary: { en: 'write the NATS configuration for a fleet', zh: '生成多集群部署所用的 NATS 配置' },
  description: {
    en: 'Writes the configuration for nats-server 2.9 or newer. It defines two accounts, and one user with minimal permissions for each service. The secrets of the users are written to users/. Existing secrets are kept, so you can run the command again after an upgrade.',
    zh: '生成 nats-server 2.9 及更新版本的配置：两个账户，每个服务一个最小权限用户，密钥保存在 users/ 下。已有密钥保持不变，升级后可重复执行。',
  },
  flags: {
    dir: directory({ default: 'nats', en: 'output directory', zh: '输出目录' }),
    usersDir: directory({
      en: "directory for the NATS users' secrets, with one folder per user role",
      zh: '密钥目录，每个角色一个子目录',
      defaultText: { en: '<dir>/users', zh: '<dir>/users' },
    }),
    secretsNamespace: text({
      value: 'namespace',
      en: 'store the secrets in this Kubernetes namespace instead, as Secrets named nats-<role>',
      zh: '改为将密钥保存在 Kubernetes 的该命名空间中，Secret 名为 nats-<角色>',
    }),
    auth: choice(['nkey', 'password'], { default: 'nkey', en: 'how the services authenticate', zh: '身份验证方式' }),
    node: list({
      value: 'name=host',
      defaultText: { en: 'a single server', zh: '单个服务器' },
      en: 'nodes of a NATS cluster: n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3',
      zh: 'NATS 集群的节点，如 n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3',
    }),
    routePassword: optionalBoolean({
      defaultText: { en: 'on for a new NATS cluster', zh: '新的 NATS 集群默认开启' },
      en: 'require a password for connections between NATS nodes; turn this on or off on all nodes at the same time',
      zh: '节点之间互联需要密码；须同时更改所有节点',
    }),
    routePool: boolean({
      default: true,
      en: 'use several connections between each pair of NATS nodes; --no-route-pool is safer, but needs nats-server 2.10',
      zh: '两个节点之间使用多个连接；--no-route-pool 更稳妥，但需要 nats-server 2.10',
    }),
    storeDir: directory({ default: '/data', en: 'data directory of nats-server', zh: 'nats-server 的数据目录' }),
    maxFileStore: bytes({
      en: 'total disk space that the NATS streams may reserve; each backed-up cluster reserves the size given in its eventBytesMax setting',
      zh: '所有流合计可预留的空间；每个集群预留其 eventBytesMax',
      defaultText: { en: '75 % of the free disk space', zh: '磁盘可用空间的 75%' },
    }),
    tlsCa: file({
      en: 'path of the CA certificate on the NATS hosts; {name} stands for the node name',
      zh: 'NATS 主机上的 CA；{name} 为节点名',
    }),
    tlsCert: file({ en: 'path of the server certificate on the NATS hosts', zh: 'NATS 主机上的证书' }),
    tlsKey: file({ en: 'path of the private key on the NATS hosts', zh: 'NATS 主机上的私钥' }),
    tlsHosts: list({
      value: 'hosts',
      en: 'with --secrets-namespace: use TLS with the Secret nats-certificate; if it is missing, create it for these hosts, the nodes and localhost',
      zh: '配合 --secrets-namespace：使用 Secret nats-certificate 启用 TLS；若不存在，则为这些主机、各节点和 localhost 创建',
    }),
    verifyClients: boolean({
      en: 'require client certificates signed by the CA of --tls-ca',
      zh: '客户端也必须持有该 CA 的证书',
    }),
    rotate: list({ value: 'roles', en: 'create new secrets for these NATS user roles', zh: '为这些角色重新生成密钥' }),
  },
  help: { flags: ['dir', 'node', 'auth', 'tlsCa', 'tlsCert', 'tlsKey', 'rotate'] },
  examples: [
    { command: 'etcd-ops nats-config --dir /etc/nats', en: 'one server', zh: '单个服务器' },
    {
      command:
        'etcd-ops nats-config --dir nats --node n1=nats-1,n2=nats-2,n3=nats-3 --tls-ca /tls/ca.pem --tls-cert /tls/{name}.pem --tls-key /tls/{name}.key',
      en: 'three nodes with TLS',
      zh: '三节点并启用 TLS',
    },
    {
      command: 'etcd-ops nats-config --dir /etc/nats --rotate watcher',
      en: 'replace the NATS credentials of the watcher services',
      zh: '更换 watcher 服务的 NATS 凭证',
    },
  ],
  uses: () => ({ writes: { options: ['dir'] } }),
  exitCodes: [10, 12],
  run: async (options) => {
    const { runNatsConfig } = await import('./run-nats-config.ts');
    await runNatsConfig(options);
  },
});
