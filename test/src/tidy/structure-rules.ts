import { posix } from 'node:path';
import { importsOf } from './imports.ts';
import { isTestFile, isTypeScript, packageDirectory, type RepositoryFile } from './repository-files.ts';

/** A rule reads the repository and returns one sentence for each violation. */
export type Rule = (files: readonly RepositoryFile[]) => string[];

const scope = '@etcd-ops/';

/** The project's packages that each package may import. Dependencies point downward only, and a service never imports another service. */
const belowPackages: Readonly<Record<string, readonly string[]>> = {
  core: [],
  'local-servers': [],
  texts: ['core'],
  kubernetes: ['core'],
  undo: ['core', 'kubernetes'],
  'etcd-client': ['core', 'undo', 'texts'],
  bus: ['core', 'texts', 'undo'],
  'service-kit': ['core', 'kubernetes', 'texts', 'bus', 'etcd-client'],
  health: ['core', 'kubernetes', 'undo', 'bus', 'etcd-client', 'service-kit', 'texts'],
  actions: ['core', 'kubernetes', 'undo', 'bus', 'etcd-client', 'service-kit', 'texts', 'local-servers', 'health'],
  writer: ['core', 'bus', 'etcd-client', 'service-kit', 'health'],
  alerting: ['core', 'texts', 'bus', 'service-kit', 'health'],
  'http-api': ['bus', 'actions'],
  console: ['http-api', 'texts'],
};
const belowServices = [...(belowPackages['actions'] ?? []), 'writer', 'alerting', 'actions', 'http-api'];
/** The test kit builds on `local-servers` alone, so that every other package can be tested with it without a cycle. */
const belowTestKit = ['local-servers'];

function mayTestWith(directory: string, name: string): boolean {
  return name === 'local-servers' || (name === 'test-kit' && !belowTestKit.includes(posix.basename(directory)));
}

/** TypeScript does not check the properties of a spread object for unknown names, so a literal is never spread directly. */
export const noLiteralIsSpread: Rule = (files) =>
  files
    .filter(({ path, text }) => isTypeScript(path) && /(?:^|[{,])\s*\.\.\.\{/m.test(text))
    .map(({ path }) => `${path} spreads an object literal; write its properties in place`);

/** A package is entered through the `index.ts` files that its `exports` name, and these list their names one by one. */
export const packagesListTheirExports: Rule = (files) => {
  const paths = new Set(files.map(({ path }) => path));
  return files.flatMap(({ path, text }) => {
    const directory = packageDirectory(path);
    if (directory === undefined) return [];
    if (path === `${directory}/package.json`) {
      const { exports } = JSON.parse(text) as { exports?: unknown };
      if (typeof exports !== 'object' || exports === null) return [`${path} must list its entries in "exports"`];
      return Object.values(exports as Record<string, string>)
        .filter((entry) => !entry.endsWith('/index.ts') || !paths.has(posix.join(directory, entry)))
        .map((entry) => `${path} exports ${entry}, which is not an existing index.ts`);
    }
    if (!isTypeScript(path)) return [];
    return [
      path.endsWith('/index.ts') && !listsNamesOnly(text) && `must hold nothing but "export { name } from './file.ts'"`,
      /^[ \t]*export\s+default\b/m.test(text) && 'has a default export; exports have names',
      /^[ \t]*export\s+(?:type\s+)?\*/m.test(text) && 'exports with a star; exports are listed one by one',
    ].flatMap((problem) => (problem === false ? [] : `${path} ${problem}`));
  });
};

function listsNamesOnly(text: string): boolean {
  return (
    text
      .replaceAll(/\/\*[\s\S]*?\*\/|^[ \t]*\/\/.*$/gm, '')
      .replaceAll(/export\s+(?:type\s+)?\{[^}]*\}(?:\s*from\s*'[^']+')?;/g, '')
      .trim() === ''
  );
}

export const arrowsPointDown: Rule = (files) => {
  const serviceNames = files.flatMap(({ path }) => /^services\/([^/]+)\/package\.json$/.exec(path)?.[1] ?? []);
  return files.flatMap(({ path, text }) => {
    const directory = packageDirectory(path);
    const allowed = directory === undefined ? undefined : allowedImports(directory, serviceNames);
    if (directory === undefined || allowed === undefined) return [];
    const own = posix.basename(directory);
    if (path === `${directory}/package.json`) {
      return declared(text)
        .filter(({ name, development }) => !allowed.includes(name) && !(development && mayTestWith(directory, name)))
        .map(({ name }) => `${path} depends on ${scope}${name}, which does not lie below ${own}`);
    }
    if (!isTypeScript(path)) return [];
    return importsOf(text)
      .filter((name) => name.startsWith(scope))
      .map((name) => name.slice(scope.length).split('/'))
      .flatMap(([name = '', subpath]) => {
        if (name === own) return `${path} imports its own package by name; inside a package import the file`;
        if (subpath === 'src') return `${path} imports a file of ${scope}${name}; import one of its entries`;
        if (subpath === 'testing' && !isTestFile(path)) return `${path} imports the test support of ${scope}${name}`;
        if (allowed.includes(name) || (mayTestWith(directory, name) && isTestFile(path))) return [];
        return `${path} imports ${scope}${name}, which does not lie below ${own}`;
      });
  });
};

/** Returns the packages that a package may import. Returns undefined if it may import anything, because no package depends on it. */
function allowedImports(directory: string, serviceNames: readonly string[]): readonly string[] | undefined {
  if (directory.startsWith('services/')) return belowServices;
  if (!directory.startsWith('packages/')) return directory === 'test/kit' ? belowTestKit : undefined;
  const name = posix.basename(directory);
  const belowDaemon = [...belowServices, 'console', ...serviceNames];
  if (name === 'daemon') return belowDaemon;
  if (name === 'demo') return [...belowDaemon, 'daemon'];
  return name === 'cli' ? [...belowDaemon, 'daemon', 'demo'] : (belowPackages[name] ?? []);
}

function declared(manifestText: string): { name: string; development: boolean }[] {
  const manifest = JSON.parse(manifestText) as Record<string, Record<string, string> | undefined>;
  return ['dependencies', 'peerDependencies', 'optionalDependencies', 'devDependencies'].flatMap((field) =>
    Object.keys(manifest[field] ?? {})
      .filter((name) => name.startsWith(scope))
      .map((name) => ({ name: name.slice(scope.length), development: field === 'devDependencies' })),
  );
}

/** Product code must not import `devDependencies`, because the image and the npm package are bundled without them. */
export const productDeclaresItsImports: Rule = (files) => {
  const manifests = new Map(
    files.filter(({ path }) => path.endsWith('/package.json')).map((one) => [one.path, one.text]),
  );
  return files.flatMap(({ path, text }) => {
    if (
      !/^(?:packages|services)\//.test(path) ||
      !isTypeScript(path) ||
      isTestFile(path) ||
      path.includes('/fixtures/')
    ) {
      return [];
    }
    const manifest = manifests.get(`${packageDirectory(path)}/package.json`) ?? '{}';
    const { dependencies = {} } = JSON.parse(manifest) as { dependencies?: object };
    return importsOf(text)
      .flatMap((name) => /^(?!node:)(?:@[^/]+\/)?[^./][^/]*/.exec(name)?.[0] ?? [])
      .filter((name) => !(name in dependencies))
      .map((name) => `${path} imports ${name}, which is not among the dependencies of its package`);
  });
};

export const relativeImportsStayInside: Rule = (files) =>
  files.flatMap(({ path, text }) => {
    const directory = packageDirectory(path);
    if (directory === undefined || !isTypeScript(path)) return [];
    return importsOf(text)
      .filter((name) => name.startsWith('.'))
      .filter((name) => !posix.join(posix.dirname(path), name).startsWith(`${directory}/`))
      .map((name) => `${path} imports ${name}, which leaves ${directory}; import the package by its name`);
  });

/** A test that no project of vitest.config.ts includes would never run, without any warning. */
export const testsAreFound: Rule = (files) =>
  files
    .filter(({ path }) => /\.(?:test|spec|quick|path|slow|integration|e2e|chaos)\.[cm]?[jt]sx?$/.test(path))
    .filter(({ path }) => !/^(?:(?:(?:packages|services|test)\/[^/]+|test|bench)\/src|tools)\/.+\.test\.ts$/.test(path))
    .map(
      ({ path }) =>
        `${path} is never run: tests are src/**/name[.quick|.path|.slow|.integration|.e2e|.chaos].test.ts of a package`,
    );

const TERMINAL_OR_HTTP =
  /\bprocess\.(?:stdout|stderr|stdin|exit)|\bconsole\.\w+\(|from '(?:node:(?:readline|tty)[^']*|fastify|@fastify\/[^']+)'/;

/** Actions must not use a terminal or an HTTP server, because the CLI, NATS and HTTP interfaces all call the same actions. */
export const actionsUseNoTerminalOrHttp: Rule = (files) =>
  files
    .filter(
      ({ path, text }) =>
        /^packages\/(?:actions|health)\//.test(path) && !isTestFile(path) && TERMINAL_OR_HTTP.test(text),
    )
    .map(({ path }) => `${path} uses the terminal or HTTP; return a result or report progress instead`);
