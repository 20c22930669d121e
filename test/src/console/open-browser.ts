import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { toolsDirectory } from '@etcd-ops/test-kit';
import { chromium, type Browser } from 'playwright-core';

const UNPACKED = join(toolsDirectory(), 'deb', 'chromium', 'usr', 'lib');
const UNPACKED_BROWSER = join(UNPACKED, 'chromium', 'chromium-headless-shell');
/** The headless shell is preferred because it starts faster, but the full browser also works. */
const NAMES = ['chromium-headless-shell', 'chromium'];

function findBrowser(): string | undefined {
  const directories = (process.env['PATH'] ?? '').split(delimiter).filter((directory) => directory !== '');
  const installed = NAMES.flatMap((name) => directories.map((directory) => join(directory, name)));
  return [UNPACKED_BROWSER, ...installed].find((path) => existsSync(path));
}

/** Why there is no browser here; undefined when there is one. */
export function missingBrowser(): string | undefined {
  return findBrowser() === undefined ? `no chromium below ${toolsDirectory()} or on PATH` : undefined;
}

/** Starts Chromium, with the libraries that were unpacked beside it. */
export async function openBrowser(): Promise<Browser> {
  const machine = process.arch === 'arm64' ? 'aarch64-linux-gnu' : 'x86_64-linux-gnu';
  const libraries = ['', 'pulseaudio'].map((folder) => join(UNPACKED, machine, folder));
  const executablePath = findBrowser()!;
  return await chromium.launch({
    executablePath,
    // Chromium's sandbox does not work in containers or as root. Disabling it is safe, because only our own pages are opened.
    args: ['--no-sandbox', '--disable-gpu'],
    env: { ...process.env, ...(executablePath === UNPACKED_BROWSER ? { LD_LIBRARY_PATH: libraries.join(':') } : {}) },
  });
}
