import type { ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { Prose } from '../parts/prose.tsx';
import { useLiveTexts } from './live-texts.ts';

/** Says why the pages cannot change the running cluster. */
export function NoWrites({ cluster }: { cluster: string }): ReactNode {
  const texts = useLiveTexts();
  const { isLimited, note } = useRoleLimit('write', cluster);
  return isLimited ? (
    note
  ) : (
    <p className="quiet small">
      <Prose text={texts.noWrites} />
    </p>
  );
}
