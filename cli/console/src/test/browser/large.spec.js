// The console with a parent of 1,000,000 children.
import { expect } from '@playwright/test';
import { card, press, startConsole, test, visit } from './fixtures.js';

const ROUNDS = 3;

/** ConsoleBrowserTest reads the durations from the output. @param {string} what @param {() => Promise<unknown>} steps */
async function timed(what, steps) {
  const start = performance.now();
  await steps();
  console.log(`Timed ${what}: ${Math.round(performance.now() - start)} ms`);
}

for (let round = 1; round <= ROUNDS; round++) {
  test(`a huge parent appears, and a long search can be cancelled, round ${round}`, async ({ page }) => {
    /** Unlike an assertion, this notices an element in the frame in which it appears. @param {string} text */
    const shown = (text) => page.waitForFunction((wanted) => document.body.textContent?.includes(wanted), text);
    const started = await startConsole([]);
    try {
      await timed('first page', async () => {
        await visit(page, await started.nextAddress());
        await shown('leads epoch');
      });
      await expect(card(page, 'Members')).toBeVisible();
      await timed('reload', async () => {
        await visit(page, `${started.origin}/`);
        await shown('leads epoch');
      });
      await timed('children', async () => {
        await visit(page, `${started.origin}/tree/million`);
        await shown('1–100 of 1,000,000');
      });
      await page.getByLabel('Filter').fill('9e3779b97');
      await expect(page.getByRole('treeitem', { name: '09e3779b97' })).toBeVisible();

      await press(page, 'Search');
      await page.getByLabel('Text to find').fill('no such text');
      await press(page, 'Find');
      await expect(page.getByText('Reading znodes')).toBeVisible();
      await press(page, 'Cancel');
      await expect(page.getByRole('heading', { name: 'Cancelled' })).toBeVisible();
    } finally {
      started.stop();
    }
  });
}
