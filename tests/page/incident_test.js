// What holds for every view during an incident, with 4,096 partitions and behind a proxy with TLS. PAGE_PICTURES names a directory for screenshots.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { misses, PHONE, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';
import { scene, SETTINGS } from './support/scene.js';

/** Returns the texts of the visible elements that have a green text or background. Runs in the browser. */
function greenTexts() {
  const isGreen = (color) => {
    const [red, green, blue, alpha = 1] = color.match(/[\d.]+/g).map(Number);
    return alpha > 0 && green > red + 40 && green > blue + 30;
  };
  return [...document.querySelectorAll('#page *')].filter((element) => {
    const style = getComputedStyle(element);
    return element.checkVisibility() && (isGreen(style.color) || isGreen(style.backgroundColor));
  }).map((element) => element.textContent || element.outerHTML);
}

/** Visits every place in each window, and returns what is wrong there. `faultsOf(page)` finds further faults. */
async function inspect(pages, places, state, faultsOf = () => []) {
  const found = [];
  for (const [name, place] of Object.entries(places)) {
    for (const [width, page] of Object.entries(pages)) {
      await visit(page, place);
      const faults = [...(await faultsOf(page))];
      if (await page.getByText('This cannot be shown').count()) faults.push('it cannot be shown');
      if (await page.evaluate(() => document.documentElement.scrollWidth) > page.viewportSize().width) faults.push('it is wider than the window');
      found.push(...faults.map((fault) => `${state}, ${name}, ${width}: ${fault}`));
      if (process.env.PAGE_PICTURES) await page.screenshot({ path: join(process.env.PAGE_PICTURES, `${state}-${name}-${width}.png`), fullPage: true, animations: 'disabled' });
    }
  }
  return found;
}

stories('Incident', {
  async LeavesEveryViewReadableAndNothingGreenThatIsUnknown({ cluster, window }) {
    const nodes = cluster({ cluster: { ...SETTINGS.cluster, partition_count: 4096 } });
    const places = await scene(nodes, 3);
    const url = await tlsProxy(nodes);
    const pages = {
      desktop: await (await window(BEHIND_PROXY)).open(url),
      phone: await (await window({ ...BEHIND_PROXY, ...PHONE })).open(url),
    };
    const everyWindowSees = (text) => Promise.all(Object.values(pages).map((page) => sees(page, text)));
    const green = async (page) => (await page.evaluate(greenTexts)).map((text) => `${text} is green`);

    await nodes.kill(3);
    await nodes.noticeDeaths();
    await eventually('node-3 is down', async () => (await nodes.get('/v1/nodes/node-3')).status === 'down');
    await everyWindowSees('node-3 is down');
    await eventually('the nodes that are up are green', async () => (await green(pages.desktop)).length);
    await sees(pages.desktop, 'Sink billing of node-2');
    assert.equal(await pages.desktop.locator('.findings a[href^=http]').count(), 0, 'dead letters are reachable through the proxy');
    const found = await inspect(pages, places, 'one-down');

    await nodes.kill(2);
    await everyWindowSees('No quorum');
    found.push(...(await inspect(pages, places, 'no-quorum', green)));
    await visit(pages.desktop, places.node);
    await misses(pages.desktop, 'passing');

    await nodes.kill(1);
    await everyWindowSees('no contact');
    await misses(pages.desktop, 'Try node-2');
    found.push(...(await inspect(pages, places, 'no-contact', green)));
    assert.deepEqual(found, []);
  },
});
