import type { ReactNode } from 'react';
import { CopyButton } from '../parts/copy-button.tsx';

/** Shows the checksum of a file. The Copy button uses the format of `sha256sum --check`. */
export function FileSum({ sha256, name }: { sha256: string; name: string }): ReactNode {
  return (
    <>
      <div className="section-head">
        <strong>SHA-256</strong>
        <CopyButton text={`${sha256}  ${name}`} />
      </div>
      <code className="sum">{sha256}</code>
    </>
  );
}
