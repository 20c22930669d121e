import type { Daemon } from '@etcd-ops/daemon';
import { formatCount } from '@etcd-ops/texts';
import { Narrator } from '../narrator.ts';
import { Operator } from '../operator.ts';
import { Stage, DEMO_CLUSTER } from '../stage.ts';
import { BackdatedBackups, TIMELINE } from './backdated-backups.ts';
import { deleteShop, simulateDay } from './shop-day.ts';

export interface DayDemoOptions {
  etcdVersion?: string;
  seed: number;
  signal: AbortSignal;
  /** Serves the console until the signal ends it. */
  serve: (daemon: Daemon, place: Pick<Stage, 'stateDir' | 'root' | 'spec'>) => Promise<void>;
}

/** Prepares a real etcd with a day of backups and a deleted namespace, and keeps it running with a daemon. */
export async function runDayDemo({ etcdVersion, seed, signal, serve }: DayDemoOptions): Promise<void> {
  const narrator = new Narrator(process.stdout);
  await using stage = await Stage.set({ etcdVersion });
  const live = await narrator.step(
    { en: 'A real etcd starts', zh: '启动一个真实的 etcd' },
    () => stage.startAtHome(),
    ({ etcd }) => `etcd ${etcd.version}`,
  );
  const newest = await narrator.step(
    {
      en: 'The changes of a day are written, and backed up with the times of that day',
      zh: '写入一天的变更，并按那一天的时间备份',
    },
    () => simulateDay(live.client, new BackdatedBackups(stage, live), { seed, signal }),
    (revision) => ({ en: `${formatCount(revision)} revisions`, zh: `${formatCount(revision)} 个 revision` }),
  );
  const daemon = await narrator.step({ en: 'A daemon continues these backups', zh: '守护进程接续这些备份' }, () =>
    stage.startDaemon(),
  );
  const operator = new Operator(daemon.bus, DEMO_CLUSTER);
  await narrator.step({ en: 'It takes a full snapshot of now', zh: '守护进程做一次当前的全量备份' }, async () => {
    // Once the capture runs, the services that it needs have started.
    await operator.leasesKnown(newest);
    await operator.takeFull();
  });
  // Only a deletion that the daemon captures itself raises an alarm.
  await narrator.step({ en: 'Somebody deletes the namespace shop', zh: '有人删除了命名空间 shop' }, async () => {
    await operator.storeUpTo(TIMELINE, await deleteShop(live.client));
  });
  narrator.chapter({
    en: 'The daemon has raised an alarm. Open the link, and undelete the namespace. Ctrl+C stops and removes everything.',
    zh: '守护进程已发出告警。请打开链接，找回该命名空间。按 Ctrl+C 停止并清理。',
  });
  await Promise.race([serve(daemon, stage), daemon.ended]);
}
