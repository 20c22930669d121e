import type { Page } from 'playwright-core';
import { checkPage } from './check-pages.ts';

/** Checks a page on a narrow and on a wide screen, and leaves it wide. */
export async function checkWidths(page: Page, name: string): Promise<void> {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await checkPage(page, `${name}-${width}`, { inOneTheme: true });
  }
}
