import type { UserAction } from '@etcd-ops/http-api';

/** Props of the components that change etcd's users and roles. */
export interface ActProps {
  isDisabled: boolean;
  act: (action: UserAction) => void;
}
