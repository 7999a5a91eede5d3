// The console's files are served from memory, so requests use no file descriptors.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latin1 } from '../../base/bytes.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { HttpRoutes } from '../../rpc/http/http-routes.js';
import { addConsole } from './console.js';
import type { MemberView } from '../server-views.js';

test('files are served without a disk', () => {
  const time = new VirtualTime();
  const server = {
    host: { clock: time, timers: time },
    isRunning: () => false,
    state: { membership: { members: () => [] } },
  } as unknown as MemberView;
  const routes = new HttpRoutes();
  addConsole(routes, server, { 'index.html': '<html>' });
  const answers: string[] = [];
  const ask = (path: string): void => {
    routes.answer({
      method: 'GET',
      path,
      encodedPath: path,
      header: () => undefined,
      respond: (status, _headers, body) => answers.push(`${status} ${latin1(body)}`),
    } as Partial<HttpExchange> as HttpExchange);
  };
  for (const path of ['/console/', '/console/index.html', '/console/icon.svg']) ask(path);
  time.settle();
  const missing = '404 the web console files are not installed\n';
  assert.deepEqual(answers, ['200 <html>', '200 <html>', missing]);
});
