import { useQuery } from '@tanstack/react-query';
import { Markdown } from 'markdown-to-jsx/react';
import type { ReactNode } from 'react';
import { manualSection } from './manual-section.ts';

/** The runbooks. They are bundled with the pages, because the console may have no internet access in an emergency. */
const PAGES = import.meta.glob<string>('../../../../../docs/**/operations/*.md', { query: '?raw', import: 'default' });

/** Renders a link as plain text, because it leads to a page of the manual that the console does not serve. */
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
