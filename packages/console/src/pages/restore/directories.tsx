import type { RestoreBody } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import type { HostRestores } from './host-restores.ts';
import { useRestoreTexts } from './restore-texts.ts';

/** The part of the restore wizard that sets the members' data directories. */
export function Directories(props: {
  request: RestoreBody;
  root: string;
  onRoot: (root: string) => void;
  /** Set if each member is restored on its own host. */
  hosts?: Pick<HostRestores, 'pools' | 'setPool'> | undefined;
}): ReactNode {
  const { request, root, onRoot, hosts } = props;
  const texts = useRestoreTexts();
  return (
    <div className="directories">
      <label>
        {texts.root}
        <input value={root} spellCheck={false} autoComplete="off" onChange={({ target }) => onRoot(target.value)} />
      </label>
      <p className="quiet small">{texts.rootWhy}</p>
      {hosts !== undefined && <p className="quiet small">{texts.poolWhy}</p>}
      {request.asFile === true ? (
        <p>
          <code>{request.members[0]?.dataDir}/snapshot.db</code>
        </p>
      ) : (
        <div className="wide-table" tabIndex={0} role="group" aria-label={texts.directory}>
          <table className="facts-table stacked">
            <thead>
              <tr>
                <th scope="col">{texts.member}</th>
                <th scope="col">{texts.peer}</th>
                {hosts !== undefined && <th scope="col">{texts.pool}</th>}
                <th scope="col">{texts.directory}</th>
              </tr>
            </thead>
            <tbody>
              {request.members.map(({ name, peerUrl, dataDir }) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  <td>
                    <code>{peerUrl}</code>
                  </td>
                  {hosts !== undefined && (
                    <td>
                      <input
                        value={hosts.pools.get(name) ?? name}
                        placeholder={name}
                        aria-label={texts.poolOf(name)}
                        spellCheck={false}
                        autoComplete="off"
                        onChange={({ target }) => hosts.setPool(name, target.value)}
                      />
                    </td>
                  )}
                  <td className="long">
                    <code>{dataDir}</code>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </div>
  );
}
