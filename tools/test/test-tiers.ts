/** One kind of test file. Its suffix says what it needs, and in which tier it runs. */
export interface TestKind {
  /** The name of its project in vitest. */
  readonly name: string;
  readonly suffix: string;
  readonly tier: 'quick' | 'slow';
  /** Set if these tests need only the programs of the quick tier. They then run with the settings and server versions of that tier. */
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
 * Returns true for a `.quick` or `.path` test, both of which use the servers of the quick tier. `.quick` tests have no vitest project of
 * their own, because each project starts new workers that load all modules again.
 */
export function isQuickWithServers(path: string): boolean {
  return path.endsWith('.quick.test.ts') || path.endsWith('.path.test.ts');
}

/** Returns the kind of a test file. The longest matching suffix decides, because every suffix ends in `.test.ts`. */
export function kindOfTest(path: string): TestKind {
  const matching = TEST_KINDS.filter(({ suffix }) => path.endsWith(suffix));
  return matching.toSorted((left, right) => right.suffix.length - left.suffix.length)[0]!;
}

/**
 * Converts the arguments of `bin/test` into vitest arguments. The default is the quick tier. If a filter or a project is given without a
 * tier, matching tests of both tiers run.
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
  // The pods of a real node get most of the CPU time, so that other tests beside them time out. Only a filter selects these tests.
  const realNode = hasSlow && hasFilter ? ['--project=real-node'] : [];
  return [...kinds.map(({ name }) => `--project=${name}`), ...nightly, ...realNode, ...passed];
}

// Prints the vitest arguments, quoted for the shell: eval "set -- $(node test-tiers.ts "$@")"
if (import.meta.main) {
  const quoted = vitestArguments(process.argv.slice(2)).map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`);
  console.log(quoted.join(' '));
}
