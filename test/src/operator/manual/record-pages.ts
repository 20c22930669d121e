import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { tempDir } from '@etcd-ops/test-kit';
import { missingForChart } from '../../deploy/helm-release.ts';
import { apisix, milvus, plainStatefulSet } from './example-stories.ts';
import { kamaji } from './kamaji-story.ts';
import { ManualSite, REPOSITORY } from './manual-site.ts';
import { operatorPage } from './operator-story.ts';

/**
 * Part of bin/refresh-manual: follows helm.md, operator.md and the READMEs of the chart and the examples on a real API server, and writes
 * the output into their blocks `console recorded`. It runs in namespaces of its own, where the names of Services resolve.
 * Usage: record-pages.ts [--rendered DIRECTORY] [STORY...]
 * The story `helm` is the rest of helm.md, and needs another story before it.
 * The directory may have `<namespace>.yaml` from `helm template` of a product's chart, which then replaces its stand-in.
 */
const STORIES = { operator: operatorPage, statefulset: plainStatefulSet, apisix, milvus, kamaji };
const UNSHARE = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child'];

const { values, positionals } = parseArgs({
  options: { inside: { type: 'boolean' }, rendered: { type: 'string' } },
  allowPositionals: true,
});

async function record(): Promise<void> {
  await using site = await ManualSite.start(values.rendered);
  const helm = site.page('docs/operations/helm.md');
  await helm.section('Install')();
  const isWhole = positionals.length === 0;
  const chosen = Object.entries(STORIES).filter(([name]) => isWhole || positionals.includes(name));
  const failures = await Promise.all(
    chosen.map(([, story]) =>
      story(site).then(
        () => [],
        (error: unknown) => [error],
      ),
    ),
  );
  site.writePages();
  if (failures.flat().length > 0) throw new AggregateError(failures.flat(), site.logs());
  if (!isWhole && !positionals.includes('helm')) return;
  await using _ = await site.forwardNats();
  await helm.section('Add a cluster')();
  await helm.section('Upgrade the release')();
  await site.page('deploy/helm/etcd-ops/README.md').section('Keys')();
  await helm.section('Uninstall')();
  site.writePages();
}

const missing = missingForChart();
if (missing !== undefined) {
  process.stderr.write(`The pages of the chart and the operator keep their output: ${missing}\n`);
} else if (values.inside === true) {
  await record();
} else {
  await using root = tempDir();
  const script = [join(REPOSITORY, 'test', 'src', 'recipes', 'world.sh'), root.path, REPOSITORY];
  const rendered = values.rendered === undefined ? [] : [`--rendered=${resolve(values.rendered)}`];
  const inside = [process.execPath, import.meta.filename, '--inside', ...rendered, ...positionals];
  const env = Object.entries(process.env).filter(([name]) =>
    /^(?:PATH|ETCD_OPS_(?:TOOLS_DIR|TEST_PROGRAM))$/.test(name),
  );
  execFileSync('unshare', [...UNSHARE, ...script, ...inside], { env: Object.fromEntries(env), stdio: 'inherit' });
}
