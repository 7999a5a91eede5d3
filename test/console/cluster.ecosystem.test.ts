// Every page and action of the console in Chromium, on three members, without and with
// authentication. The cases of one run share a cluster and a tab, and run in order.

import { test } from 'node:test';
import { ACCESS_CASES, LOGIN_CASES } from './access-cases.js';
import { CLUSTER_CASES, PHONE_CASES } from './cluster-cases.js';
import { KEY_CASES } from './key-cases.js';
import { PROXY_CASES } from './proxy-cases.js';
import { ROUTE_CASES } from './route-cases.js';
import { NETWORK_ERRORS, populate, startStage } from './stage.js';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { startServer } from '../harness/built-server.js';

test('the console on a cluster', { skip }, async (t) => {
  const browser = await openBrowser(t);
  for (const hasAuth of [false, true]) {
    await t.test(hasAuth ? 'auth on' : 'auth off', async (run) => {
      const stage = await startStage(run, browser, hasAuth);
      await populate(stage);
      const cases = {
        ...KEY_CASES,
        ...(hasAuth && { ...PROXY_CASES, ...PHONE_CASES }),
        ...ROUTE_CASES,
        ...ACCESS_CASES,
        ...(hasAuth && LOGIN_CASES),
        ...CLUSTER_CASES,
      };
      for (const [name, check] of Object.entries(cases))
        await run.test(name, (own) => check(stage, own));
      await stage.page.close(NETWORK_ERRORS);
    });
  }
});

test('Cluster shows --avoid-leadership', { skip }, async (t) => {
  const { clientUrl } = await startServer(t, { flags: ['--avoid-leadership'] });
  const page = await ConsolePage.open(await openBrowser(t), `${clientUrl}/console/#cluster`);
  await page.read('td small', 'Avoids leadership');
  await page.close();
});
