// Text from the ensemble stays text, and only a signed-in page of the console itself is served.
import { expect } from '@playwright/test';
import { createServer } from 'node:http';
import { card, open, press, test, visit } from './fixtures.js';

const MARKUP = '<img src=x onerror=alert(1)>';

test('markup in a name, a value and a user name stays text', async ({ page, writable }) => {
  const expectNoElements = () => expect(page.locator('main').locator('img, script')).toHaveCount(0);
  await open(page, writable, `/tree/markup/${encodeURIComponent(MARKUP)}`);
  await expect(page.getByRole('treeitem', { selected: true })).toContainText(MARKUP);
  await expect(card(page, 'Data').locator('pre')).toHaveText(`${MARKUP}<script>alert(2)</script>`);
  await expectNoElements();

  await page.keyboard.press('3');
  await expect(page.getByRole('row', { name: /create/ }).last()).toContainText(`digest:${MARKUP}`);
  await page.getByRole('button', { name: 'Details' }).last().click();
  await expect(page.locator('.added')).toContainText('<script>alert(2)</script>');
  await expectNoElements();

  for (const path of [
    '/clients?filter=onerror',
    '/clients?filter=onerror&tab=locks',
    '/tree/markup?tab=search&text=onerror',
    '/tree/markup?tab=space',
  ]) {
    await visit(page, writable.origin + path);
    await expect(page.locator('.card').getByText(MARKUP).first(), path).toBeVisible();
    await expectNoElements();
  }
});

test('a name cannot reorder its text, and data stays exact', async ({ page, writable }) => {
  await open(page, writable, `/tree/reordered/${encodeURIComponent('a\u202etxt.exe')}`);
  await expect(page.getByRole('treeitem', { selected: true })).toContainText('a\\u202etxt.exe');
  await expect(card(page, 'Data').locator('pre')).toHaveJSProperty('textContent', 'one\u202etwo\nthree');
  await expect(page).toHaveTitle(/a\\u202etxt/);
  await press(page, 'Delete');
  await expect(page.getByRole('dialog')).toContainText('/reordered/a\\u202etxt.exe');
  await expect(page.getByRole('dialog')).not.toContainText('\u202e');
  await press(page, 'Cancel');

  await page.keyboard.press('3');
  const field = page.getByLabel('Znode or subtree');
  await expect(field).toHaveValue('/reordered/a\\u202etxt.exe');
  await field.press('End');
  await field.pressSequentially('/x\n');
  await expect(page).toHaveURL(/a%E2%80%AEtxt.exe\/x$/);
});

test('an address works once, and a browser without it gets no data', async ({ page, browser, writable }) => {
  const address = await writable.nextAddress();
  await visit(page, address);
  await expect(card(page, 'Members')).toBeVisible();
  expect(page.url()).not.toContain('token');

  for (const url of [address, `${writable.origin}/tree/app`]) {
    const other = await browser.newPage();
    const refused = other.waitForResponse(/api\/overview/);
    await visit(other, url);
    expect((await refused).status()).toBe(401);
    await expect(other.getByText('This browser is not signed in')).toBeVisible();
    await other.close();
  }
});

test('a page of another origin is refused, even with the key', async ({ page, context, request, writable }) => {
  await open(page, writable);
  const headers = { Authorization: `Bearer ${await page.evaluate(() => localStorage.getItem('quorate.key'))}` };
  const server = createServer((_, response) => response.end('Another site'));
  await new Promise((listening) => server.listen(0, '127.0.0.1', () => listening(null)));
  try {
    const origin = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
    const url = `${writable.origin}/api/about`;
    const other = await context.newPage();
    await visit(other, origin);
    const outcome = await other.evaluate(
      (call) =>
        fetch(call.url, { method: 'POST', headers: call.headers, body: '{}' }).then(
          () => 'served',
          () => 'refused',
        ),
      { url, headers },
    );
    expect(outcome).toBe('refused');
    expect((await request.post(url, { headers: { ...headers, Origin: origin }, data: {} })).status()).toBe(403);
    expect((await request.post(url, { headers: { ...headers, Origin: writable.origin }, data: {} })).status()).toBe(
      200,
    );
  } finally {
    server.close();
  }
});
