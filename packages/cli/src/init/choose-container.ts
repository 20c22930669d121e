import type { EtcdContainer, HostFacts } from '@etcd-ops/actions/hosts';
import { EtcdOpsError } from '@etcd-ops/core';
import { addressOf } from '@etcd-ops/core/addresses';
import { ownText } from '@etcd-ops/texts';
import type { InitContext } from './init-context.ts';

const PAGE = { en: 'docs/operations/compose.md', zh: 'docs/zh/operations/compose.md' };

/**
 * Chooses the container whose etcd `init` backs up. Returns undefined for an etcd that runs directly on the host. A container's `address`
 * says how its endpoint was found: `published` is a port on the host, `private` is the container's own IP address, and `guessed` means that
 * the container engine could not be queried.
 * @param mayOnlyRead The machine can become a workstation, so an unusable container is not an error.
 * @throws EtcdOpsError USAGE if there are several containers and none is chosen, or if the host cannot reach the chosen container.
 */
export async function chooseContainer(
  { draft, ask, warnings }: Pick<InitContext, 'draft' | 'ask' | 'warnings'>,
  host: Pick<HostFacts, 'etcd' | 'client'>,
  containers: readonly EtcdContainer[],
  mayOnlyRead = false,
): Promise<EtcdContainer | undefined> {
  const givenAddresses = draft.values.get('endpoints')?.flatMap((text) => text.split(',').map(addressOf));
  const chosen =
    givenAddresses === undefined
      ? await pickContainer({ ask, warnings }, host, containers, mayOnlyRead)
      : containers.find(
          ({ address, client }) =>
            address !== 'guessed' && client?.endpoints.some((url) => givenAddresses.includes(addressOf(url))),
        );
  // The only container is unreachable, and the machine can be a workstation instead.
  if (chosen === undefined || (mayOnlyRead && containers.length === 1 && chosen.client === undefined)) {
    return undefined;
  }
  const { name, address, client } = chosen;
  // With several containers, a guessed port may belong to a different container.
  if (client === undefined || (address === 'guessed' && containers.length > 1 && !isOneCluster(containers))) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The etcd in the container ${name} has no known address that this host can reach`,
        zh: `未找到本机可以访问容器 ${name} 中 etcd 的地址`,
      },
      remedy: {
        en: `Publish its client port and pass --endpoints, or run etcd-ops in a container: ${PAGE.en}`,
        zh: `请发布其客户端端口并给出 --endpoints，或改从容器中备份：${PAGE.zh}`,
      },
    });
  }
  if (address === 'private') {
    warnings.push({
      en: `The container ${name} publishes no port, and its address can change when it restarts. Publish the port, or run etcd-ops in a container: ${PAGE.en}`,
      zh: `容器 ${name} 没有发布端口，其地址在重启后可能改变。请发布该端口，或改从容器中备份：${PAGE.zh}`,
    });
  } else if (address === 'guessed') {
    warnings.push({
      en: `The container engine could not be queried for the ports of ${name}. Check that ${client.endpoints[0]} is the address of this container.`,
      zh: `无法向容器引擎查询 ${name} 的端口。请确认 ${client.endpoints[0]} 指向该容器。`,
    });
  }
  return chosen;
}

/** Picks a container if no endpoints are given, and asks the user if the choice is not obvious. Undefined means the host's own etcd. */
async function pickContainer(
  { ask, warnings }: Pick<InitContext, 'ask' | 'warnings'>,
  { etcd, client }: Pick<HostFacts, 'etcd' | 'client'>,
  containers: readonly EtcdContainer[],
  mayOnlyRead: boolean,
): Promise<EtcdContainer | undefined> {
  const runsOnHostToo =
    etcd?.service.isIdle === false && !containers.some(({ process }) => process === etcd.service.id);
  if (containers.length === 0 || (!runsOnHostToo && (containers.length === 1 || isOneCluster(containers)))) {
    return containers.find(({ address }) => address === 'published') ?? containers[0];
  }
  const labels = containers.map(labelOf);
  const hostLabel = `${ownText({ en: 'this host', zh: '本机' })} (${client?.endpoints[0] ?? etcd?.name})`;
  const answer = await ask.choice(
    {
      en: 'Several etcd servers run on this machine. Which one do you want to back up?',
      zh: '本机运行着多个 etcd。要备份哪一个？',
    },
    runsOnHostToo ? [hostLabel, ...labels] : labels,
  );
  // Without a terminal there is no answer. In that case, the etcd that runs directly on the host is preferred.
  if (answer !== undefined || runsOnHostToo) {
    return containers.find((container) => labelOf(container) === answer);
  }
  // The default is the container that serves the endpoint detected on the host. Scripts rely on this default.
  const defaultEndpoint = client?.endpoints[0];
  const served = containers.find((one) =>
    one.client?.endpoints.some((url) => addressOf(url) === addressOf(defaultEndpoint ?? '')),
  );
  if (defaultEndpoint !== undefined && (served !== undefined || mayOnlyRead)) {
    warnings.push({
      en: `Several containers run etcd here: ${labels.join(', ')}. Without --endpoints, ${defaultEndpoint} is used.`,
      zh: `本机有多个容器在运行 etcd：${labels.join('、')}。未给出 --endpoints 时，使用 ${defaultEndpoint}。`,
    });
    // A guessed address does not prove that this container is the one that serves the endpoint.
    return served?.address === 'guessed' ? undefined : served;
  }
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `Several containers run etcd here: ${labels.join(', ')}`,
      zh: `本机有多个容器在运行 etcd：${labels.join('、')}`,
    },
    remedy: {
      en: 'Choose one with --endpoints. To only read existing backups, pass --role workstation.',
      zh: '请用 --endpoints 选择其中一个。若只需读取已有的备份，请给出 --role workstation。',
    },
  });
}

/** Returns whether all containers are members of one etcd cluster, judging by their --initial-cluster. */
function isOneCluster(containers: readonly EtcdContainer[]): boolean {
  const members = containers[0]?.initialCluster ?? '';
  // Also compare the number of containers with the number of members. Two copies of one Compose project have the same member list, but
  // together they have more containers than the list has members.
  return members.split(',').length >= containers.length && containers.every((one) => one.initialCluster === members);
}

function labelOf({ name, address, client }: EtcdContainer): string {
  return address === 'guessed' || client === undefined ? name : `${name} (${client.endpoints[0]})`;
}
