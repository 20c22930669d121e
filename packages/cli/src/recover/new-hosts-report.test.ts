import { expect, test } from 'vitest';
import { parseSettings } from '../init/settings-draft.ts';
import { initLine } from './new-hosts-report.ts';

test('the init command after a recovery confirms that the cluster is replaced', () => {
  const options = parseSettings(new Map(Object.entries({ bucket: ['s3://backups'], clusterName: ['prod'] })));
  expect(initLine(options)).toBe('sudo etcd-ops init --bucket s3://backups --cluster-name prod --replace-cluster');
});
