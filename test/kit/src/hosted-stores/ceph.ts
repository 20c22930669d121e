import { randomUUID } from 'node:crypto';
import { existsSync, globSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { freePorts, toolsDirectory } from '@etcd-ops/local-servers';
import { ACCESS_KEY, SECRET_KEY, type StoreServer, type StoreSite } from './store-site.ts';

/**
 * Runs one monitor, one in-memory OSD and one gateway from unpacked packages. The Ceph manager, which could send telemetry, is not started.
 */
export const CEPH: StoreServer = {
  find: () => [join(toolsDirectory(), 'deb', 'ceph')].find((tree) => existsSync(join(tree, 'usr/bin/radosgw'))),
  async start(tree, site) {
    const { directory, run, serve } = site;
    const find = (pattern: string): string => globSync(join(tree, pattern)).join(delimiter);
    const env = {
      CEPH_CONF: directory.file('ceph.conf'),
      LD_LIBRARY_PATH: find('{usr/,}lib/*-linux-gnu{,/ceph}'),
      PYTHONPATH: find('usr/lib/python3/dist-packages'),
    };
    const program = (name: string): string => join(tree, 'usr/bin', name);
    const [cluster, osd] = [randomUUID(), randomUUID()];
    const monitor = `[v2:127.0.0.1:${(await freePorts(1))[0]}]`;
    const settings = {
      fsid: cluster,
      mon_host: monitor,
      plugin_dir: find('usr/lib/*/ceph'),
      erasure_code_dir: find('usr/lib/*/ceph/erasure-code'),
      osd_class_dir: find('usr/lib/*/rados-classes'),
      ...singleHostSettings(site),
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}\n`);
    await writeFile(env.CEPH_CONF, `[global]\n${lines.join('')}`);
    await mkdir(directory.file('osd'));

    await run(program('monmaptool'), ['--create', '--fsid', cluster, '--addv', 'a', monitor, 'monmap'], env);
    await run(program('ceph-mon'), ['--id=a', '--mkfs', '--monmap=monmap'], env);
    await serve(program('ceph-mon'), ['--id=a', '-f'], env);
    await run(program('ceph'), ['osd', 'new', osd], env);
    await run(program('ceph-osd'), ['--id=0', '--mkfs', `--osd-uuid=${osd}`], env);
    await serve(program('ceph-osd'), ['--id=0', '-f'], env);
    const keys = [`--access-key=${ACCESS_KEY}`, `--secret-key=${SECRET_KEY}`];
    await run(program('radosgw-admin'), ['user', 'create', '--uid=tests', '--display-name=tests', ...keys], env);
    await serve(program('radosgw'), ['-f'], env);
  },
};

function singleHostSettings({ directory, port }: StoreSite): Record<string, string | number> {
  return {
    public_addr: '127.0.0.1',
    cluster_addr: '127.0.0.1',
    rgw_frontends: `beast endpoint=127.0.0.1:${port}`,
    auth_cluster_required: 'none',
    auth_service_required: 'none',
    auth_client_required: 'none',
    ms_mon_client_mode: 'crc',
    run_dir: directory.path,
    crash_dir: directory.path,
    rgw_data: directory.path,
    mon_data: directory.file('monitor'),
    osd_data: directory.file('osd'),
    log_file: directory.file('$name.log'),
    mon_cluster_log_file: directory.file('cluster.log'),
    mon_data_avail_crit: 0,
    osd_objectstore: 'memstore',
    memstore_device_bytes: 2 ** 32,
    osd_crush_chooseleaf_type: 0,
    osd_pool_default_size: 1,
    osd_pool_default_pg_num: 1,
  };
}
