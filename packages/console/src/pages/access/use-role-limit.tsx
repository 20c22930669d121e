import type { Right } from '@etcd-ops/http-api';
import { useId, type ReactNode } from 'react';
import { offers } from './rights.ts';
import { useSession } from './session.ts';
import { useAccessTexts } from './texts.ts';

interface RoleLimit {
  /** Whether the user's role is missing the requested permission for this cluster. */
  isLimited: boolean;
  /** The explanation to show beside the disabled buttons, which refer to it with `aria-describedby`. */
  note: ReactNode;
  noteId: string | undefined;
}

/** Returns whether the user's role is missing a permission, and a note that explains the disabled buttons. */
export function useRoleLimit(right: Right, cluster: string): RoleLimit {
  const texts = useAccessTexts();
  const id = useId();
  const { data: session } = useSession(cluster);
  if (offers(session, right)) return { isLimited: false, note: null, noteId: undefined };
  const note = (
    <p id={id} className="quiet small">
      {texts.notInRole(right)}
    </p>
  );
  return { isLimited: true, note, noteId: id };
}
