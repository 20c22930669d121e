// A command that runs one step over SSH and one on this machine, as `recover` does. The steps wait for the file `go`.
import { createConnector, localShell } from '@etcd-ops/actions/hosts';
import { runScript } from '@etcd-ops/actions/hosts/testing';
import { cancelOnSignal } from '../cancel-on-signal.ts';
import { surviveClosedTerminal } from '../closed-terminal.ts';

const STEP = `sh -c 'echo $$ >>pids; until [ -e go ]; do sleep 0.05; done' & echo $$ >>pids; wait $!`;

surviveClosedTerminal(process);
using cancel = cancelOnSignal();
const { signal } = cancel;
await using remote = await createConnector()('root@host.invalid', signal);
await Promise.all([remote, localShell()].map((shell) => runScript(shell, STEP, { signal })));
await runScript(remote, 'touch finished', { signal });
