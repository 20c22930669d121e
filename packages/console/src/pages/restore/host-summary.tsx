import type { RestorePlan } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { shellCommand } from '@etcd-ops/texts';
import { StillRuns } from './after-restore.tsx';
import type { HostStart } from './begin-on-hosts.ts';
import type { HostRestores } from './host-restores.ts';
import { PlanFacts } from './plan-facts.tsx';
import { useRestoreTexts } from './restore-texts.ts';
import { SameCommand } from './same-command.tsx';
import { AnotherRestore, RestoreProgress } from './summary.tsx';

/** The last step of a restore on the members' hosts: the plan, the start button, and the progress of each host. */
export function HostSummary(props: {
  cluster: string;
  hosts: HostRestores;
  /** Another restore of this cluster is running. */
  isRunning: boolean;
  /**
   * Whether the form is complete. It is false while the chosen point in time is unresolved or the member list is invalid. In that case, the
   * displayed restore plan may still reflect earlier input.
   */
  isReady: boolean;
  onAnother: () => void;
}): ReactNode {
  const { cluster, isRunning, isReady, onAnother } = props;
  // `begin` starts the restores, and `begun` is set from then on. `again` retries one host.
  const { request, plan, begin, begun, again } = props.hosts;
  const texts = useRestoreTexts();
  // Once the restores have begun, their plan stays on the page, whatever happens to the query.
  const shownPlan = begun?.plan ?? plan.data;
  const error = begun === undefined ? plan.error : null;
  const starts = begun?.starts ?? request.hosts.map((host): HostStart => ({ host }));
  return (
    <aside aria-labelledby="summary">
      <section className="summary">
        <h2 id="summary">{texts.happens}</h2>
        {error !== null && <Failure error={error} onRetry={() => void plan.refetch()} />}
        {shownPlan === undefined && error === null && <Waiting>{texts.planning}</Waiting>}
        {shownPlan !== undefined && error === null && (
          <>
            <PlanFacts plan={shownPlan} write={(bytes) => texts.directories(starts.length, bytes)} />
            {begun === undefined && <StillRuns cluster={cluster} />}
            <ul className="host-restores">
              {starts.map(({ host, ...outcome }) => (
                <li key={host.member}>
                  <strong>{texts.onHost(host.member, host.pool)}</strong>
                  <code className="sum">{host.dataDir}</code>
                  {begun !== undefined && (
                    <HostRestoreProgress
                      cluster={cluster}
                      host={host}
                      commands={shownPlan.starts}
                      {...outcome}
                      onAgain={() => void again(host)}
                    />
                  )}
                </li>
              ))}
            </ul>
            {begun === undefined && (
              <>
                {isRunning && (
                  <p className="plan-warning" role="status">
                    <Icon sign="warn" />
                    {texts.isRunning}
                  </p>
                )}
                <button
                  type="button"
                  className="button main past"
                  disabled={!isReady || plan.isPlaceholderData || begin.isPending}
                  onClick={() => begin.mutate(shownPlan)}
                >
                  {texts.begin(starts.length)}
                </button>
                {begin.error !== null && <Failure error={begin.error} />}
              </>
            )}
            <p className="soft small">{texts.hostsAfter}</p>
            <p className="soft small">{texts.newCluster}</p>
            {begun !== undefined && <AnotherRestore onClick={onAnother} />}
          </>
        )}
      </section>
      {shownPlan !== undefined && <SameCommand command={shownPlan.commands.map(shellCommand).join('\n\n')} />}
    </aside>
  );
}

/** Shows one host's restore. `error` means that it could not be started, and `id` is its task once it has been. */
function HostRestoreProgress({
  cluster,
  host,
  id,
  error,
  commands,
  onAgain,
}: HostStart & { cluster: string; commands: RestorePlan['starts'] | undefined; onAgain: () => void }): ReactNode {
  const texts = useRestoreTexts();
  if (error !== undefined) return <Failure error={error} onRetry={onAgain} />;
  if (id === undefined) return <Waiting>{texts.phases['waiting']}</Waiting>;
  return (
    <RestoreProgress
      cluster={cluster}
      id={id}
      onAgain={onAgain}
      member={host.member}
      starts={commands?.filter(({ member }) => member === host.member)}
    />
  );
}
