import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { useDeletedTexts } from './deleted-texts.ts';
import type { Standing } from './use-standings.ts';

/** Says why a deletion does not count as restored although some of its keys exist again. */
export function StandingReason({ standing }: { standing: Standing | undefined }): ReactNode {
  const texts = useDeletedTexts();
  const { language } = usePreferences();
  const reason = standing?.isComparing === true ? texts.comparing : standing?.reason?.[language];
  return reason === undefined ? null : <span className="standing-reason">{reason}</span>;
}
