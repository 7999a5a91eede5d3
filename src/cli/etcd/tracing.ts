// Distributed tracing (`--enable-distributed-tracing`): where the spans of requests go. An
// OpenTelemetry SDK gets them, if somebody has loaded one into this process; else they are sent to
// the collector that the flags name.
// Source: etcd server/embed/config_tracing.go.

import { unescapeZone } from '../../wire/ip-address.js';
import type { Logger } from '../../base/log.js';
import type { Address, Host } from '../../host/host.js';
import type { Tracing } from '../../rpc/call-trace.js';
import { SpanExporter } from '../../tracing/span-exporter.js';
import { Tracer } from '../../tracing/tracer.js';
import { findSdk } from './opentelemetry-sdk.js';
import type { OptionReader } from '../../config/option-reader.js';

export interface TracingSettings {
  readonly address: Address;
  readonly authority: string;
  readonly serviceName: string;
  /** Empty: none. */
  readonly instanceId: string;
  readonly tracesPerMillion: number;
}

/** What gRPC takes where no port is named. */
const DEFAULT_PORT = 443;
const PORT_MAX = 65_535;

/** undefined: nobody wants it. */
export function tracingSettings(read: OptionReader): TracingSettings | undefined {
  if (!read.boolean('enable-distributed-tracing')) return undefined;
  const authority = read.text('distributed-tracing-address');
  return {
    authority,
    address: addressOf(authority),
    serviceName: read.text('distributed-tracing-service-name'),
    instanceId: read.text('distributed-tracing-instance-id'),
    tracesPerMillion: read.integer('distributed-tracing-sampling-rate'),
  };
}

/** A text that is none is found out when it is dialled, as with etcd: the server runs without. */
function addressOf(text: string): Address {
  const path = /^unix:(?:\/\/)?(.+)$/.exec(text)?.[1];
  if (path !== undefined) return { kind: 'unix', path };
  const [, inBrackets, name, digits] = /^(?:\[(.*)\]|(.*?))(?::(\d+))?$/.exec(text) ?? [];
  const port = Number(digits ?? DEFAULT_PORT);
  if (port > PORT_MAX) return { kind: 'tcp', host: text, port: DEFAULT_PORT };
  return { kind: 'tcp', host: unescapeZone((inBrackets ?? name) || 'localhost'), port };
}

export function openTracing(
  { host, log }: { readonly host: Host; readonly log: Logger },
  settings: TracingSettings,
): Tracing {
  const sdk = findSdk();
  log.info('distributed tracing setup enabled');
  if (sdk !== undefined) {
    log.info('exporting spans through the OpenTelemetry SDK of this process');
    return sdk;
  }
  const { address, authority, serviceName, instanceId, tracesPerMillion } = settings;
  const resource = {
    'service.name': serviceName,
    ...(instanceId !== '' && { 'service.instance.id': instanceId }),
  };
  const exporter = new SpanExporter({ host, log, address, authority, resource });
  const { clock, random } = host;
  const tracer = new Tracer({
    ...{ clock, random, tracesPerMillion },
    ended: (span) => exporter.take(span),
    lost: () => exporter.lose(1, 'too many unfinished spans'),
  });
  return { startSpan: tracer.startSpan, stop: (done) => exporter.stop(done) };
}
