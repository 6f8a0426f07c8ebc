// No edit is lost or applied without the user's knowledge.
import { expect } from '@playwright/test';
import { gzipSync } from 'node:zlib';
import { call, card, createZnode, open, press, test, visit } from './fixtures.js';
/** @import { Page } from '@playwright/test' */
/** @import { Console } from './fixtures.js' */

/** @param {Page} page */
const data = (page) => page.getByRole('textbox', { name: 'Data' });

/** @param {Page} page @param {string} path */
const read = (page, path) => call(page, 'znode', { path, knownMzxid: '' });

/** @param {Page} page @param {string} path @param {string} text */
async function write(page, path, text) {
  const { czxid, version } = (await read(page, path)).stat;
  await call(page, 'set-data', { path, czxid, version, content: btoa(text), gzip: false });
}

/**
 * Creates a znode, and goes to it within the page, so that Back stays in the console.
 * @param {Page} page @param {Console} target @param {string} path @param {string | Buffer} [content]
 */
async function openNew(page, target, path, content = 'First') {
  await open(page, target, '/tree');
  await createZnode(page, path, content);
  await page.getByLabel('Go to a path').fill(path);
  await page.keyboard.press('Enter');
  await expect(card(page, 'Stat')).toBeVisible();
}

/** Each opens a dialog, changes something, and returns the label of its action. @type {Record<string, (page: Page) => Promise<string>>} */
const EDITS = {
  async 'set-data'(page) {
    await press(page, 'Edit');
    await data(page).fill('Typed');
    return 'Save';
  },
  async create(page) {
    await press(page, 'New child');
    await page.getByRole('textbox', { name: 'Name' }).fill('child');
    return 'Create';
  },
  async 'set-acl'(page) {
    await press(page, 'Set ACL');
    await page.getByLabel('write').uncheck();
    return 'Set ACL';
  },
};

for (const [name, edit] of Object.entries(EDITS)) {
  test(`${name}: a write without a response is reported as uncertain`, async ({ page, writable }) => {
    await openNew(page, writable, `/uncertain-${name}`);
    const dialog = page.getByRole('dialog');
    const action = dialog.getByRole('button', { name: await edit(page), exact: true });
    await page.route(`**/api/${name}`, (route) => route.abort(), { times: 1 });
    await action.click();
    await expect(dialog).toContainText('may be applied');

    // As without a quorum, no response comes.
    await page.route(`**/api/${name}`, () => {});
    await action.click();
    await expect(dialog.getByRole('textbox').first(), 'later input would be lost').not.toBeEditable();
    await press(page, 'Cancel');
    await expect(dialog).toBeHidden();
    await page.keyboard.press('1');
    await expect(page.getByRole('alert')).toContainText(new RegExp(`/uncertain-${name}.* may be applied`));
    await page.screenshot({ path: test.info().outputPath('warning.png') });
    await press(page, 'Dismiss');
    await expect(page.getByText('may be applied')).toBeHidden();
  });

  test(`${name}: Back and Escape ask before they discard input`, async ({ page, writable }) => {
    await openNew(page, writable, `/back-${name}`);
    const url = page.url();
    await edit(page);
    await page.evaluate(() => history.back());
    await expect(page.getByText('Discard your changes?')).toBeVisible();
    await expect(page).toHaveURL(url);
    await page.evaluate(() => /** @type {HTMLElement} */ (document.activeElement).blur());
    await page.keyboard.press('Escape');
    expect(await page.evaluate(() => dispatchEvent(new Event('beforeunload', { cancelable: true })))).toBe(false);
    await press(page, 'Discard');
    await page.goBack();
    await expect(page).toHaveURL(/\/tree$/);
  });
}

test('a delete whose dialog is left reports its outcome', async ({ page, writable }) => {
  await openNew(page, writable, '/left');
  await page.route('**/api/stop', (route) => route.fulfill({ body: '{"result":true}\n' }));
  await page.route('**/api/delete', async (route) => {
    await page.evaluate(() => history.back());
    await expect(page.getByRole('alert')).toContainText('The delete of /left may be applied');
    await route.continue();
  });
  await press(page, 'Delete');
  await press(page, 'Delete 1 znode');
  await expect(page.getByRole('alert')).toContainText('The delete of /left is applied');
});

test('typed text survives a console that no longer knows this browser', async ({ page, writable }) => {
  await openNew(page, writable, '/signed-out');
  await EDITS['set-data']?.(page);
  await page.route('**/api/*', (route) => route.fulfill({ status: 401 }));
  await expect(page.getByText('The console does not answer, so')).toBeVisible();
  await expect(data(page)).toHaveValue('Typed');
});

test("a second attempt does not take the first for another client's change", async ({ page, writable }) => {
  await openNew(page, writable, '/twice');
  await page.route('**/api/set-data', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await EDITS['set-data']?.(page);
  await press(page, 'Save');
  await press(page, 'Save');
  await expect(page.getByText('Saved version 1 of /twice')).toBeVisible();
});

test('a repeated key or click confirms nothing that the user has not seen', async ({ page, writable }) => {
  await page.clock.install();
  await openNew(page, writable, '/race');
  /** @type {string[]} */
  const writes = [];
  page.on('request', (request) => /set-data|api\/delete/.test(request.url()) && writes.push(request.url()));
  /** The refused action is pressed again at once, and its shortcut also later. @param {string} revised */
  async function confirmRepeatedly(revised) {
    const action = page.getByRole('button', { name: revised });
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 60_000);
    writes.length = 0;
    await page.keyboard.press('Control+Enter');
    await expect(action).toBeDisabled();
    await page.keyboard.press('Control+Enter');
    await page.clock.resume();
    await expect(action).toBeEnabled();
    await page.keyboard.press('Control+Enter');
    await read(page, '/race');
    expect(writes).toHaveLength(1);
  }

  await EDITS['set-data']?.(page);
  await write(page, '/race', 'Theirs');
  await confirmRepeatedly('Overwrite version 1');
  await expect(page.locator('dialog .added')).toHaveText('Theirs');
  await page.screenshot({ path: test.info().outputPath('conflict.png') });
  await press(page, 'Cancel');

  await press(page, 'Delete');
  await expect(page.getByRole('button', { name: 'Delete 1 znode' })).toBeEnabled();
  await createZnode(page, '/race/new');
  await confirmRepeatedly('Delete 2 znodes');
  expect((await read(page, '/race')).value?.content).toBe(btoa('Theirs'));
});

test("a conflict over an ACL shows the other client's change", async ({ page, writable }) => {
  await openNew(page, writable, '/acl-race');
  await EDITS['set-acl']?.(page);
  const { czxid } = (await read(page, '/acl-race')).stat;
  const acl = [{ scheme: 'world', id: 'anyone', permissions: 'rwa' }];
  await call(page, 'set-acl', { path: '/acl-race', czxid, aversion: 0, acl });
  await page.keyboard.press('Control+Enter');
  await expect(page.locator('dialog .added').first()).toHaveText('world:anyone:rwa');
  await press(page, 'Overwrite the new ACL');
  await expect(page.getByRole('dialog')).toBeHidden();
  expect((await read(page, '/acl-race')).acl[0]?.permissions).toBe('cdra');
});

test('gzip data with trailing bytes cannot be edited', async ({ page, writable }) => {
  await openNew(page, writable, '/trailing', Buffer.concat([gzipSync('Text'), Buffer.from('TAIL')]));
  await expect(card(page, 'Data')).toContainText(/Text.*followed by 4 bytes/);
  await expect(page.getByRole('button', { name: 'Edit' })).toBeDisabled();
  await page.screenshot({ path: test.info().outputPath('trailing.png') });
});

test('a password in place of a hash, and a missing parent, are named', async ({ page, writable }) => {
  await openNew(page, writable, '/refusals');
  await press(page, 'Set ACL');
  await page.getByLabel('Scheme').selectOption('digest');
  await page.getByLabel('Id', { exact: true }).fill('bob:secret');
  await page.keyboard.press('Control+Enter');
  await expect(page.getByRole('alert')).toContainText('needs USER:HASH, not a password');
  await expect(page.getByRole('dialog')).toContainText('Only the superuser and digest:bob can change');
  await page.screenshot({ path: test.info().outputPath('acl.png') });
  await press(page, 'Cancel');

  await press(page, 'New child');
  await page.getByRole('textbox', { name: 'Name' }).fill('a/b');
  await press(page, 'Create');
  await expect(page.getByRole('alert')).toContainText('The parent /refusals/a does not exist');
});

test('a change of line ends is visible, and a search marks what it has found', async ({ page, writable }) => {
  await openNew(page, writable, '/İstanbul-pin', 'one\ntwo');
  await write(page, '/İstanbul-pin', 'one\r\ntwo');
  await page.keyboard.press('3');
  await page.getByRole('button', { name: 'Details' }).first().click();
  await expect(page.locator('.added')).toHaveText('one\\r');
  await page.screenshot({ path: test.info().outputPath('line-ends.png') });
  await visit(page, `${writable.origin}/tree/İstanbul-pin?tab=search&text=PIN`);
  await expect(page.locator('mark')).toHaveText('pin');
});
