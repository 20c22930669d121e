import { ownText } from '@etcd-ops/texts';
import { writeNatsConfig, type NatsConfigOptions } from '@etcd-ops/daemon/nats-config';
import { emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';

export async function runNatsConfig(options: NatsConfigOptions): Promise<void> {
  const { dir, auth } = options;
  const { servers, users } = await writeNatsConfig(options, (role, { en, zh }) =>
    say({ en: `no user ${role}: ${en}`, zh: `未创建用户 ${role}：${zh}` }),
  );
  emitText(
    ownText({
      en: `${dir}: ${servers === 1 ? 'one server' : `${servers} servers`}, ${users} users (${auth})`,
      zh: `${dir}：${servers} 个服务器，${users} 个用户（${auth}）`,
    }),
  );
}
