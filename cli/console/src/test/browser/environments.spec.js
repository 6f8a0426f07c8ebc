// The console on Kubernetes, with a TLS login, and against Apache ZooKeeper.
import { expect } from '@playwright/test';
import { card, open, press, setting, startConsole, test, visit } from './fixtures.js';
/** @import { Console } from './fixtures.js' */

/** @param {Promise<Console>} starting @param {(started: Console) => Promise<void>} steps */
async function using(starting, steps) {
  const started = await starting;
  try {
    await steps(started);
  } finally {
    started.stop();
  }
}

// StubKubernetes has the objects.
test('the Overview shows the conditions, the Pods and the fleet rollout', ({ page }) =>
  using(
    startConsole(['zk', '--kubeconfig', setting('TEST_KUBECONFIG')], {
      JAVA_TOOL_OPTIONS: '-Dquorate.cli.plugin=true',
    }),
    async (plugin) => {
      await page.setViewportSize({ width: 1280, height: 1100 });
      await open(page, plugin);
      /** @param {string} name */
      const rows = (name) => card(page, name).locator('tbody tr');
      await expect(page.locator('.ensemble')).toHaveText('shop/zk');
      await expect(rows('Conditions')).toHaveText([/^ReadyFalseNoQuorum/, /^ProgressingTrueRollingUpdate/]);
      await expect(page.locator('.problems')).toContainText('Operator: Waiting for <b>zk-2</b>');
      await expect(rows('Pods')).toHaveText([/^zk-1Pending/, /^zk-2ImagePullBackOffzk:23/]);
      await expect(card(page, 'Fleet rollout')).toContainText('operator/main → zk:2');
      await expect(rows('Fleet rollout')).toHaveText([
        /^canary1 updated, 1 soaking/,
        /^prod · has this ensemble1 pendingneeded/,
      ]);
      await page.screenshot({ path: test.info().outputPath('kubernetes.png') });
    },
  ));

test('a client certificate logs in on the client port and on the admin port', async ({ page }) => {
  const keys = setting('TEST_TLS_FOLDER');
  const tls = ['--cacert', `${keys}/ca.crt`, '--cert', `${keys}/tls.crt`, '--key', `${keys}/tls.key`];
  await using(startConsole(['--allow-writes', '--server', setting('TEST_TLS_SERVER'), ...tls]), async (alice) => {
    await open(page, alice);
    await expect(card(page, 'Members')).toContainText('leader');
    await visit(page, `${alice.origin}/tree/alice`);
    await press(page, 'Edit');
    await page.getByRole('textbox', { name: 'Data' }).fill('Over TLS');
    await press(page, 'Save');
    await expect(card(page, 'Data').locator('pre')).toHaveText('Over TLS');
    await expect(card(page, 'ACL')).toContainText('x509:CN=alice');
    await page.keyboard.press('3');
    await expect(page.getByRole('row', { name: /set data/ })).toContainText('x509:CN=alice');
    await page.keyboard.press('4');
    await expect(page.getByRole('row', { name: /x509:CN=alice.*this console/ })).toBeVisible();
    await page.screenshot({ path: test.info().outputPath('tls.png') });
  });
  await using(startConsole([]), async (anonymous) => {
    await open(page, anonymous, '/tree/alice');
    await expect(page.getByText('Access is denied')).toBeVisible();
  });
});

test('the Tree page reads, searches and changes Apache ZooKeeper', ({ page }) => {
  const server = setting('TEST_ZOOKEEPER');
  return using(startConsole(['--allow-writes', '--server', server, '--endpoints', server]), async (zooKeeper) => {
    await open(page, zooKeeper, '/tree?tab=search&text=needle');
    await page.getByRole('link', { name: '/app/routes' }).click();
    await press(page, 'Edit');
    await page.getByRole('textbox', { name: 'Data' }).fill('Edited');
    await press(page, 'Save');
    await expect(card(page, 'Data')).toContainText(/gzip.*Edited/);

    await press(page, 'New child');
    await page.getByRole('textbox', { name: 'Name' }).fill('child');
    await press(page, 'Create');
    await expect(page.getByRole('treeitem', { selected: true })).toHaveText('child');
    await press(page, 'Set ACL');
    await page.getByLabel('write').uncheck();
    await page.keyboard.press('Control+Enter');
    await expect(card(page, 'ACL').getByRole('listitem')).toHaveText('world:anyonecreatedeletereadadmin');
    await press(page, 'Edit');
    await page.getByRole('textbox', { name: 'Data' }).fill('Denied');
    await press(page, 'Save');
    await expect(page.getByRole('dialog').getByRole('alert')).toContainText('An ACL denies');
    await press(page, 'Cancel');

    await page.getByRole('link', { name: 'routes' }).click();
    await press(page, 'Delete');
    await press(page, 'Delete 2 znodes');
    await expect(page.getByText('Deleted 2 znodes')).toBeVisible();
    await expect(page.getByRole('treeitem', { name: 'routes' })).toBeHidden();

    await visit(page, `${zooKeeper.origin}/tree/queue/emails/job-0000001203`);
    await expect(page.getByText('1,201–1,300 of 2,500')).toBeVisible();
    await visit(page, `${zooKeeper.origin}/tree/warehouse?tab=space`);
    await expect(page.locator('.treemap')).toContainText('orders');
    await page.screenshot({ path: test.info().outputPath('zookeeper.png') });
  });
});
