import { shellLine } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { CommandLine } from '../parts/command-line.tsx';

/** Shows the command that opens a shell at a point in time. Like all commands, it finds the backups by the cluster name. */
export function AtCommand({ cluster, momentId }: { cluster: string; momentId: string }): ReactNode {
  const command = shellLine(['etcd-ops', 'at', momentId, '--cluster-name', cluster]);
  return (
    <>
      <p>{useTexts().withClients}</p>
      <CommandLine command={command} />
    </>
  );
}
