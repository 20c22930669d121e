import type { LivePermission, LiveUsers } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { readableKey, readableName } from '../keys/readable.ts';
import { Form } from '../parts/form.tsx';
import { TableHead } from '../parts/table-head.tsx';
import type { ActProps } from './act-props.ts';
import { Field } from './field.tsx';
import { useAdminTexts, type AdminTexts } from './admin-texts.ts';
import { RemovableTag, RemoveCell } from './remove-buttons.tsx';

type Role = LiveUsers['roles'][number];

export function RoleTable({ roles, isDisabled, act }: ActProps & { roles: readonly Role[] }): ReactNode {
  const texts = useAdminTexts();
  const [name, setName] = useState('');
  return (
    <section aria-labelledby="roles-title" className="admin-part">
      <h2 id="roles-title">{texts.roles}</h2>
      {roles.length === 0 && <p className="soft">{texts.noRoles}</p>}
      {roles.length > 0 && (
        <div className="table-scroll" role="group" aria-labelledby="roles-title" tabIndex={0}>
          <table className="facts-table">
            <TableHead columns={[texts.name, texts.permissions]} hasActions />
            <tbody>
              {roles.map((role) => (
                <RoleRow key={role.name} role={role} isDisabled={isDisabled} act={act} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      <Form className="inline-form" onSubmit={() => act({ action: 'add-role', role: name }, () => setName(''))}>
        <Field label={texts.name} value={name} onChange={setName} />
        <button type="submit" className="button" disabled={isDisabled || name === ''}>
          {texts.newRole}
        </button>
      </Form>
      {roles.length > 0 && (
        <GrantPermissionForm isDisabled={isDisabled} act={act} roles={roles.map((role) => role.name)} />
      )}
    </section>
  );
}

function RoleRow({ role, isDisabled, act }: ActProps & { role: Role }): ReactNode {
  const texts = useAdminTexts();
  return (
    <tr>
      <th scope="row">{readableName(role.name)}</th>
      <td>
        {role.permissions.map((permission) => {
          const { access, key, kind, end } = permission;
          return (
            <RemovableTag
              key={`${access}/${kind}/${key}/${end}`}
              text={describePermission(permission, texts)}
              name={role.name}
              isDisabled={isDisabled}
              onRemove={() => act({ action: 'forbid', role: role.name, key, kind, end })}
            />
          );
        })}
      </td>
      <RemoveCell
        name={role.name}
        isDisabled={isDisabled}
        onRemove={() => act({ action: 'delete-role', role: role.name })}
      />
    </tr>
  );
}

function describePermission({ access, key, kind, end }: LivePermission, texts: AdminTexts): string {
  const what = kind === 'prefix' && key === '' ? texts.kinds.all : `${texts.kinds[kind]} ${readableKey(key)}`;
  return `${texts.accessOf[access]}: ${what}${kind === 'range' ? ` ${texts.upTo(readableKey(end))}` : ''}`;
}

function GrantPermissionForm({ roles, isDisabled, act }: ActProps & { roles: readonly string[] }): ReactNode {
  const texts = useAdminTexts();
  const [chosen, setRole] = useState('');
  const [access, setAccess] = useState<LivePermission['access']>('Read');
  const [kind, setKind] = useState<'prefix' | 'key' | 'all'>('prefix');
  const [key, setKey] = useState('');
  // The first role is used until one is chosen, or if the chosen one has been deleted.
  const role = roles.includes(chosen) ? chosen : roles[0]!;
  const submit = (): void => {
    if (kind === 'all') act({ action: 'permit', role, access, kind: 'prefix', key: '', allKeys: true });
    else act({ action: 'permit', role, access, kind, key }, () => setKey(''));
  };
  return (
    <Form className="inline-form" onSubmit={submit}>
      <Select
        label={texts.role}
        value={role}
        choices={roles.map((one) => [one, readableName(one)])}
        onChoose={setRole}
      />
      <Select
        label={texts.permissions}
        value={access}
        choices={(['Read', 'Write', 'Readwrite'] as const).map((one) => [one, texts.accessOf[one]])}
        onChoose={setAccess}
      />
      <Select
        label={texts.whichKeys}
        value={kind}
        choices={(['prefix', 'key', 'all'] as const).map((one) => [one, texts.kinds[one]])}
        onChoose={setKind}
      />
      {kind !== 'all' && <Field label={texts.key} value={key} onChange={setKey} />}
      <button type="submit" className="button" disabled={isDisabled || (kind !== 'all' && key === '')}>
        {texts.permit}
      </button>
    </Form>
  );
}

function Select<Value extends string>(props: {
  label: string;
  value: Value;
  choices: readonly (readonly [Value, string])[];
  onChoose: (value: Value) => void;
}): ReactNode {
  return (
    <label className="field">
      {props.label}
      <select value={props.value} onChange={({ target }) => props.onChoose(target.value as Value)}>
        {props.choices.map(([value, shown]) => (
          <option key={value} value={value}>
            {shown}
          </option>
        ))}
      </select>
    </label>
  );
}
