import { shellLine } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { CommandLine } from '../parts/command-line.tsx';

/** The command that opens a shell at a moment. It finds the backups by the name of the cluster, as all commands do. */
export function AtCommand({ cluster, momentId }: { cluster: string; momentId: string }): ReactNode {
  const command = shellLine(['etcd-ops', 'at', momentId, '--cluster-name', cluster]);
  return (
    <>
      <p>{useTexts().withClients}</p>
      <CommandLine command={command} />
    </>
  );
}
