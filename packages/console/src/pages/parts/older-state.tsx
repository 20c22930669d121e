import type { Moment } from '@etcd-ops/http-api';
import { isUnknownState } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { Icon } from './icon.tsx';
import { Prose } from './prose.tsx';

const mayBeOlder = (warning: { id: string } | undefined): boolean =>
  warning?.id === 'timeUncertain' || isUnknownState(warning);

/**
 * Shows the warning that a state may be older than the time that the user chose. Plans and comparisons are requested by revision, so their
 * own responses do not have this warning.
 */
export function OlderState({ moment }: { moment: Moment | undefined }): ReactNode {
  const warning = moment?.warnings.find((_, index) => mayBeOlder(moment.warningFacts?.[index]));
  if (warning === undefined) return null;
  return (
    <p className="plan-warning older-state">
      <Icon sign="warn" />
      <span>
        <Prose text={warning} />
      </span>
    </p>
  );
}
