// `/metrics`: the member's figures as Prometheus reads them.
//
// Method and query do not matter, and no login is needed, as with etcd. What the scraper
// accepts decides about gzip only: the text is the same for all, and the one format that every
// version of Prometheus reads. Source: client_golang promhttp.

import { utf8 } from '../../base/bytes.js';
import type { Registry, Scalar } from '../../base/metrics.js';
import type { Host } from '../../host/host.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { withoutTenants } from '../console/tenant-redaction.js';

const FORMAT = 'text/plain; version=0.0.4; charset=utf-8; escaping=';
const GZIP: HttpHeader = ['Content-Encoding', 'gzip'];

export class MetricsPage {
  private readonly host: Pick<Host, 'compression'>;
  private readonly registry: Registry;
  /** This page is one that is being made, and is counted when it has been. */
  private readonly served: Scalar;

  constructor(host: Pick<Host, 'compression'>, registry: Registry) {
    this.host = host;
    this.registry = registry;
    registry.gauge(
      'promhttp_metric_handler_requests_in_flight',
      'Current number of scrapes being served.',
    ).value = 1;
    const byStatus = registry.counters(
      'promhttp_metric_handler_requests_total',
      'Total number of scrapes by HTTP status code.',
      ['code'],
    );
    for (const code of ['500', '503']) byStatus.of(code);
    this.served = byStatus.of('200');
  }

  answer(exchange: Pick<HttpExchange, 'header' | 'respond'>, showsTenants = true): void {
    const escaping = /escaping=allow-utf-8/.test(exchange.header('accept') ?? '')
      ? 'allow-utf-8'
      : 'underscores';
    const type: HttpHeader = ['Content-Type', FORMAT + escaping];
    const text = this.registry.page();
    const page = utf8(showsTenants ? text : withoutTenants(text));
    if (takesGzip(exchange.header('accept-encoding') ?? '')) {
      exchange.respond(200, [type, GZIP], this.host.compression.gzip(page));
    } else exchange.respond(200, [type], page);
    this.served.value += 1;
  }
}

export function takesGzip(accepted: string): boolean {
  const gzip = accepted.split(',').find((one) => /^\s*gzip\s*(;|$)/i.test(one));
  return gzip !== undefined && !/;\s*q=0(\.0*)?\s*$/i.test(gzip);
}
