import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { onlyTheListKnowsCommands } from './tidy/command-rules.ts';
import { foldersImportDownward } from './tidy/folder-order.ts';
import { noImportsFormCycle } from './tidy/import-cycles.ts';
import { importsOf } from './tidy/imports.ts';
import { anchorsAreUsed, guidesNameRealFiles, linksLeadSomewhere } from './tidy/link-rules.ts';
import { noPollStartsProcess } from './tidy/poll-rules.ts';
import { childrenSurviveHangUp, quickTestsStartKnownPrograms } from './tidy/program-rules.ts';
import { readRepository, type RepositoryFile } from './tidy/repository-files.ts';
import {
  actionsUseNoTerminalOrHttp,
  arrowsPointDown,
  noLiteralIsSpread,
  packagesListTheirExports,
  productDeclaresItsImports,
  relativeImportsStayInside,
  testsAreFound,
  type Rule,
} from './tidy/structure-rules.ts';
import {
  disabledLintRulesSayWhy,
  noCodeBranchesOnLanguage,
  noMachineIsNamed,
  noModuleIsReplaced,
  noPackageServerIsNamed,
  noPatternSearchesForItsEnd,
  noTestIsRetried,
  skipsSayWhy,
  noTestRunsAlone,
  parentsAreMadeByCore,
  proseCitesNamesNotLines,
} from './tidy/text-rules.ts';

const file = (path: string, text = ''): RepositoryFile => ({ path, text });
const source = (path: string, ...lines: string[]): RepositoryFile => file(path, `${lines.join('\n')}\n`);
const manifest = (directory: string, fields: object = {}): RepositoryFile =>
  file(`${directory}/package.json`, JSON.stringify({ exports: { '.': './src/index.ts' }, ...fields }));
/** Samples are assembled from pieces; otherwise this file would break the rules that it tests. */
const joined = (...pieces: string[]): string => pieces.join('');
const starting = (path: string, call: string, program: string): RepositoryFile =>
  source(path, "import 'node:child_process';", `${call}(${program}, []);`);

interface RuleCase {
  readonly rule: Rule;
  readonly good: readonly RepositoryFile[];
  /** Each sample alone breaks the rule. */
  readonly bad: readonly (readonly RepositoryFile[])[];
}

const services = [manifest('services/watcher'), manifest('services/uploader')];

const command = (name: string, ...lines: string[]): RepositoryFile =>
  source(`packages/cli/src/${name}/${name}-command.ts`, ...lines, 'defineCommand({});');

const rules: Readonly<Record<string, RuleCase>> = {
  'no object literal is spread': {
    rule: noLiteralIsSpread,
    good: [source('packages/core/src/a.ts', 'const a = { ...b, ...(c ? { d } : {}) };')],
    bad: [[source('packages/core/src/a.ts', joined('const a = { ..', '.{ b, c }, d };'))]],
  },
  'a package lists its exports': {
    rule: packagesListTheirExports,
    good: [
      manifest('packages/core'),
      source('packages/core/src/index.ts', "export { a, type B } from './a.ts';", "export type { C } from './c.ts';"),
      manifest('packages/bus', { exports: { './a': './src/a/index.ts' } }),
      source('packages/bus/src/a/index.ts', "export { a } from './a.ts';"),
      file('vitest.config.ts', 'export default {};'),
    ],
    bad: [
      [manifest('packages/core')],
      [manifest('packages/core', { exports: './src/a.ts' }), source('packages/core/src/index.ts', 'export {};')],
      [
        manifest('packages/core', { exports: { '.': './src/index.ts', './a': './src/a.ts' } }),
        file('packages/core/src/index.ts'),
        file('packages/core/src/a.ts'),
      ],
      [source('packages/core/src/index.ts', "export * from './a.ts';")],
      [source('packages/core/src/index.ts', 'export const a = 1;')],
      [source('services/watcher/src/a.ts', 'export default 1;')],
      [source('test/src/a.ts', "export * from './b.ts';")],
    ],
  },
  'arrows point down': {
    rule: arrowsPointDown,
    good: [
      ...services,
      source('packages/bus/src/a.ts', "import { a } from '@etcd-ops/core';"),
      source('packages/bus/src/a.ts', "import { a } from '@etcd-ops/core/providers';"),
      source('packages/bus/src/a.test.ts', "import { a } from '@etcd-ops/test-kit';"),
      source('packages/cli/src/a.ts', "import { a } from '@etcd-ops/watcher';"),
      source('packages/core/src/a.test.ts', "import { a } from '@etcd-ops/local-servers';"),
      source('packages/core/src/a/testing/b.ts', "import { a } from '@etcd-ops/local-servers';"),
      source('services/watcher/src/a.ts', "import type { A } from '@etcd-ops/service-kit';"),
      source('test/src/a.ts', "import { a } from '@etcd-ops/cli';"),
      manifest('packages/bus', {
        dependencies: { '@etcd-ops/core': '' },
        devDependencies: { '@etcd-ops/test-kit': '' },
      }),
    ],
    bad: [
      [...services, source('services/watcher/src/a.ts', "import { a } from '@etcd-ops/uploader';")],
      [...services, source('services/watcher/src/a.test.ts', "import { a } from '@etcd-ops/uploader';")],
      [source('packages/core/src/a.ts', 'import {', '  a,', "} from '@etcd-ops/bus';")],
      [source('packages/bus/src/a.ts', "export { a } from '@etcd-ops/etcd-client';")],
      [source('packages/etcd-client/src/a.ts', "const a = await import('@etcd-ops/bus');")],
      [source('packages/service-kit/src/a.ts', "import '@etcd-ops/cli';")],
      [source('packages/cli/src/a.ts', "import { a } from '@etcd-ops/test-kit';")],
      [source('packages/bus/src/a.ts', "import { a } from '@etcd-ops/core/src/a.ts';")],
      [source('packages/core/src/a.ts', "import { a } from '@etcd-ops/core';")],
      [source('packages/core/src/a.ts', "import { a } from '@etcd-ops/kubernetes/objects';")],
      [source('packages/bus/src/a.ts', "import { a } from '@etcd-ops/core/testing';")],
      [source('packages/new-one/src/a.ts', "import { a } from '@etcd-ops/bus';")],
      [manifest('packages/core', { devDependencies: { '@etcd-ops/bus': '' } })],
      [manifest('packages/local-servers', { devDependencies: { '@etcd-ops/test-kit': '' } })],
      [source('packages/local-servers/src/a.test.ts', "import { a } from '@etcd-ops/test-kit';")],
      [source('packages/core/src/a.ts', "import { a } from '@etcd-ops/local-servers';")],
      [source('packages/local-servers/src/a.ts', "import { a } from '@etcd-ops/core';")],
      [source('test/kit/src/a.ts', "import { a } from '@etcd-ops/core';")],
      [manifest('packages/bus', { dependencies: { '@etcd-ops/test-kit': '' } })],
      [...services, manifest('services/watcher', { dependencies: { '@etcd-ops/uploader': '' } })],
    ],
  },
  'actions use neither a terminal nor HTTP': {
    rule: actionsUseNoTerminalOrHttp,
    good: [source('packages/cli/src/a.ts', 'process.stdout.write(a);')],
    bad: [
      [source('packages/actions/src/a.ts', 'process.stderr.write(a);')],
      [source('packages/actions/src/a.ts', "import { a } from 'node:readline/promises';")],
      [source('packages/actions/src/a.ts', "import type { A } from 'fastify';")],
    ],
  },
  'folders import downward': {
    rule: foldersImportDownward,
    good: [
      source('packages/core/src/storage/open-store.ts', "import { a } from './s3/s3-bucket.ts';"),
      source('packages/core/src/formats/mvcc/a.ts', "import { a } from '../bolt/b.ts';"),
      source('packages/core/src/formats/bolt/a.test.ts', "import { a } from '../../operations/restore/b.ts';"),
      source('services/watcher/src/service.ts', "import { a } from './fleet/b.ts';"),
      source('services/watcher/src/leases/a.ts', "import { a } from '../metrics.ts';"),
      command('new-one', "import { a } from '../store/b.ts';", "import { a } from './b.ts';"),
    ],
    bad: [
      [source('packages/core/src/formats/bolt/a.ts', "import { a } from '../mvcc/b.ts';")],
      [source('packages/core/src/base/a.ts', "import { a } from '../formats/bolt/b.ts';")],
      [source('packages/core/src/storage/s3/a.ts', "import { a } from '../open-store.ts';")],
      [source('packages/core/src/new-one/a.ts', 'export {};')],
      [source('services/watcher/src/leases/a.ts', "import { a } from '../session/b.ts';")],
      [source('packages/cli/src/new-one/a.ts', 'export {};')],
      [command('new-one', "import { a } from '../call/b.ts';")],
      [command('new-one'), command('other', "import { a } from '../new-one/b.ts';")],
      [command('new-one'), source('packages/cli/src/store/a.ts', "import { a } from '../new-one/b.ts';")],
    ],
  },
  'only the list knows the commands': {
    rule: onlyTheListKnowsCommands,
    good: [
      command('gc'),
      source('packages/cli/src/commands/command-list.ts', "import { a } from '../gc/gc-command.ts';"),
      source('packages/cli/src/program.ts', 'const a = command.name === name && uses.flushes;'),
    ],
    bad: [
      [command('gc'), source('packages/cli/src/call/a.ts', "import { a } from '../gc/gc-command.ts';")],
      [source('packages/cli/src/program.ts', "const a = command.name === 'gc';")],
      [source('packages/cli/src/call/a.ts', 'const a = USES[command.name];')],
      [source('packages/cli/src/call/a.ts', "const a = ['at', 'gc'].includes(call.command.name);")],
    ],
  },
  'no imports form a cycle': {
    rule: noImportsFormCycle,
    good: [source('a.ts', "import './b.ts';", "import './c.ts';"), source('b.ts', "import './c.ts';"), file('c.ts')],
    bad: ["import '../a.ts';", "import type { A } from '../a.ts';", joined('await import', "('../a.ts');")].map(
      (line) => [
        source('a.ts', "import './b.ts';"),
        source('b.ts', "export { c } from './c/c.ts';"),
        source('c/c.ts', line),
      ],
    ),
  },
  'the product declares what it imports': {
    rule: productDeclaresItsImports,
    good: [
      manifest('packages/bus', { dependencies: { '@etcd-ops/core': '' } }),
      source('packages/bus/src/a.ts', "import '@etcd-ops/core/providers';", "import 'node:fs';", "import './b.ts';"),
      source('packages/bus/src/a.test.ts', "import 'vitest';"),
    ],
    bad: [
      [manifest('packages/bus', { devDependencies: { zod: '' } }), source('packages/bus/src/a.ts', "import 'zod';")],
    ],
  },
  'relative imports stay inside their package': {
    rule: relativeImportsStayInside,
    good: [
      source('packages/core/src/a/b.ts', "import { a } from '../c.ts';"),
      source('vitest.config.ts', "import './tools/build/a.ts';"),
    ],
    bad: [
      [source('packages/bus/src/a.ts', "import { a } from '../../core/src/index.ts';")],
      [source('test/src/a.test.ts', "import { a } from '../../packages/core/src/index.ts';")],
      [source('services/watcher/src/a.ts', joined('vi.mock(import', "('../../uploader/src/a.ts'));"))],
    ],
  },
  'every test is found by vitest': {
    rule: testsAreFound,
    good: [
      file('packages/core/src/formats/bolt/a.test.ts'),
      file('services/watcher/src/a.integration.test.ts'),
      file('test/src/a.e2e.test.ts'),
      file('test/src/a.chaos.test.ts'),
      file('tools/build/a.test.ts'),
    ],
    bad: [
      [file('packages/core/test/a.test.ts')],
      [file('packages/core/src/a.spec.ts')],
      [file('packages/core/src/a.test.js')],
      [file('packages/core/src/a.integration.ts')],
      [file('test/a.test.ts')],
    ],
  },
  'no test runs alone': {
    rule: noTestRunsAlone,
    good: [source('test/src/a.test.ts', "it('a', () => {});")],
    bad: [
      [source('test/src/a.test.ts', "it.only('a', () => {});")],
      [source('test/src/a.test.ts', "  describe.concurrent.only('a', () => {});")],
    ],
  },
  'no test is retried': {
    rule: noTestIsRetried,
    good: [source('vitest.config.ts', 'retry: 0,'), source('test/src/a.test.ts', 'const options = { retry: policy };')],
    bad: [
      [source('vitest.config.ts', 'retry: 2,')],
      [source('packages/core/vitest.config.ts', 'retry: { count: 2 },')],
      [source('test/src/a.test.ts', "it('a', { retry: 2 }, () => {});")],
    ],
  },
  'a skipped test says why': {
    rule: skipsSayWhy,
    good: [source('test/src/a.test.ts', "describe('a', skipFor(reason), () => {});")],
    bad: [
      [source('test/src/a.test.ts', "describe.skipIf(reason !== undefined)('a', () => {});")],
      [source('test/src/a.test.ts', "test('installed', (context) => {\n  if (reason) context.skip(reason);\n});")],
    ],
  },
  'no poll starts a process': {
    rule: noPollStartsProcess,
    good: [source('test/src/a.ts', "await runCli(['list']);", 'await eventually(() => repository.fulls());')],
    bad: [
      [source('test/src/a.ts', "await eventually(async () => (await runCli(['list'])).exitCode === 0);")],
      [source('test/src/a.ts', "const read = () => etcd.etcdctl('get', 'a');", 'await daemon.until(read);')],
      [
        source(
          'test/src/a.ts',
          "function a() { return repository.run(['list']); }",
          'const b = () => a();',
          'await expect.poll(() => b());',
        ),
      ],
    ],
  },
  'every child survives a closed terminal if the command does': {
    rule: childrenSurviveHangUp,
    good: [
      starting('packages/core/src/a.ts', 'spawnGuarded', "...likeNohup('id', [])"),
      starting('packages/core/src/a.ts', 'spawnChild', "'id', []"),
      starting('packages/core/src/a.ts', 'spawn', 'program, { detached: ignoresHangUp() }'),
      starting('packages/core/src/a.test.ts', 'spawn', 'program'),
    ],
    bad: [
      [starting('packages/core/src/a.ts', 'spawn', "'ssh'")],
      [starting('services/restorer/src/a.ts', 'const run = promisify(execFile); run', 'program')],
    ],
  },
  'no quick test starts a program that differs between systems': {
    rule: quickTestsStartKnownPrograms,
    good: [
      starting('test/src/a.test.ts', 'spawn', "'/bin/sh'"),
      starting('test/src/a.quick.test.ts', 'spawn', "findBinary('etcd')"),
      starting('test/src/a.slow.test.ts', 'spawn', "'tar'"),
      starting('packages/core/src/a.ts', 'spawn', "'ssh'"),
    ],
    bad: [
      [starting('test/kit/src/a.ts', 'execFileSync', "'openssl'")],
      [starting('packages/core/src/a.test.ts', 'execSync', '`tar -c db`')],
      [starting('packages/core/src/testing/a.ts', 'promisify(execFile)', "'/usr/bin/git'")],
      [starting('test/src/a.quick.test.ts', 'const run = promisify(execFile); run', "'ps'")],
    ],
  },
  'no test replaces a module': {
    rule: noModuleIsReplaced,
    good: [source('packages/core/src/a.test.ts', "const read = vi.spyOn(store, 'read');")],
    bad: [
      [source('packages/core/src/a.test.ts', "vi.mock('./a.ts');")],
      [source('packages/core/src/a.test.ts', "  vi.doMock('./a.ts');")],
    ],
  },
  'missing parents are made by makeDirectories': {
    rule: parentsAreMadeByCore,
    good: [
      source('packages/core/src/a.ts', 'await mkdir(path);', 'await rm(path, { recursive: true });'),
      source('packages/core/src/a.test.ts', 'await mkdir(path, { recursive: true });'),
    ],
    bad: [
      [source('packages/core/src/a.ts', 'await mkdir(dirname(path), { recursive: true, mode: 0o700 });')],
      [source('services/watcher/src/a.ts', 'mkdirSync(path, {', '  recursive: true,', '});')],
    ],
  },
  'prose cites names, not lines': {
    rule: proseCitesNamesNotLines,
    good: [
      file('docs/a.md', 'see `planRestore` in plan.ts; it listens on host.example:2379'),
      file('a.ts', '// a.go:12'),
    ],
    bad: [
      [file('docs/a.md', 'see db.go:670')],
      [file('README.md', 'see src/plan.ts#L12')],
      [file('docs/a.md', 'see `plan.ts`, line 12')],
    ],
  },
  'links lead somewhere': {
    rule: linksLeadSomewhere,
    good: [
      file('docs/b.md', '# One `word`\n<a id="old"></a>\n'),
      file(
        'docs/a.md',
        '[b](b.md#one-word), [old](b.md#old), [folder](../docs), [web](https://example.com/x.md), `[a](c.md)`',
      ),
    ],
    bad: [
      [file('docs/a.md', '[b](b.md)')],
      [file('docs/a.md', '# One\n[b](#two)')],
      [file('docs/b.md', '# One'), file('docs/a.md', '[b](b.md#two)')],
    ],
  },
  'anchors are used': {
    rule: anchorsAreUsed,
    good: [
      file('docs/b.md', '<a id="linked"></a><a id="printed"></a> `<a id="example">`'),
      file('docs/zh/b.md', '<a id="printed"></a>'),
      file('docs/a.md', '[b](b.md#linked)'),
      source('packages/cli/src/a.ts', "const page = 'docs/b.md#printed';"),
    ],
    bad: [
      [file('docs/b.md', '<a id="old"></a>')],
      [file('docs/zh/b.md', '<a id="old"></a>'), file('docs/a.md', '[b](b.md#old)')],
      [file('docs/b.md', '<a id="old"></a>'), source('packages/cli/src/a.ts', "const page = 'docs/ab.md#old';")],
    ],
  },
  'no code branches on the language': {
    rule: noCodeBranchesOnLanguage,
    good: [source('packages/cli/src/a.ts', "const a = { en: 'yes', zh: '是' }[language];")],
    bad: [
      [source('packages/cli/src/a.ts', "const a = language === 'zh' ? b : c;")],
      [source('services/gateway/src/a.ts', "switch (language) { case 'en': }")],
      [source('packages/actions/src/a.ts', 'function tell(en: string, zh: string) {}')],
    ],
  },
  'guides name real files': {
    rule: guidesNameRealFiles,
    good: [file('packages/core/src/base/a.ts'), file('CONTRIBUTING.md', '`base/a.ts` in `packages/core/src`')],
    bad: [
      [file('packages/core/src/base/ba.ts'), file('CONTRIBUTING.md', '`a.ts`')],
      [file('docs/internals/ARCHITECTURE.md', '`packages/gone`')],
    ],
  },
  'no package server is named': {
    rule: noPackageServerIsNamed,
    good: [
      file('a.ts', 'registry.metrics(); registry.get(name);'),
      file('deploy/a.yaml', joined('image: registry', '.k8s.io/etcd')),
    ],
    bad: [
      [file('pnpm-lock.yaml', joined('tarball: https://registry', '.npmjs.org/x.tgz'))],
      [file('docs/a.md', joined('registry', '.yarnpkg.com'))],
      [file('deploy/Dockerfile', joined('deb', '.debian.org'))],
    ],
  },
  'no machine is named': {
    rule: noMachineIsNamed,
    good: [
      file('docs/a.md', 'into /var/lib/etcd, packages/work/main, ~/.cache'),
      file('Dockerfile', 'WORKDIR /home/node'),
    ],
    bad: [
      [file('docs/a.md', joined('in /work', '/main/bin'))],
      [file('tools/build/a.ts', joined('"/root', '/etcd-ops"'))],
      [file('docs/a.md', joined('(/home', '/anna/etcd)'))],
      [file('docs/a.md', joined('/Users', '/anna'))],
    ],
  },
  'no pattern searches for a run at the end of a text': {
    rule: noPatternSearchesForItsEnd,
    good: [source('packages/core/src/a.ts', String.raw`a.replace(/(?<!\d)\d+$/, '').replace(/^\d+$/, '');`)],
    bad: [String.raw`/\d+$/`, String.raw`/\/+$/`, String.raw`/([^/]+)\/[^/]*$/`].map((pattern) => [
      source('packages/core/src/a.ts', `a.replace(${pattern}, '');`),
    ]),
  },
  'a disabled lint rule says why': {
    rule: disabledLintRulesSayWhy,
    good: [source('a.ts', joined('// oxlint', '-disable-next-line no-console -- the banner is for people'))],
    bad: [
      [source('a.ts', joined('// oxlint', '-disable-next-line no-console'))],
      [source('a.ts', joined('/* eslint', '-disable */'))],
      [source('a.ts', joined('// oxlint', '-disable-line no-console --'))],
    ],
  },
};

const repository = readRepository(join(import.meta.dirname, '..', '..'));

describe('the repository', () => {
  it('was read', () => {
    const paths = repository.map(({ path }) => path);
    expect(paths).toContain('bin/etcd-ops');
    expect(paths).toContain('pnpm-lock.yaml');
    expect(paths).toContain('test/src/tidy.test.ts');
    expect(paths.filter((path) => path.includes('node_modules'))).toEqual([]);
  });

  it.each(Object.entries(rules))('follows the rule: %s', (_name, { rule }) => {
    expect(rule(repository)).toEqual([]);
  });
});

describe.each(Object.entries(rules))('the rule: %s', (_name, { rule, good, bad }) => {
  it('accepts valid samples', () => {
    expect(rule(good)).toEqual([]);
  });

  it.each(bad.map((files) => ({ files, text: JSON.stringify(files.at(-1)) })))('goes red at $text', ({ files }) => {
    expect(rule(files)).not.toEqual([]);
  });
});

describe('importsOf', () => {
  it('reads every form of import', () => {
    const text = [
      "import 'a';",
      "import b from 'b';",
      "import * as c from 'c';",
      'import {',
      '  d,',
      '  type D,',
      "} from 'd';",
      "import type { E } from 'e';",
      "export { f } from 'f';",
      "export type { G } from 'g';",
      "const h = await import('h');",
      "const i = require('i');",
      'import j, { k } from "j" with { type: \'json\' };',
    ].join('\n');
    expect(importsOf(text)).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'j', 'h', 'i']);
  });

  it('ignores exports and ordinary text', () => {
    const text = [
      "export const from = 'a';",
      "// import { a } from 'b'",
      'const text = "import { a } from \'c\'";',
    ].join('\n');
    expect(importsOf(text)).toEqual([]);
  });
});
