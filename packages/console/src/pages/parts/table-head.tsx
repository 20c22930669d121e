import type { ReactNode } from 'react';

/** The head of a table. `hasActions` adds a last column without a title, for the buttons of each row. */
export function TableHead(props: { columns: readonly string[]; hasActions?: boolean }): ReactNode {
  return (
    <thead>
      <tr>
        {props.columns.map((name, index) => (
          <th key={index} scope="col">
            {name}
          </th>
        ))}
        {props.hasActions === true && <td />}
      </tr>
    </thead>
  );
}
