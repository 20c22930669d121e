import { useQuery } from '@tanstack/react-query';
import { Markdown } from 'markdown-to-jsx/react';
import type { ReactNode } from 'react';
import { manualSection } from './manual-section.ts';

/** The runbooks are built into the pages, because a console in an emergency may have no way to the internet. */
const PAGES = import.meta.glob<string>(
  '../../../../../docs/**/operations/{database-full,deleted,encryption,maintenance,member-lost,members-split,mirror,monitoring,quorum-lost,restore,retention}.md',
  { query: '?raw', import: 'default' },
);

/** Links lead to other files of the manual, which the console does not serve, so only their words are shown. */
function Words({ children }: { children?: ReactNode }): ReactNode {
  return children;
}

const OPTIONS = { disableParsingRawHTML: true, overrides: { a: Words, img: () => null } };

/** Shows the section of the manual whose path and anchor are given. */
export function Runbook({ manual }: { manual: string }): ReactNode {
  const [path = '', anchor = ''] = manual.split('#');
  const { data: section = '' } = useQuery({
    queryKey: ['manual', manual],
    queryFn: async () => manualSection((await PAGES[`../../../../../${path}`]?.()) ?? '', anchor) ?? '',
    staleTime: Infinity,
  });
  return (
    <div className="runbook">
      <Markdown options={OPTIONS}>{section}</Markdown>
      <p className="quiet small">{manual}</p>
    </div>
  );
}
