import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The folder of the built pages. It is next to the code, both in a release and in a checkout. */
const BUILT = join(import.meta.dirname, '..', 'dist');

/** Returns the folder of the built pages, or undefined if they were not built. `node packages/console/src/build-pages.ts` builds them. */
export function consolePages(): string | undefined {
  return existsSync(join(BUILT, 'index.html')) ? BUILT : undefined;
}
