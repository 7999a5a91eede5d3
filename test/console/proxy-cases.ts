// The console behind nginx with a bare `proxy_pass`: under a sub-path, buffered, without WebSockets.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../harness/member-process.js';
import { type Cases, NETWORK_ERRORS, openTab, type Stage } from './stage.js';
import { until } from '../harness/eventually.js';

const NGINX = '/usr/sbin/nginx';

/** Resolves with a function that stops it. */
async function startNginx({ folder, url }: Stage, port: number): Promise<() => Promise<unknown>> {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  const configuration = `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http {
      access_log off; ${paths.join(' ')}
      server {
        listen 127.0.0.1:${port};
        # Browsers omit this header over plain HTTP, except on loopback.
        location /etcd/ { proxy_pass ${url}/; proxy_set_header Sec-Fetch-Site ''; }
        location /refusing/ { proxy_pass ${url}/; }
        location ~ ^/refusing/.*v3/ { return 400 'Connect to the VPN first.'; }
        location /closed/ { proxy_pass ${url}/; }
        location /closed/console/session { return 403 '<h1>Closed for maintenance</h1>'; }
        location /upgraded/ {
          proxy_pass ${url}/;
          proxy_http_version 1.1;
          proxy_set_header Upgrade $http_upgrade;
          proxy_set_header Connection $http_connection;
          proxy_set_header X-Forwarded-Host $http_host;
        }
      }
    }`;
  writeFileSync(join(folder, 'nginx.conf'), configuration);
  const child = spawn(NGINX, ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  await until(() =>
    fetch(`http://127.0.0.1:${port}/etcd/version`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return () => {
    child.kill('SIGKILL');
    return exited;
  };
}

export const PROXY_CASES: Cases = {
  async 'behind nginx it redirects relatively, polls, and shows whether it is live'(stage, t) {
    if (!existsSync(NGINX) && !process.env.TEST_STRICT) return t.skip('nginx is not installed');
    const { client } = stage;
    const port = await freePort();
    let stop = await startNginx(stage, port);
    t.after(() => stop());
    for (const value of ['1', '2']) await client.kv.put('/proxied', value);
    const place = 'console#keys?in=/proxied&key=/proxied';
    const page = await openTab(stage, `http://127.0.0.1:${port}/etcd/${place}`);
    assert.equal(await page.evaluate('location.pathname'), '/etcd/console/');
    await page.read('.pulse', 'Healthy');
    await page.read('.panel .badge', 'Polling');
    await page.read('.timeline', '1 → 2');
    await client.kv.put('/proxied', '3');
    await page.read('.timeline', '2 → 3');
    await page.read('.tree .value', '3');

    await stop();
    await page.read('.panel .badge', 'Reconnecting');
    await page.read('.pulse', 'Unreachable');
    assert.deepEqual((await page.readAll('.banner a')).sort(), ['b', 'c']);
    await client.kv.put('/proxied', '4');
    stop = await startNginx(stage, port);
    await page.read('.timeline', '3 → 4');
    await page.read('.panel .badge', 'Polling');
    assert.deepEqual(await page.readAll('.timeline .gist'), ['3 → 4', '2 → 3', '1 → 2', '1']);
    await page.close(NETWORK_ERRORS);

    const upgraded = await openTab(stage, `http://127.0.0.1:${port}/upgraded/${place}`);
    await upgraded.read('.panel .badge', 'Live');
    await upgraded.tab.goto(`http://127.0.0.1:${port}/etcd/`);
    assert.equal(await upgraded.evaluate('location.pathname'), '/etcd/console/');
    await upgraded.close(NETWORK_ERRORS);

    const refused = await openTab(stage, `http://127.0.0.1:${port}/refusing/console/`);
    await refused.read('.login .complaint', 'HTTP 400: Connect to the VPN first.');
    await refused.tab.goto(`http://127.0.0.1:${port}/closed/console/`);
    await refused.read('main', 'HTTP 403: Closed for maintenance');
    await refused.close(NETWORK_ERRORS);
  },
};
