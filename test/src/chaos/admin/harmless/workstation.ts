import type { TempDir } from '@etcd-ops/test-kit';
import { enterUi } from '../../../console/start-ui.ts';
import { runCliOk, UserShell, type S3Bucket } from '../../../fixture/index.ts';
import { PATIENT_COMMAND } from '../../oracle/new-machine.ts';
import type { Machines } from './machines.ts';
import type { Seat } from './observers.ts';

export const WORKSTATION = 'a workstation';

interface WorkstationOptions {
  machines: Machines;
  scratch: TempDir;
  s3: S3Bucket;
  clusters: readonly string[];
  /** Further flags of `init`. */
  flags?: readonly string[];
}

/** Sets up a machine that has the bucket, but none of etcd's certificates. Returns a seat for each cluster. */
export async function setUpWorkstation(options: WorkstationOptions, owned: AsyncDisposableStack): Promise<Seat[]> {
  const { machines, scratch, s3, clusters, flags = [] } = options;
  const through = machines.add('workstation', { hasCertificates: false })();
  return await Promise.all(
    clusters.map(async (cluster): Promise<Seat> => {
      const shell = new UserShell(scratch.file(`workstation-${cluster}`), s3.variables);
      const config = ['--config', `${shell.home}/config.yaml`];
      const store = ['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--cluster-name', cluster];
      const init = ['init', '--yes', '--role', 'workstation', ...store, ...flags, ...config];
      await runCliOk(init, shell.options({ ...PATIENT_COMMAND, through }));
      return {
        machine: 'workstation',
        cluster,
        run: (words) => shell.run([...words, ...config], { ...PATIENT_COMMAND, through }),
        ui: owned.use(await enterUi(shell.start(['ui', '--port', '0', ...config], { through }))),
      };
    }),
  );
}
