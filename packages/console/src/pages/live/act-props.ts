import type { UserAction } from '@etcd-ops/http-api';

/** Props of the components that change etcd's users and roles. */
export interface ActProps {
  isDisabled: boolean;
  /** `onDone` is called only after the change has succeeded, so that a form keeps its input after a failure. */
  act: (action: UserAction, onDone?: () => void) => void;
}
