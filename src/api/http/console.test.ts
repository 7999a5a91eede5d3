// The console's files cost an open file each at the start, and none for who asks for them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import type { OpenOptions } from '../../host/host.js';
import { MemoryDisk } from '../../host/memory/memory-disk.js';
import { VirtualTime } from '../../host/memory/virtual-time.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { HttpRoutes } from '../../rpc/http/http-routes.js';
import { addConsole } from './console.js';
import type { MemberView } from '../server-views.js';

test('files are opened once, however often somebody asks', () => {
  const time = new VirtualTime();
  const disk = new MemoryDisk(time);
  disk.makeDirectory('/console');
  const page = disk.open('/console/index.html', { mode: 'create-new' });
  page.writeAt(fromLatin1('<html>'), 0, () => page.close());
  time.settle();
  const opened: string[] = [];
  const open = (path: string, options: OpenOptions) => {
    opened.push(path);
    return disk.open(path, options);
  };
  const server = {
    host: { clock: time, timers: time, disk: { open } },
    isRunning: () => false,
    state: { membership: { members: () => [] } },
  } as unknown as MemberView;
  const routes = new HttpRoutes();
  addConsole(routes, server, '/console');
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
  const names = ['index.html', 'console.js', 'console.css', 'icon.svg'];
  assert.deepEqual(
    opened,
    names.map((name) => `/console/${name}`),
  );
});
