import type { ClusterSettings } from '@etcd-ops/http-api';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { useClusterTexts } from './cluster-texts.ts';

export function useSettings(cluster: string, enabled = true): UseQueryResult<ClusterSettings> {
  return useQuery({
    queryKey: ['settings', cluster],
    queryFn: async () => await ask<ClusterSettings>(clusterPath(cluster, 'settings')),
    enabled,
  });
}

/** Shows the settings of a cluster, which are fetched when the section is opened. Default values are shown only on request. */
export function Settings({ cluster }: { cluster: string }): ReactNode {
  const texts = useClusterTexts();
  const common = useTexts();
  const [isOpen, setIsOpen] = useState(false);
  const [showsDefaults, setShowsDefaults] = useState(false);
  const { data, error, refetch } = useSettings(cluster, isOpen);
  const shownSettings = (data?.settings ?? []).filter(({ isDefault }) => showsDefaults || !isDefault);
  return (
    <section aria-labelledby="settings">
      <details onToggle={(event) => setIsOpen(event.currentTarget.open)}>
        <summary>
          <h2 id="settings">{texts.settings}</h2>
        </summary>
        {isOpen && data === undefined && error === null && <Waiting>{common.loading}</Waiting>}
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {data !== undefined && (
          <>
            <p className="soft">{data.managedBy === 'file' ? texts.byFile : texts.byOperator}</p>
            <label className="check">
              <input type="checkbox" checked={showsDefaults} onChange={() => setShowsDefaults(!showsDefaults)} />
              {texts.showDefaults}
            </label>
            <table className="facts-table settings-table">
              <TableHead columns={[texts.name, texts.value, texts.origin]} />
              <tbody>
                {shownSettings.map(({ name, value, isDefault }) => (
                  <tr key={name}>
                    <th scope="row">
                      <code>{name}</code>
                    </th>
                    <td>
                      <code>{value}</code>
                    </td>
                    <td>{isDefault ? texts.isDefault : texts.isSet[data.managedBy]}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </>
        )}
      </details>
    </section>
  );
}
