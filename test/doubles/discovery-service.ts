// A v2 discovery service on a network in memory. A test scripts its responses, and reads the requests.

import { fromUtf8, utf8 } from '../../src/base/bytes.js';
import { HttpServer } from '../../src/rpc/http/http-server.js';
import { listenPort } from '../../src/rpc/port-sharing.js';

export class DiscoveryService {
  static URL = 'http://10.0.0.99/v2/keys/token';
  static OPTIONS = {
    ...{ kind: 'registry', isUrl: true, token: DiscoveryService.URL, endpoints: [] },
    ...{ dialTimeoutMs: 1000, requestTimeoutMs: 2000 },
  };
  /** `METHOD host target body` of each. */
  requests = [];
  /** Returns `{ status, body, index }`, or undefined to never respond. */
  respond = (_exchange, _body) => undefined;

  constructor({ network, clock, timers }) {
    const handle = (exchange) =>
      exchange.readBody(4096, (body) => this.handle(exchange, fromUtf8(body)));
    const http = new HttpServer({ clock, timers, headerTimeoutMs: 300_000, handle });
    const options = { network, clock, timers, http, plain: true, connectionsMax: 100 };
    listenPort(options, { kind: 'tcp', host: '10.0.0.99', port: 80 }, () => undefined);
  }

  /** `entries` has the key and the value of each registered member. */
  serveCluster(size, entries) {
    const values = new Map(entries);
    this.respond = ({ method, path }, form) => {
      if (method === 'PUT')
        values.set(path.split('/').at(-1), new URLSearchParams(form).get('value'));
      const nodes = [...values].map(([key, value], createdIndex) => ({ key, value, createdIndex }));
      return { body: { node: path.endsWith('/size') ? { value: `${size}` } : { nodes } } };
    };
  }

  private handle(exchange, form) {
    this.requests.push(`${exchange.method} ${exchange.host} ${exchange.target} ${form}`.trim());
    const response = this.respond(exchange, form);
    if (response === undefined) return;
    const { status = 200, body, index } = response;
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    exchange.respond(status, index ? [['X-Etcd-Index', `${index}`]] : [], utf8(text));
  }
}
