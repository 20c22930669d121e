import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { build, type Rolldown } from 'vite';

const PAGES = join(import.meta.dirname, 'pages');

/** Builds the console. Returns the HTML, styles, scripts and icon by path. The pages load nothing from other servers. */
export async function buildPages(): Promise<Map<string, string>> {
  const built = await build({
    configFile: false,
    root: PAGES,
    // Relative URLs let a proxy serve the pages under any path.
    base: './',
    logLevel: 'error',
    // The content security policy allows no inline styles, scripts or images.
    build: { write: false, assetsInlineLimit: 0, modulePreload: { polyfill: false } },
  });
  const [{ output }] = [built].flat() as Rolldown.RolldownOutput[] as [Rolldown.RolldownOutput];
  return new Map(
    output.map((file) => [file.fileName, file.type === 'chunk' ? file.code : Buffer.from(file.source).toString()]),
  );
}

/** Writes the built pages for `node build-pages.ts [folder]`. The default folder is the one from which a checkout serves them. */
async function writePages(directory: string): Promise<void> {
  await rm(directory, { recursive: true, force: true });
  for (const [path, content] of await buildPages()) {
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), content);
  }
}

if (import.meta.main) await writePages(process.argv[2] ?? join(import.meta.dirname, '..', 'dist'));
