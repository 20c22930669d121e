import type { Usage, UsagePart } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { growthOf, signedBytes } from './growth.ts';
import { useUsageTexts } from './usage-texts.ts';

interface TableProps {
  usage: Usage;
  /** Whether the sizes are compared with an earlier point in time. */
  compares: boolean;
  nameOf: (part: UsagePart) => string;
  /** Returns the URL that drills down into a part. */
  hrefOf: (part: UsagePart) => string | undefined;
}

/** Lists the size and key count of each part of the keyspace, and in a comparison its growth. */
export function UsageTable({ usage, compares, nameOf, hrefOf }: TableProps): ReactNode {
  const texts = useUsageTexts();
  const { language } = usePreferences();
  const { total, parts } = usage;
  return (
    <div className="table-scroll" role="group" aria-label={texts.size} tabIndex={0}>
      <table className="facts-table usage-table">
        <thead>
          <tr>
            <th scope="col">{texts.name}</th>
            {compares && <th scope="col">{texts.change}</th>}
            <th scope="col">{texts.size}</th>
            {compares ? <th scope="col">{texts.before}</th> : <th scope="col">{texts.share}</th>}
            <th scope="col">{texts.keys}</th>
          </tr>
        </thead>
        <tbody>
          {parts.map((part) => {
            const share = total.bytes === 0 ? 0 : part.bytes / total.bytes;
            const href = hrefOf(part);
            return (
              <tr key={part.node ?? part.key ?? ''}>
                <th scope="row">{href === undefined ? nameOf(part) : <a href={href}>{nameOf(part)}</a>}</th>
                {compares && <td>{signedBytes(growthOf(part))}</td>}
                <td>{formatBytes(part.bytes)}</td>
                {compares ? (
                  <td>{formatBytes(part.bytesBefore ?? 0)}</td>
                ) : (
                  <td>
                    <i className="meter" aria-hidden="true">
                      <i style={{ width: `${share * 100}%` }} />
                    </i>
                    {share.toLocaleString(language, { style: 'percent', maximumFractionDigits: 1 })}
                  </td>
                )}
                <td>{part.keys.toLocaleString(language)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
