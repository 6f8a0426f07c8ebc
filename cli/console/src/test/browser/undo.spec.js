// An undo takes back the selection that it shows, and accounts for each znode. ExampleApplication stages the accidents.
import { expect } from '@playwright/test';
import { call, createZnode, open, press, test, visit } from './fixtures.js';
/** @import { Page } from '@playwright/test' */

/** @param {Page} page @param {RegExp} row */
async function preview(page, row) {
  await page.getByRole('row', { name: row }).first().getByRole('button', { name: 'Details' }).click();
  await press(page, 'Preview the undo');
}

test('a znode inside a recursive delete leads to all of it', async ({ page, writable }) => {
  await open(page, writable, '/history/accidents/tree/db/k1?kind=deletes');
  await preview(page, /\/accidents\/tree.*and 6 znodes below it/);
  await expect(page.getByRole('button', { name: 'Restore 7 znodes' })).toBeEnabled();
  await expect(page.locator('.boundaries')).toContainText('Start of the selection: 7 changes');
  await press(page, 'Restore 7 znodes');
  await expect(page.getByText('Restored 7 znodes')).toBeVisible();
});

test('the jobs that were done come back only on request', async ({ page, writable }) => {
  await open(page, writable, '/history/accidents/queue?kind=deletes');
  await preview(page, /and 2 znodes below it/);
  await expect(page.getByRole('dialog')).toContainText(
    'This session made 3 more deletes or overwrites in /accidents/queue',
  );
  await expect(page.getByRole('button', { name: 'Restore 3 znodes' })).toBeEnabled();
  await expect(page.getByRole('dialog')).toContainText('creates and deletes a child 3 times below /accidents/queue');
  await page.screenshot({ path: test.info().outputPath('earlier.png') });
  await press(page, 'Select them too');
  await expect(page.getByRole('button', { name: 'Restore 6 znodes' })).toBeEnabled();
  await page
    .locator('.boundaries li', { hasText: /delete.*job-0000000001/ })
    .getByText('Start here')
    .click();
  await press(page, 'Restore 5 znodes');
  await expect(page.getByText('Restored 5 znodes')).toBeVisible();
  const { children } = await call(page, 'children', { path: '/accidents/queue', filter: '', offset: 0, reveal: '' });
  expect(children.map(({ name }) => name.at(-1))).toEqual(['1', '2', '3', '4']);
});

test('one write of a deploy leads to all of it, and to the znode that it created', async ({ page, writable }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  await open(page, writable, '/history/accidents/deploy/k150');
  await preview(page, /set data/);
  await expect(page.getByRole('dialog')).toContainText('This session made 295 more deletes or overwrites outside');
  await press(page, 'Select them too');
  await expect(page.getByRole('button', { name: 'Restore 296 znodes' })).toBeEnabled();
  expect(await page.locator('dialog .body').evaluate((body) => body.scrollWidth - body.clientWidth)).toBe(0);

  await page.getByLabel('From', { exact: true }).fill('noon');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('alert')).toContainText('Write the time as');
  await expect(page.getByRole('button', { name: 'Restore 296 znodes' })).toBeDisabled();
  await page.getByLabel('Made by').selectOption('');
  await page.getByLabel('Made by').selectOption({ index: 0 });
  await press(page, 'Restore 296 znodes');
  await expect(page.getByRole('dialog')).toContainText(/is incomplete.*1 znode: created.*\/accidents\/deploy\/new/);
});

test('no repetition overwrites what a client wrote after the preview @smoke', async ({ page, writable }) => {
  const path = '/accidents/contested/k290'; // beyond the 200 that the preview lists
  const read = () => call(page, 'znode', { path, knownMzxid: '' });
  await open(page, writable, '/history/accidents/contested/k000');
  await preview(page, /set data/);
  await page.getByLabel('Changes in', { exact: true }).selectOption('/accidents/contested');
  await page.locator('.beyond', { hasText: 'In the minute after' }).getByRole('button').first().click();
  await expect(page.getByRole('button', { name: 'Restore 295 znodes' })).toBeEnabled();
  await page.getByLabel('Made by').selectOption('');
  await page.getByLabel('Until').fill('2099-01-01 00:00');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Until')).toHaveValue('2099-01-01 00:00:59.999');
  await expect(page.getByRole('button', { name: 'Restore 295 znodes' })).toBeEnabled();
  const { czxid, version } = (await read()).stat;
  await call(page, 'set-data', { path, czxid, version, content: btoa('newer'), gzip: false });

  await press(page, 'Restore 295 znodes');
  await expect(page.getByRole('dialog')).toContainText(/is incomplete.*294restored.*changed after the preview.*k290/);
  await press(page, 'Preview again');
  await expect(page.getByRole('dialog').getByRole('row').nth(1)).toContainText(/k290.*left alone/);
  await expect(page.getByRole('button', { name: 'Restore', exact: true })).toBeDisabled();
  expect((await read()).value?.content).toBe(btoa('newer'));

  await page.getByLabel('Include', { exact: true }).check();
  await press(page, 'Restore 1 znode');
  await expect(page.getByText('Restored 1 znode; 294 already right')).toBeVisible();
  expect((await read()).value?.content).toBe(btoa('xxxx'));
});

test('the steps of a counter are announced, and bury no rows', async ({ page, writable }) => {
  await open(page, writable, '/history/accidents/numbered');
  await expect(page.getByText('12,003 changes')).toBeVisible();
  await preview(page, /and 1 znode below it/);
  await expect(page.getByRole('dialog')).toContainText('a child 6,000 times below /accidents/numbered/ids');
  await press(page, 'Restore 2 znodes');
  await expect(page.getByText('12,005 changes')).toBeVisible();
});

test('the undo of an ACL shows both ACLs, and leaves a newer one alone', async ({ page, writable }) => {
  await open(page, writable, '/tree');
  await createZnode(page, '/undone-acl');
  const { czxid } = (await call(page, 'znode', { path: '/undone-acl', knownMzxid: '' })).stat;
  /** @param {number} aversion @param {string} permissions */
  const setAcl = (aversion, permissions) =>
    call(page, 'set-acl', {
      path: '/undone-acl',
      czxid,
      aversion,
      acl: [{ scheme: 'world', id: 'anyone', permissions }],
    });
  await setAcl(0, 'ra');
  await visit(page, `${writable.origin}/history/undone-acl`);
  await preview(page, /set ACL/);
  await expect(page.locator('dialog .removed')).toHaveText('world:anyone:ra');
  await expect(page.locator('dialog .added')).toHaveText('world:anyone:cdrwa');

  await setAcl(1, 'rwa');
  await press(page, 'Restore 1 znode');
  await expect(page.getByRole('dialog')).toContainText(/changed after the preview.*\/undone-acl/);
  await press(page, 'Preview again');
  await expect(page.locator('dialog .removed')).toHaveText('world:anyone:rwa');
  await page.screenshot({ path: test.info().outputPath('acl-conflict.png') });
});
