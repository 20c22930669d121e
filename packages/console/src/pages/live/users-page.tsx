import type { LiveUsers, UserAction } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import type { ClusterRoute } from '../base/route.ts';
import { usePresent } from '../base/use-present.ts';
import { Asked } from '../cluster/health.tsx';
import { readableName } from '../keys/readable.ts';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Prose } from '../parts/prose.tsx';
import { TableHead } from '../parts/table-head.tsx';
import type { ActProps } from './act-props.ts';
import { Field } from './field.tsx';
import { NoWrites } from './no-writes.tsx';
import { RemovableTag, RemoveCell } from './remove-buttons.tsx';
import { RoleTable } from './role-table.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { TypedDialog } from './typed-dialog.tsx';
import { useActing } from './use-acting.ts';
import { livePath } from './use-live.ts';

type ConfirmedAction = Extract<UserAction, { action: 'delete-user' | 'delete-role' | 'permit' }>;

/** The page that manages etcd's own users and roles, not those of the console. */
export function UsersPage({ route, canWrite }: { route: ClusterRoute; canWrite: boolean }): ReactNode {
  const texts = useAdminTexts();
  const path = livePath(route.cluster, '/users');
  const queries = useQueryClient();
  const acting = useActing();
  const [pending, setPending] = useState<ConfirmedAction>();
  const { data, error, refetch, dataUpdatedAt } = usePresent({
    queryKey: ['live-users', path],
    queryFn: async () => await ask<LiveUsers>(path),
  });
  const sendAction: ActProps['act'] = (action, onDone) => {
    void acting.run(async () => {
      // The response is the new list of users and roles, so it replaces the cached one.
      queries.setQueryData(['live-users', path], await ask<LiveUsers>(path, {}, action));
      onDone?.();
    });
  };
  // A deletion cannot be undone here, and a grant of all keys exposes everything. The user must first confirm them by typing the name.
  const act: ActProps['act'] = (action, onDone) => {
    if (action.action === 'delete-user' || action.action === 'delete-role') setPending(action);
    else if (action.action === 'permit' && action.allKeys === true) setPending(action);
    else sendAction(action, onDone);
  };
  if (data === undefined) return <PendingPage title={texts.usersTitle} error={error} onRetry={() => void refetch()} />;
  const isDisabled = !canWrite || acting.isBusy;
  return (
    <main className="page">
      <h1>{texts.usersTitle}</h1>
      {data.isEnforced !== undefined && (
        <p className="soft">
          <Prose text={data.isEnforced ? texts.enforced : texts.notEnforced} />
        </p>
      )}
      <Asked atMs={dataUpdatedAt} />
      {!canWrite && <NoWrites cluster={route.cluster} />}
      {acting.error !== undefined && (
        <div ref={scrollIntoView}>
          <Failure error={acting.error} />
        </div>
      )}
      <UserTable data={data} isDisabled={isDisabled} act={act} />
      <RoleTable roles={data.roles} isDisabled={isDisabled} act={act} />
      {pending !== undefined && (
        <Confirmation action={pending} onConfirm={() => sendAction(pending)} onEnd={() => setPending(undefined)} />
      )}
    </main>
  );
}

/** The form that has failed may be far below its error. */
function scrollIntoView(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'center' });
}

function Confirmation({
  action,
  onConfirm,
  onEnd,
}: {
  action: ConfirmedAction;
  onConfirm: () => void;
  onEnd: () => void;
}): ReactNode {
  const texts = useAdminTexts();
  const name = 'user' in action ? action.user : action.role;
  // The spaces around a name need not be typed, because the label cannot show them.
  const wanted = readableName(name.trim() || name);
  const isGrant = action.action === 'permit';
  return (
    <TypedDialog
      title={(isGrant ? texts.grantAllTitle : texts.removeNamed)(readableName(name))}
      confirmation={{
        label: texts.confirmName(wanted),
        wanted,
        action: isGrant ? texts.permit : texts.remove,
        onConfirm({ close }) {
          onConfirm();
          close();
        },
      }}
      onEnd={onEnd}
    >
      {isGrant && <p>{texts.grantAllWhy(texts.accessOf[action.access])}</p>}
    </TypedDialog>
  );
}

function UserTable({ data, isDisabled, act }: ActProps & { data: LiveUsers }): ReactNode {
  const texts = useAdminTexts();
  return (
    <section aria-labelledby="users-title" className="admin-part">
      <h2 id="users-title">{texts.users}</h2>
      {data.users.length === 0 && <p className="soft">{texts.noUsers}</p>}
      {data.users.length > 0 && (
        <div className="table-scroll" role="group" aria-labelledby="users-title" tabIndex={0}>
          <table className="facts-table">
            <TableHead columns={[texts.name, texts.roles]} hasActions />
            <tbody>
              {data.users.map((user) => (
                <UserRow
                  key={user.name}
                  user={user}
                  isDisabled={isDisabled}
                  act={act}
                  roles={data.roles.map(({ name }) => name)}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      <NewUser isDisabled={isDisabled} act={act} />
    </section>
  );
}

function UserRow(props: ActProps & { user: LiveUsers['users'][number]; roles: readonly string[] }): ReactNode {
  const { user, roles, isDisabled, act } = props;
  const grantableRoles = roles.filter((role) => !user.roles.includes(role));
  return (
    <tr>
      <th scope="row">{readableName(user.name)}</th>
      <td>
        {user.roles.map((role) => (
          <RemovableTag
            key={role}
            text={readableName(role)}
            name={user.name}
            isDisabled={isDisabled}
            onRemove={() => act({ action: 'take-role', user: user.name, role })}
          />
        ))}
        {grantableRoles.length > 0 && (
          <GiveRole isDisabled={isDisabled} act={act} user={user.name} roles={grantableRoles} />
        )}
      </td>
      <RemoveCell
        name={user.name}
        isDisabled={isDisabled}
        onRemove={() => act({ action: 'delete-user', user: user.name })}
      />
    </tr>
  );
}

/**
 * Grants a role to a user. Selecting a role is not enough; a button must be pressed too. Otherwise a keyboard user would grant each role
 * while moving through the list.
 */
function GiveRole({ user, roles, isDisabled, act }: ActProps & { user: string; roles: readonly string[] }): ReactNode {
  const texts = useAdminTexts();
  const [chosen, setChosen] = useState('');
  const role = roles.includes(chosen) ? chosen : '';
  return (
    <Form
      className="give-role"
      onSubmit={() => {
        if (role !== '') act({ action: 'give-role', user, role });
      }}
    >
      <select
        aria-label={`${texts.giveRole}: ${readableName(user)}`}
        value={role}
        disabled={isDisabled}
        onChange={({ target }) => setChosen(target.value)}
      >
        <option value="">{texts.giveRole}</option>
        {roles.map((one) => (
          <option key={one} value={one}>
            {readableName(one)}
          </option>
        ))}
      </select>
      {role !== '' && (
        <button type="submit" className="button" disabled={isDisabled}>
          {texts.add}
        </button>
      )}
    </Form>
  );
}

/** Adds a user, or sets the password of an existing user. */
function NewUser({ isDisabled, act }: ActProps): ReactNode {
  const texts = useAdminTexts();
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const send = (action: 'add-user' | 'set-password'): void => {
    act({ action, user, password }, () => {
      setUser('');
      setPassword('');
    });
  };
  return (
    <Form className="inline-form" onSubmit={() => send('add-user')}>
      <Field label={texts.name} value={user} onChange={setUser} />
      <Field label={texts.password} type="password" value={password} hint={texts.passwordHint} onChange={setPassword} />
      <button type="submit" className="button" disabled={isDisabled || user === ''}>
        {texts.newUser}
      </button>
      <button
        type="button"
        className="button"
        disabled={isDisabled || user === '' || password === ''}
        onClick={() => send('set-password')}
      >
        {texts.setPassword}
      </button>
    </Form>
  );
}
