// What users do with the console. ExampleApplication has the data and the clients.
import { expect } from '@playwright/test';
import { call, card, createZnode, open, press, setting, startConsole, test, visit } from './fixtures.js';

/** All members of the test are in one zone. @param {import('@playwright/test').Page} page */
const expectOnlyTheZoneWarning = (page) => expect(page.locator('.problems .notice')).toHaveText([/MajorityInOneZone/]);

test('find a znode by its gzipped data, and walk the tree by keyboard', async ({ page, writable }) => {
  await open(page, writable, '/tree?tab=search');
  await page.getByLabel('Text to find').fill('NEEDLE');
  await press(page, 'Find');
  await page.getByRole('link', { name: '/app/routes' }).click();
  await expect(card(page, 'Data')).toContainText('"/pay": "needle-gateway"');
  await expect(page).toHaveURL(/\/tree\/app\/routes$/);

  await page.keyboard.press('/');
  await page.keyboard.type('/queue/emails/job-0000001203\n');
  await expect(page.getByText('1,201–1,300 of 2,500')).toBeVisible();
  await page.getByRole('tree').focus();
  await page.keyboard.press('ArrowDown');
  await expect(page).toHaveURL(/job-0000001204$/);
  await page.keyboard.press('PageDown');
  await expect(page).toHaveURL(/job-0000001300$/);
  await page.keyboard.press('3');
  await expect(page.getByRole('heading', { name: '1 change' })).toBeVisible();
});

test('edit a znode, see a conflict, and go back to an earlier value @smoke', async ({ page, context, writable }) => {
  await open(page, writable, '/tree/app/motd');
  await press(page, 'Edit');
  await page.getByRole('textbox', { name: 'Data' }).fill('Mine');

  const other = await context.newPage();
  await visit(other, page.url());
  await press(other, 'Edit');
  await other.getByRole('textbox', { name: 'Data' }).fill('Theirs');
  await press(other, 'Save');
  await expect(card(other, 'Data').locator('pre')).toHaveText('Theirs');

  await press(page, 'Save');
  await expect(page.getByRole('alert')).toContainText('another client has changed this znode');
  await expect(page.locator('dialog .added')).toHaveText('Theirs');
  await press(page, 'Overwrite version 1');
  await expect(card(other, 'Data').locator('pre'), 'a live update').toHaveText('Mine');

  await page.getByRole('main').getByRole('link', { name: 'History' }).click();
  await page
    .getByRole('row', { name: /set data.*operator/ })
    .last()
    .getByRole('button')
    .click();
  await expect(page.locator('.removed')).toHaveText('Welcome to the shop');
  await press(page, 'Preview the undo');
  await page.getByLabel('Include it, and lose that change').check();
  await press(page, 'Restore 1 znode');
  await expect(card(other, 'Data').locator('pre')).toHaveText('Welcome to the shop');
});

test('see who deleted a subtree, and undo it', async ({ page, writable }) => {
  await open(page, writable, '/tree/app/config');
  await page.getByRole('link', { name: 'See whether it was deleted' }).click();
  const deletes = page.getByRole('row', { name: /delete/ });
  await expect(deletes).toHaveCount(1);
  await expect(deletes).toContainText(/\/app\/config.*and 3 znodes below it.*digest:cleanup-job.*127\.0\.0\.1/);
  await expect(page.getByText('The retained log goes back to the start')).toBeVisible();
  await deletes.getByRole('button').click();
  await press(page, 'Preview the undo');
  await expect(page.getByRole('dialog')).toContainText('/app/config/payments');
  await press(page, 'Restore 4 znodes');
  await expect(page.getByText('Restored 4 znodes')).toBeVisible();
  await visit(page, `${writable.origin}/tree/app/config/payments`);
  await expect(card(page, 'Data')).toContainText('pg-payments.internal');
});

test('create a znode, set its ACL, and delete a subtree after a preview', async ({ page, writable }) => {
  await open(page, writable, '/tree/warehouse/carts');
  await press(page, 'New child');
  await page.getByRole('textbox', { name: 'Name' }).fill('a b%#?é');
  await press(page, 'Create');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('/warehouse/carts/a b%#?é');
  await page.reload();
  await press(page, 'Set ACL');
  await page.getByLabel('write').uncheck();
  await page.getByRole('dialog').getByRole('button', { name: 'Set ACL' }).click();
  await expect(card(page, 'ACL').getByRole('listitem')).toHaveText('world:anyonecreatedeletereadadmin');

  await page.getByRole('link', { name: 'carts' }).click();
  await press(page, 'Delete');
  await expect(page.getByRole('dialog')).toContainText(/This deletes [\d,]+ znodes/);
  await press(page, /^Delete [\d,]+ znodes$/);
  await expect(page.getByRole('treeitem', { name: 'orders' })).toBeVisible();
  await expect(page.getByRole('treeitem', { name: 'carts' })).toBeHidden();
});

test('Escape stops a delete, and the dialog says how many znodes are gone', async ({ page, writable }) => {
  // The delete is held back until the console has the request to stop it.
  await page.route('**/api/delete', async (route) => {
    const stop = page.waitForResponse('**/api/stop');
    await page.keyboard.press('Escape');
    await (await stop).finished();
    await route.continue();
  });
  await open(page, writable, '/tree/queue/emails');
  await press(page, 'Delete');
  await press(page, /^Delete [\d,]+ znodes$/);
  await expect(page.getByRole('dialog')).toContainText(/Stopped after deleting \d+ of 2,?501 znodes/);
});

test('find the busiest client, the slow client and the holder of a lock', async ({ page, writable }) => {
  await open(page, writable, '/clients');
  await expect(card(page, 'Busiest clients').getByRole('row').nth(1)).toContainText('digest:indexer');
  await expect(card(page, 'Busiest paths')).toContainText('/services/search/instances');
  await press(page, /^Locks/);
  const lock = page.getByRole('row', { name: /\/locks\/payments/ }).getByRole('cell');
  await expect(lock.nth(1)).toContainText('payments-1');
  await expect(lock.nth(2)).toContainText(/payments-2.*payments-3/);
  await press(page, /^Slow requests/);
  await page.getByRole('searchbox').fill('report-export ');
  await expect(
    page.getByRole('row', { name: /report-export.*getData.*\/reports\/daily.*queue/ }).first(),
  ).toBeVisible();
});

test('on a phone, a link shows its table, and each page starts at its top and scrolls by key', async ({
  page,
  writable,
}) => {
  await page.setViewportSize({ width: 390, height: 700 });
  await open(page, writable, '/clients');
  const link = card(page, 'Busiest clients').getByRole('link').first();
  await expect(link).toBeVisible();
  const scrolled = () => page.locator('main').evaluate((main) => main.scrollTop);
  await page.keyboard.press('Tab');
  await expect(link).toBeFocused();
  await expect(page.getByText('Paused')).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('searchbox')).toBeInViewport();

  await page.getByRole('navigation').getByRole('link', { name: 'Overview' }).click();
  await expect(card(page, 'Tenants')).toBeVisible();
  expect(await scrolled()).toBe(0);
  await page.keyboard.press('PageDown');
  await expect.poll(scrolled).toBeGreaterThan(0);
  await card(page, 'Tenants').getByRole('link', { name: 'kafka' }).click();
  await expect(page.getByRole('searchbox')).toHaveValue('tenant:kafka');
  await expect(page.getByRole('button', { name: /^Sessions/ })).toHaveText('Sessions1');
});

test('with a member left out, the clients of that member are unknown', async ({ page }) => {
  const one = await startConsole(['--endpoints', setting('QUORATE_ENDPOINTS').split(',')[0] ?? '']);
  try {
    await open(page, one, '/clients');
    await expect(page.getByText('client unknown').first()).toBeVisible();
    await expect(card(page, 'Busiest clients')).toContainText('a member is left out', { ignoreCase: true });
    await expect(page.getByText('no connection')).toHaveCount(0);
  } finally {
    one.stop();
  }
});

test('a long name hides nothing beside it', async ({ page, writable }) => {
  await open(page, writable, '/clients?tab=locks&filter=nightly');
  const names = page.locator('.contenders').getByText(/^nightly|^127/);
  await expect(names).toHaveCount(4);
  await names.last().scrollIntoViewIfNeeded();
  for (const name of await names.all()) await expect(name).toBeInViewport({ ratio: 1 });

  const path = `/${'long-'.repeat(30)}`;
  await createZnode(page, path);
  await createZnode(page, `${path}/child`);
  await call(page, 'delete', { path, newestCzxid: '0xffffffffff', job: '' });
  await visit(page, `${writable.origin}/history${path}`);
  await expect(page.getByText('and 1 znode below it')).toBeInViewport({ ratio: 1 });
  await page.screenshot({ path: test.info().outputPath('history.png') });
});

test('a console that hangs does not look healthy, and its charts keep the gap', async ({ page }) => {
  const own = await startConsole([]);
  try {
    await open(page, own);
    await expect(page.getByText('3 of 3 members serving')).toBeVisible();
    own.signal('SIGSTOP');
    const stoppedMs = Date.now();
    await expect(page.getByText('The console does not answer, so')).toBeVisible();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Not current');
    await expect(page.getByText('members serving')).toBeHidden();
    await expect.poll(() => Date.now() - stoppedMs, 'a gap that no slow poll explains').toBeGreaterThan(16_000);
    own.signal('SIGCONT');
    await expect(page.getByText('3 of 3 members serving')).toBeVisible();
    const { samples } = await call(page, 'overview', { timeMs: stoppedMs });
    expect(samples[0]?.sessions).toBeNull();
  } finally {
    own.signal('SIGCONT');
    own.stop();
  }
});

test('watch a leader change', async ({ page, request, writable }) => {
  await open(page, writable);
  const leader = card(page, 'Members').getByRole('row', { name: /leader/ });
  await expect(leader).toContainText('eu-west-1a');
  const [, id, endpoint] = /(\d)\s*(127\S+?:\d+)/.exec(await leader.getByRole('cell').first().innerText()) ?? [];
  const response = await request.post(`http://${endpoint}/v1/handover`, {
    headers: { Authorization: `Bearer ${setting('QUORATE_TOKEN')}` },
  });
  expect(response.status()).toBe(202);
  await expect(card(page, 'Timeline')).toContainText(new RegExp(`became the leader in epoch \\d+, after member ${id}`));
  await expectOnlyTheZoneWarning(page);
});

for (const width of [1280, 420]) {
  test(`every page fits ${width} pixels in both themes`, async ({ page, writable }, { outputDir }) => {
    await page.setViewportSize({ width, height: 1400 });
    await open(page, writable);
    const pages = {
      overview: '/',
      tree: '/tree/services/payments/config',
      space: '/tree?tab=space',
      history: '/history/app',
      clients: '/clients',
      slow: '/clients?tab=slow',
      locks: '/clients?tab=locks',
    };
    for (const [name, path] of Object.entries(pages)) {
      await visit(page, writable.origin + path);
      await expect(page.locator('main').locator('tbody tr, pre').first()).toBeVisible();
      if (name === 'history') await page.getByRole('button', { name: 'Details' }).first().click();
      await expect(page.locator('.skeleton')).toHaveCount(0);
      await expect(page.getByRole('heading', { level: 1 })).toHaveCount(1);
      for (let i = 0; i < 2; i++) {
        await page.keyboard.press('t');
        const theme = await page.locator('html').getAttribute('data-theme');
        await page.screenshot({ path: `${outputDir}/${name}-${theme}.png` });
      }
      const cutOff = await page
        .locator('.top a, .card, .card header *, td, button, input')
        .evaluateAll((all) =>
          all.filter((each) => each.getBoundingClientRect().right > innerWidth).map((each) => each.textContent),
        );
      expect(cutOff, name).toEqual([]);
    }
  });
}

test('Escape asks before it discards typed text', async ({ page, writable }) => {
  await open(page, writable, '/tree/services/search/config');
  await press(page, 'Edit');
  await page.getByRole('textbox', { name: 'Data' }).fill('Typed');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('textbox', { name: 'Data' })).toHaveValue('Typed');
  await press(page, 'Discard');
  await expect(page.getByRole('dialog')).toBeHidden();
});

test("a tenant's subtree gets no verdict", async ({ page, writable }) => {
  await open(page, writable, '/history/tenants/kafka?kind=deletes');
  await press(page, 'Details');
  await press(page, 'Preview the undo');
  await expect(page.getByRole('dialog')).toContainText(/2 znodes could not be compared.*belongs to tenant kafka/);
  await expect(page.getByText('Nothing to bring back')).toBeHidden();

  for (const path of ['/tree/tenants/kafka', '/tree/tenants?tab=space', '/tree/tenants?tab=search&text=none']) {
    await visit(page, writable.origin + path);
    await expect(page.locator('.znode'), path).toContainText(/belongs to tenant kafka.*--digest-user super/);
    await expect(page.locator('.znode'), path).not.toContainText(/ACL|Nothing/);
  }

  await visit(page, `${writable.origin}/tree/tenants/kafka/unlisted`);
  await expect(page.getByText('Access is denied')).toBeVisible();
  await expect(page.getByRole('tree')).not.toHaveAttribute('aria-activedescendant');
});

test('a tenant at its limit shows on the Overview', async ({ page, request, writable }) => {
  /** @param {number} znodes */
  async function limit(znodes) {
    const url = `http://${setting('QUORATE_ENDPOINTS').split(',')[0]}/v1/tenants`;
    const headers = { Authorization: `Bearer ${setting('QUORATE_TOKEN')}` };
    const [{ spec }] = (await (await request.post(url, { headers })).json()).tenants;
    const data = { tenant: { ...spec, limits: { ...spec.limits, znodes } } };
    expect((await request.post(`${url}/set`, { headers, data })).status()).toBe(200);
  }
  await open(page, writable);
  await expect(page.getByText('Failures that it still survives: 1 member')).toBeVisible();
  await limit(1);
  try {
    await expect(page.locator('.problems')).toContainText(/Tenant kafka.*Next step/);
    await expect(card(page, 'Tenants').getByRole('row', { name: /kafka/ })).toContainText('1 of 1');
  } finally {
    await limit(100);
  }
  await expectOnlyTheZoneWarning(page);
});

test('the tree works with Apache ZooKeeper, and the other pages say what they need', async ({ page }) => {
  const server = setting('TEST_ZOOKEEPER');
  const zooKeeper = await startConsole(['--server', server, '--endpoints', server]);
  try {
    await open(page, zooKeeper, '/tree/app/motd');
    await expect(card(page, 'Data')).toContainText('Welcome to the shop');
    await expect(page.getByRole('button', { name: 'Edit' }), 'read-only').toBeDisabled();
    for (const name of ['Overview', 'History', 'Clients']) {
      await page.getByRole('navigation').getByRole('link', { name }).click();
      await expect(page.getByText(`The ${name} page needs that port`)).toBeVisible();
    }
  } finally {
    zooKeeper.stop();
  }
  await expect(page.getByRole('alert')).toContainText('The console does not answer');
});

test('a znode is not called live while its read hangs', async ({ page, writable }) => {
  await open(page, writable, '/tree/accidents');
  await expect(page.getByText('Live', { exact: true })).toBeVisible();
  await page.route('**/api/znode', () => {});
  await expect(page.getByText('No answer', { exact: true })).toBeVisible({ timeout: 10_000 });
  await expect(page.getByText('Live', { exact: true })).toBeHidden();
});
