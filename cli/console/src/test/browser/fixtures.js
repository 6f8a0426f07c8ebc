// Starts consoles as processes of their own, and fails a test whose page misbehaves.
import { test as base, expect } from '@playwright/test';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
/** @import { Page, Request } from '@playwright/test' */
/** @import { Calls } from '../../main/resources/dev/quorate/console/core/types.js' */

/** @typedef {{ origin: string, nextAddress: () => Promise<string>, stop: () => unknown, signal: (name: NodeJS.Signals) => unknown }} Console */

/** Returns a variable that ConsoleBrowserTest sets. @param {string} name */
export function setting(name) {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set: run ConsoleBrowserTest`);
  return value;
}

/** @param {string[]} options @param {Record<string, string>} [environment] @returns {Promise<Console>} */
export async function startConsole(options, environment) {
  const [program, ...start] = JSON.parse(setting('TEST_COMMAND'));
  const child = spawn(program, [...start, 'ui', ...options], {
    env: { ...process.env, ...environment },
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const addresses = createInterface(child.stdout)[Symbol.asyncIterator]();
  const read = async () => /** @type {string} */ ((await addresses.next()).value);
  const unused = [await read()];
  return {
    origin: new URL(unused[0] ?? '').origin,
    nextAddress: async () => unused.pop() ?? read(),
    stop: () => child.kill(),
    signal: (name) => child.kill(name),
  };
}

/**
 * Loads a page. Chromium aborts its requests whenever a network interface changes, as when a container starts on this
 * machine. The page is then loaded again.
 * @param {Page} page @param {string} url
 */
export async function visit(page, url) {
  let aborted = false;
  /** @param {Request} request */
  const onFailed = (request) => (aborted ||= request.failure()?.errorText === 'net::ERR_NETWORK_CHANGED');
  page.on('requestfailed', onFailed);
  await page.goto(url);
  while (aborted) {
    aborted = false;
    await page.reload();
  }
  page.off('requestfailed', onFailed);
}

/** @param {Page} page @param {Console} target @param {string} [path] */
export async function open(page, target, path = '/') {
  await visit(page, (await target.nextAddress()).replace('/#', `${path}#`));
  await expect(page.getByRole('navigation')).toBeVisible();
}

/** @param {Page} page @param {string | RegExp} name */
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** @param {Page} page @param {string} name */
export const card = (page, name) => page.getByRole('region', { name, exact: true });

/**
 * Makes a call with the key of a page that is signed in.
 * @template {keyof Calls} N @param {Page} page @param {N} name @param {Calls[N][0]} data @returns {Promise<Calls[N][1]>}
 */
export async function call(page, name, data) {
  const { origin } = new URL(page.url());
  const key = await page.evaluate(() => localStorage.getItem('quorate.key'));
  const headers = { Authorization: `Bearer ${key}`, Origin: origin };
  const response = await page.request.post(`${origin}/api/${name}`, { headers, data });
  const { result, error } = JSON.parse((await response.text()).trim().split('\n').at(-1) ?? '');
  expect(error).toBeUndefined();
  return result;
}

/** @param {Page} page @param {string} path @param {string | Buffer} [content] */
export const createZnode = (page, path, content = '') =>
  call(page, 'create', {
    path,
    content: Buffer.from(content).toString('base64'),
    acl: [{ scheme: 'world', id: 'anyone', permissions: 'cdrwa' }],
  });

/** @type {typeof base.extend<{ guard: void }, { writable: Console }>} */
const extend = base.extend.bind(base);

export const test = extend({
  writable: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads the fixture's dependencies from the pattern
    async ({}, use) => {
      const started = await startConsole(['--allow-writes', '--digest-user', 'operator'], {
        QUORATE_PASSWORD: 'secret-password',
      });
      await use(started);
      started.stop();
    },
    { scope: 'worker' },
  ],
  guard: [
    async ({ page }, use) => {
      /** @type {string[]} */
      const faults = [];
      page.on('pageerror', (error) => faults.push(error.message));
      page.on('dialog', (dialog) => faults.push(`A script has run: ${dialog.message()}`));
      page.on(
        'console',
        (message) => /Content Security|TrustedHTML|Error:/.test(message.text()) && faults.push(message.text()),
      );
      page.on('request', (request) => new URL(request.url()).hostname !== '127.0.0.1' && faults.push(request.url()));
      await use();
      expect(faults).toEqual([]);
    },
    { auto: true },
  ],
});
