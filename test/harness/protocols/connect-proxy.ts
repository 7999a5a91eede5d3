// An HTTP proxy for the CONNECT method.

import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';

/** Tunnels to local ports only. `proxy.refuse` replaces the response. */
export async function startProxy(t, tls = undefined) {
  const server = tls ? https.createServer(tls) : http.createServer();
  const proxy = { host: '', targets: [], authorization: undefined, refuse: undefined };
  server.on('connect', (request, client) => {
    t.after(() => client.destroy());
    client.on('error', () => undefined);
    proxy.targets.push(request.url);
    proxy.authorization = request.headers['proxy-authorization'];
    if (proxy.refuse) return proxy.refuse(client);
    const member = connect(Number(request.url.split(':').at(-1)), '127.0.0.1');
    member.on('error', () => client.destroy());
    client.on('close', () => member.destroy());
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(member).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  proxy.host = `127.0.0.1:${server.address().port}`;
  return proxy;
}
