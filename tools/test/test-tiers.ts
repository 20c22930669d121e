/** One kind of test file. Its suffix says what it needs, and in which tier it runs. */
export interface TestKind {
  /** The name of its project in vitest. */
  readonly name: string;
  readonly suffix: string;
  readonly tier: 'quick' | 'slow';
  /** It needs only what the quick tier has, and so runs with the settings and the versions of that tier. */
  readonly isLight?: true;
}

export const TEST_KINDS: readonly TestKind[] = [
  { name: 'quick', suffix: '.test.ts', tier: 'quick', isLight: true },
  { name: 'path', suffix: '.path.test.ts', tier: 'slow', isLight: true },
  { name: 'slow', suffix: '.slow.test.ts', tier: 'slow' },
  { name: 'integration', suffix: '.integration.test.ts', tier: 'slow' },
  { name: 'e2e', suffix: '.e2e.test.ts', tier: 'slow' },
  { name: 'chaos', suffix: '.chaos.test.ts', tier: 'slow' },
];

const OWN_FLAGS = new Set(['--quick', '--slow', '--all', '--nightly', '--oldest', '--newest', '--stress']);

/**
 * Quick tests with servers share the project of the unit tests, because each project starts workers that load all modules again. The
 * `.path` tests count, too, because they have the same servers.
 */
export function isQuickWithServers(path: string): boolean {
  return path.endsWith('.quick.test.ts') || path.endsWith('.path.test.ts');
}

/** The suffix of unit tests ends all other suffixes, too, so the longest one decides. */
export function kindOfTest(path: string): TestKind {
  const matching = TEST_KINDS.filter(({ suffix }) => path.endsWith(suffix));
  return matching.toSorted((left, right) => right.suffix.length - left.suffix.length)[0]!;
}

/**
 * Turns the arguments of `bin/test` into those of vitest. Without a tier it chooses the quick tier, unless a filter or a
 * project is named: whoever names a test wants it from either tier.
 */
export function vitestArguments(given: readonly string[]): string[] {
  const passed = given.filter((word) => !OWN_FLAGS.has(word));
  if (passed.some((word) => word.startsWith('--project'))) return passed;
  const hasFilter = passed.some((word) => !word.startsWith('-') || /^(?:-t|--testNamePattern)=/.test(word));
  const tier = given.includes('--slow') ? 'slow' : 'quick';
  const isAll = given.includes('--all') || (hasFilter && !given.includes(`--${tier}`));
  const isOfVersions = given.includes('--oldest') || given.includes('--newest');
  const kinds = TEST_KINDS.filter((kind) => isAll || kind.tier === tier || (isOfVersions && kind.isLight === true));
  const hasSlow = isAll || tier === 'slow';
  const nightly = hasSlow && (hasFilter || given.includes('--nightly')) ? ['--project=nightly'] : [];
  return [...kinds.map(({ name }) => `--project=${name}`), ...nightly, ...passed];
}

// Prints them quoted for the shell: eval "set -- $(node test-tiers.ts "$@")"
if (import.meta.main) {
  const quoted = vitestArguments(process.argv.slice(2)).map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`);
  console.log(quoted.join(' '));
}
