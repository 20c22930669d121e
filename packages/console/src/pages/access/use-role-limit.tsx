import type { Right } from '@etcd-ops/http-api';
import { useId, type ReactNode } from 'react';
import { offers } from './rights.ts';
import { useSession } from './session.ts';
import { useAccessTexts } from './texts.ts';

interface RoleLimit {
  /** The role of the user does not include the right for this cluster. */
  isLimited: boolean;
  /** The reason, to be shown beside the disabled buttons; they refer to it with `aria-describedby`. */
  note: ReactNode;
  noteId: string | undefined;
}

/** Returns whether the user's role lacks a right, and a note that explains the disabled buttons. */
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
