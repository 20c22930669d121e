import { dockerOk } from '../outside-servers.ts';
import type { GaugeName, Sample } from './judge-levels.ts';
import type { Fleet } from './start-fleet.ts';

/** These keep results for 90 days, up to a fixed size that no short run reaches. */
const CAPPED_STREAMS = ['ETCDOPS_HISTORY', 'ETCDOPS_DEAD'];
const VOLUMES: Readonly<Record<string, readonly string[]>> = {
  nats: ['/data'],
  uploader: ['/spool', '/backups'],
  restorer: ['/spool', '/restored'],
};
/**
 * A script that lists processes, descriptors and files, also under BusyBox. They may vanish while it runs, and zombies are still listed.
 */
const LIST = `cat /proc/[0-9]*/status; printf 'Descriptor: 1 %s\\n' /proc/[0-9]*/fd/*; find "$@" -exec stat -c 'File: %s %n' {} +; true`;

interface JetStreamReport {
  consumers: number;
  account_details: { stream_detail?: { name: string; state: { messages: number } }[] }[];
}

/** Measures each container from within, and NATS by its monitoring port. */
export async function takeSample({ containers }: Fleet): Promise<Sample> {
  const sample: Record<GaugeName, number> = {};
  const measure = async ([name, container]: [string, string]): Promise<void> => {
    const folders = ['/tmp', '/dev/shm', ...(VOLUMES[name] ?? [])];
    const lines = (await dockerOk('exec', container, 'sh', '-c', LIST, 'sh', ...folders))
      .split('\n')
      .filter((line) => !isCapped(line))
      .map((line) => line.split(/:?\s+/));
    const numbers = (field: string, folder = ''): number[] =>
      lines.filter(([first, , path = '']) => first === field && path.startsWith(folder)).map((one) => Number(one[1]));
    sample[`processes of ${name}`] = sum(numbers('Pid').map(() => 1));
    sample[`threads of ${name}`] = sum(numbers('Threads'));
    sample[`descriptors of ${name}`] = sum(numbers('Descriptor'));
    sample[`memory of ${name}`] = sum(numbers('RssAnon')) * 1024;
    for (const folder of folders) {
      sample[`files of ${name}:${folder}`] = numbers('File', folder).length;
      sample[`bytes of ${name}:${folder}`] = sum(numbers('File', folder));
    }
  };
  await Promise.all([...containers].map(measure));
  const ask = async (path: string): Promise<unknown> =>
    JSON.parse(
      await dockerOk('exec', containers.get('nats')!, 'wget', '-Y', 'off', '-qO-', `http://127.0.0.1:8222/${path}`),
    );
  const jetStream = (await ask('jsz?streams=true')) as JetStreamReport;
  const streams = jetStream.account_details.flatMap((account) => account.stream_detail ?? []);
  sample['consumers of nats'] = jetStream.consumers;
  sample['messages of nats'] = sum(streams.filter(({ name }) => !isCapped(name)).map(({ state }) => state.messages));
  sample['subscriptions of nats'] = ((await ask('varz')) as { subscriptions: number }).subscriptions;
  return sample;
}

function isCapped(text: string): boolean {
  return CAPPED_STREAMS.some((stream) => text.includes(stream));
}

/** Nothing was measured if there are no values, which must not look like a steady zero. */
function sum(values: readonly number[]): number {
  return values.length === 0 ? Number.NaN : values.reduce((total, value) => total + value);
}
