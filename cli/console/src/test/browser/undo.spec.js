// An undo restores what was lost, and says so if it may not. ExampleApplication stages the accidents.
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
  await page.getByLabel('Restore', { exact: true }).selectOption('/accidents/tree');
  await expect(page.getByText('as of zxid')).toBeVisible();
  await press(page, 'Restore 7 znodes');
  await expect(page.getByText('Restored 7 znodes')).toBeVisible();
});

test('the jobs that were done come back only on request', async ({ page, writable }) => {
  await open(page, writable, '/history/accidents/queue?kind=deletes');
  await preview(page, /and 2 znodes below it/);
  await expect(page.getByRole('dialog')).toContainText(
    'This session deleted 3 more znodes in /accidents/queue earlier',
  );
  await expect(page.getByRole('button', { name: 'Restore 3 znodes' })).toBeEnabled();
  await expect(page.getByRole('dialog')).toContainText('creates and deletes a child 3 times below /accidents/queue');
  await page.screenshot({ path: test.info().outputPath('earlier.png') });
  await page.getByLabel('Include the earlier deletes').check();
  await press(page, 'Restore 6 znodes');
  await expect(page.getByText('Restored 6 znodes')).toBeVisible();
});

test('a slow delete says how to leave out its start', async ({ page, writable }) => {
  await open(page, writable, '/history/paused?kind=deletes');
  await preview(page, /and 1 znode below it/);
  await expect(page.getByRole('dialog')).toContainText('To leave out the first deletes, run quorate backup --at');
  await expect(page.getByText('counter step', { exact: true })).toBeVisible();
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
  await expect(page.getByRole('alert')).toContainText('A client has changed /undone-acl since the preview');
  await expect(page.locator('dialog .removed')).toHaveText('world:anyone:rwa');
  await page.screenshot({ path: test.info().outputPath('acl-conflict.png') });
});
