// The console's routes check permissions and input, and refuse cross-site requests.

import assert from 'node:assert/strict';
import { Client } from '../../src/client/web/web.js';
import { base64 } from '../harness/browser/demo-store.js';
import { type Cases, hexOf, PASSWORD } from './stage.js';
import { runInTab } from '../harness/browser/browser.js';

type Headers = Record<string, string>;

const READS = ['session', 'cluster', 'history'];
const WRITES = ['defragment', 'move-leader'];
const OWN_PAGE = { 'x-etcd-console': '1' };

async function tokenOf(url: string, user: string): Promise<Headers> {
  return { authorization: await new Client({ endpoints: url }).login(user, PASSWORD) };
}

async function send(method: string, url: string, headers: Headers, body?: string): Promise<string> {
  const response = await fetch(url, { method, headers, body });
  return `${response.status} ${await response.text()}`;
}

export const ROUTE_CASES: Cases = {
  async 'routes refuse cross-site requests and invalid input'({ url, ids, browser, cluster }) {
    const root = await tokenOf(url, 'root');
    const own = { ...root, ...OWN_PAGE };
    for (const name of READS) {
      assert.match(await send('GET', `${url}/console/${name}`, root), /^200/);
      assert.match(await send('POST', `${url}/console/${name}`, own), /^405/);
    }
    assert.match(await send('GET', `${url}/console/history?after=x`, root), /^400.*after=/);
    assert.match(await send('GET', `${url}/console/history?after=0&member=1`, root), /^404/);
    for (const body of ['', 'null', '{"key":1,"from":1,"before":2}', '{"from":0,"before":2}'])
      assert.match(await send('POST', `${url}/console/changes`, own, body), /^400.*body must be/);
    const hash = `${url}/console/hash?member=`;
    assert.match(await send('GET', `${hash}${ids[1]}&revision=0`, root), /^200.*"hash":\d/);
    assert.match(await send('GET', `${hash}${ids[1]}`, root), /^400.*revision=NUMBER/);
    assert.match(await send('GET', `${hash}1&revision=0`, root), /^404.*member not found/);
    for (const name of WRITES) {
      const route = `${url}/console/${name}?member=`;
      assert.match(await send('POST', route + ids[0], root), /^403.*cross-site/);
      assert.match(
        await send('POST', route + ids[0], { ...own, 'sec-fetch-site': 'same-site' }),
        /^403.*cross-site/,
      );
      assert.match(await send('GET', route + ids[0], own), /^405/);
      assert.match(await send('POST', `${route}x`, own), /^400.*member=ID/);
      assert.match(await send('POST', `${route}1`, own), /^404.*member not found/);
      const onPeerPort = `${cluster.member(0).peerUrl}/members/console/${name}?member=${ids[0]}`;
      assert.match(await send('POST', onPeerPort, root), /^400.*another member/);
    }
    // A page of another origin, even one that has the token.
    const outcomes = await runInTab(
      browser,
      `http://localhost:${cluster.member(1).clientPort}/version`,
      `Promise.all(${JSON.stringify([root, own])}.map((headers) =>
        fetch('${url}/console/defragment?member=${ids[0]}', { method: 'POST', headers })
          .then(({ status }) => status, () => 'blocked')))`,
    );
    assert.deepEqual(outcomes, [403, 'blocked']);
    assert.doesNotMatch(cluster.member(0).logText, /starting defragment/);
  },

  async "routes enforce the caller's permissions"({ url, ids, client, cluster, hasAuth }) {
    const limited = await tokenOf(url, 'web');
    const catchUp = (key: string, headers: Headers): Promise<string> =>
      send(
        'POST',
        `${url}/v3/watch/catchup`,
        headers,
        JSON.stringify({ create_request: { key: base64(key), start_revision: 1 } }),
      );
    assert.match(await catchUp('/app/color', limited), /"value":"Ymx1ZQ==".*"watch_id":"-1"/s);
    for (const body of ['', '{"create_request":']) {
      assert.match(await send('POST', `${url}/v3/watch/catchup`, limited, body), /^400/);
    }
    const session = await send('GET', `${url}/console/session`, limited);
    assert.match(
      session,
      hasAuth ? /"user":"web","isRoot":false,"roles":\["app"\]/ : /"isRoot":true/,
    );
    if (!hasAuth) return;

    const { header } = await client.call<{ header: { cluster_id: string } }>('maintenance/status');
    const recipient = { 'x-etcd-console-member': `${hexOf(header.cluster_id)}/${hexOf(ids[0])}` };
    const callers: [Headers, RegExp][] = [
      [{}, /user name is empty/],
      [{ authorization: 'invalid.1' }, /invalid auth token/],
      [limited, /permission denied/],
    ];
    for (const [headers, error] of callers) {
      const watched = await catchUp('/locks/deploy', headers);
      assert.match(watched, error);
      assert.doesNotMatch(watched, /events/);
      const query = JSON.stringify({ key: base64('/locks/deploy'), from: 1, before: 1000 });
      const own = { ...headers, ...OWN_PAGE };
      assert.match(await send('POST', `${url}/console/changes`, own, query), error);
      for (const name of READS) {
        assert.match(
          await send('GET', `${url}/console/${name}`, headers),
          headers === limited ? /^200/ : error,
        );
      }
      const hash = `${url}/console/hash?member=${ids[1]}&revision=0`;
      assert.match(await send('GET', hash, headers), error);
      for (const name of WRITES) {
        const path = `/console/${name}?member=${ids[1]}`;
        assert.match(await send('POST', url + path, { ...headers, ...OWN_PAGE }), error);
        assert.match(
          await send('POST', `${cluster.member(0).peerUrl}/members${path}`, {
            ...headers,
            ...recipient,
          }),
          error,
        );
      }
    }
  },
};
