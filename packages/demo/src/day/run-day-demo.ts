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
  serve: (daemon: Daemon, stage: Pick<Stage, 'stateDir' | 'root' | 'spec'>) => Promise<void>;
}

/** Prepares a real etcd with a day of backups and a deleted namespace, and keeps it running with a daemon. */
export async function runDayDemo({ etcdVersion, seed, signal, serve }: DayDemoOptions): Promise<void> {
  const narrator = new Narrator(process.stdout);
  await using stage = await Stage.set({ etcdVersion });
  const live = await narrator.step(
    { en: 'Start a real etcd', zh: '启动一个真实的 etcd' },
    () => stage.startAtHome(),
    ({ etcd }) => `etcd ${etcd.version}`,
  );
  const newest = await narrator.step(
    {
      en: 'Write and back up a simulated day of changes',
      zh: '写入并备份模拟的一天的变更',
    },
    () => simulateDay(live.client, new BackdatedBackups(stage, live), { seed, signal }),
    (revision) => ({ en: `${formatCount(revision)} revisions`, zh: `${formatCount(revision)} 个 revision` }),
  );
  const daemon = await narrator.step(
    { en: 'Start a daemon that keeps backing up this etcd', zh: '启动守护进程，接续这些备份' },
    () => stage.startDaemon(),
  );
  const operator = new Operator(daemon.bus, DEMO_CLUSTER);
  await narrator.step({ en: 'Take a full snapshot of the current state', zh: '对当前状态做一次全量备份' }, async () => {
    // Wait until etcd's changes are being captured, which shows that the services have started.
    await operator.leasesKnown(newest);
    await operator.takeFull();
  });
  // Delete the namespace only now that the daemon is running, because only a deletion that the daemon captures itself raises an alarm.
  await narrator.step({ en: 'Delete the namespace shop by mistake', zh: '误删命名空间 shop' }, async () => {
    await operator.storeUpTo(TIMELINE, await deleteShop(live.client));
  });
  narrator.chapter({
    en: 'The daemon has raised an alarm about the deleted namespace shop. Open the link to the web console, and undelete the namespace. Press Ctrl+C to stop the demo and delete its files.',
    zh: '守护进程已发出告警。请打开链接，找回该命名空间。按 Ctrl+C 停止演示并删除其文件。',
  });
  await Promise.race([serve(daemon, stage), daemon.ended]);
}
