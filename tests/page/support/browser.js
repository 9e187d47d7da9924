// Headless Chromium, and what the stories do with the page.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, eventually, PATIENCE_MS } from './cluster.js';
import { chromiumProgram, tool } from './tools.js';

export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

export const launch = () => tool('playwright-core').chromium.launch({
  executablePath: chromiumProgram(),
  timeout: PATIENCE_MS,
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync',
    '--disable-lcd-text', '--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1'],
});

/** The tabs of one user. `faults` gets each exception, each breach of the policy, and each request to another origin than the tab's. */
export async function newWindow(browser, { polling = true, ...options } = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: 'en-GB', ...options });
  context.setDefaultTimeout(PATIENCE_MS);
  const faults = [];
  const urls = [];
  context.on('weberror', (error) => faults.push(error.error().stack));
  context.on('console', (message) => /Content.Security.Policy|Trusted/i.test(message.text()) && faults.push(message.text()));
  context.on('request', (request) => {
    urls.push(request.url());
    if (!request.isNavigationRequest() && new URL(request.url()).origin !== new URL(request.frame().url()).origin) faults.push(`a request to ${request.url()}`);
  });
  if (!polling) await context.addInitScript(() => (window.setInterval = () => 0));
  const open = async (url) => {
    const page = await context.newPage();
    await page.goto(url);
    return page;
  };
  return { context, faults, urls, open };
}

/**
 * Runs stories one after the other in one browser. Each gets `cluster(settings)`, and `window(options)`, whose faults fail it.
 * PAGE_STORY names the only one to run.
 */
export function stories(suite, all) {
  test(suite, async (t) => {
    const browser = await launch();
    try {
      for (const [name, story] of Object.entries(all)) {
        if ((process.env.PAGE_STORY ?? name) === name) await t.test(`${suite}.${name}`, () => run(browser, story));
      }
    } finally {
      await browser.close();
    }
  });
}

async function run(browser, story) {
  const clusters = [];
  const windows = [];
  const noted = (list, thing) => list[list.push(thing) - 1];
  try {
    await story({ cluster: (settings) => noted(clusters, new Cluster(settings)), window: async (options) => noted(windows, await newWindow(browser, options)) });
    assert.deepEqual(windows.flatMap((window) => window.faults), []);
  } catch (error) {
    for (const page of windows.flatMap((window) => window.context.pages())) console.error(page.url(), JSON.stringify(await page.locator('body').innerText()));
    throw error;
  } finally {
    await Promise.all([...windows.map((window) => window.context.close()), ...clusters.map((cluster) => cluster.stop())]);
  }
}

export const sees = (scope, text) => scope.getByText(text).filter({ visible: true }).first().waitFor();
export const misses = (scope, text) => scope.getByText(text).filter({ visible: true }).first().waitFor({ state: 'detached' });
export const button = (scope, name) => scope.getByRole('button', { name, exact: true });
export const link = (scope, name) => scope.getByRole('link', { name, exact: true }).first();
export const row = (page, name) => page.getByRole('row').filter({ has: page.getByRole('cell').first().getByText(name, { exact: true }) });

/** Goes to a place, and waits until all its parts have their data. */
export async function visit(page, place) {
  await page.evaluate(async (hash) => {
    location.hash = hash;
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
  }, place);
  await page.locator('h1').waitFor({ state: 'attached' });
  await page.locator('.loading').first().waitFor({ state: 'detached' });
}

/** Presses a button, and returns the question once it says what will happen. */
export async function question(page, name, consequence) {
  await button(page, name).click();
  const dialog = page.getByRole('dialog');
  await sees(dialog, consequence);
  return dialog;
}

/** Says yes. Like an operator it does so again when the cluster had no leader for a moment. */
export async function confirm(dialog, verb) {
  await button(dialog, verb).click();
  await eventually('the change is made', async () => {
    if (!(await dialog.isVisible())) return true;
    if (await dialog.getByRole('alert').getByText(/leader|may have been made/i).isVisible()) await button(dialog, verb).click({ timeout: 1000 });
    return false;
  });
}
