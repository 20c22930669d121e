import type { ClusterVerdict } from '@etcd-ops/http-api';
import { keepPreviousData } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { usePresent } from '../base/use-present.ts';
import { Verdict } from './safety-summary.tsx';
import { useSafetyTexts } from './safety-texts.ts';
import { healthOfStatus } from './shown-health.ts';

const REFRESH_MS = 5_000;

export interface PresentVerdict {
  /** It is undefined while there is no current response. */
  verdict: ClusterVerdict | undefined;
  /** Whether the first response is still pending. */
  isAsking: boolean;
}

/** Polls what `etcd-ops status` says about a cluster on the console's machine. */
export function useVerdict(cluster: string, enabled: boolean): PresentVerdict {
  const { language } = usePreferences();
  // `isOld` means that the latest request has failed or is overdue. An old verdict is never shown.
  const { data, isOld } = usePresent({
    queryKey: ['verdict', cluster, language],
    queryFn: async () => await ask<ClusterVerdict>(clusterPath(cluster, 'verdict')),
    refetchInterval: REFRESH_MS,
    enabled,
    placeholderData: keepPreviousData,
  });
  return { verdict: enabled && !isOld ? data : undefined, isAsking: enabled && !isOld && data === undefined };
}

/** The headline of `etcd-ops status` for a cluster without a critical problem. */
export function StatusVerdict({ verdict, isAsking, warnings }: PresentVerdict & { warnings: number }): ReactNode {
  const texts = useSafetyTexts();
  const writerNote = useWriterNote(verdict);
  const isUnattended = verdict !== undefined && verdict.writer === undefined && verdict.verdict === 'unknown';
  const note = isUnattended ? texts.onlyBackups : writerNote;
  return <Verdict health={healthOfStatus(verdict)} isAsking={isAsking} warnings={warnings} note={note} />;
}

/** Returns the sentence that names the host of the active daemon. */
export function useWriterNote(verdict: ClusterVerdict | undefined): string | undefined {
  const [texts, common] = [useSafetyTexts(), useTexts()];
  const nowMs = useClock();
  const { writer } = verdict ?? {};
  return writer && texts.writer(writer.host, common.ago(age(nowMs - Date.parse(writer.renewedAt), common)));
}
