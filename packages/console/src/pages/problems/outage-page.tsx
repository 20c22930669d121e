import type { HealthProblem, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { textsHook } from '../base/preferences.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { Problems } from './problems.tsx';

const useOutageTexts = textsHook({
  en: { title: 'The running cluster cannot be read', seeBackup: 'See the keys of the newest backup' },
  zh: { title: '无法读取运行中的集群', seeBackup: '查看最新备份中的 key' },
});

/** Replaces a page of the running cluster while etcd serves no requests. */
export function OutagePage(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  outages: readonly HealthProblem[];
}): ReactNode {
  const { route, timeline, outages } = props;
  const texts = useOutageTexts();
  const newest = timeline?.newest;
  return (
    <main className="page">
      <h1>{texts.title}</h1>
      <Problems problems={outages} />
      {newest !== undefined && (
        <a className="button" href={hrefOf({ ...route, page: 'keys', at: `${newest.revision}@${newest.timeline}` })}>
          {texts.seeBackup}
        </a>
      )}
    </main>
  );
}
