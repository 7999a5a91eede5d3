// An HTTP server on loopback that records requests and forwards them to one local port, whatever
// host they name. It serves as a forward proxy, a reverse proxy or a TLS terminator.

import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';

/** `intercept` may respond in place of the server, with a status and a body. */
export async function startRelay(t, port, { tls, intercept = () => undefined } = {}) {
  const requests = [];
  const sockets = new Set();
  const server = tls === undefined ? http.createServer() : https.createServer(tls);
  server.on('connection', (socket) => sockets.add(socket));
  server.on('request', (request, response) => {
    requests.push(request);
    const [status, body] = intercept(request) ?? [];
    if (status !== undefined) return void response.writeHead(status).end(body);
    const { method, headers, url } = request;
    const path = url.replace(/^http:\/\/[^/]+/, '');
    const forwarded = http.request({ host: '127.0.0.1', port, method, path, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode, reply.headers)),
    );
    pipeline(request, forwarded, (error) => error && response.destroy());
  });
  server.on('connect', (request, socket) => {
    requests.push(request);
    const [status = 200] = intercept(request) ?? [];
    socket.write(`HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\n\r\n`);
    if (status === 200) pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
    else socket.on('error', () => undefined).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const own = server.address().port;
  return { requests, port: own, url: `${tls ? 'https' : 'http'}://127.0.0.1:${own}` };
}
