// The client's `metadata` option: adds the application's gRPC metadata, such as a trace context, to calls.
//
// Locks, watches and sessions make their later calls from callbacks and timers. Those are bound to the
// async context of the earlier call, or the function would see that of whichever request connected.

import { inCurrentContext } from '../../host/async-context.js';
import { warnOnce } from '../../host/warnings.js';
import type { CallOptions } from '../../rpc/grpc/grpc-channel.js';
import { isRecord } from '../calls/arguments.js';
import type { ClientPort } from '../calls/call-port.js';

/** Returns the gRPC metadata for one call. It must be synchronous. */
export type MetadataProvider = () => Readonly<Record<string, string | undefined>> | undefined;

type Field = readonly [name: string, value: string];

const NAME = /^[0-9a-z_.-]+$/;
const VALUE = /^[\x20-\x7e]*$/;
/** The client sets these itself, or HTTP/2 forbids them. */
const RESERVED =
  /^(grpc-(?!trace-bin$).*|token|hasleader|client-api-version|content-(type|length)|user-agent|te|host|connection|keep-alive|proxy-connection|transfer-encoding|upgrade)$/;

export function withMetadata(port: ClientPort, provider: MetadataProvider | undefined): ClientPort {
  if (provider === undefined) return port;
  const extend = <Options extends CallOptions>(options: Options): Options => {
    const fields = fieldsOf(provider);
    if (fields.length === 0) return options;
    return { ...options, metadata: [...(options.metadata ?? []), ...fields] };
  };
  return {
    host: withBoundTimers(port.host),
    get endpointCount() {
      return port.endpointCount;
    },
    unary: (target, request, options, done) =>
      port.unary(target, request, extend(options), inCurrentContext(done)),
    stream: (path, options, events) =>
      port.stream(path, extend(options), {
        ...events,
        onMessage: inCurrentContext(events.onMessage),
        onStatus: inCurrentContext(events.onStatus),
      }),
    renewsToken: (status, isRepeated) => port.renewsToken(status, isRepeated),
    errorOf: (status) => port.errorOf(status),
    setEndpoints: (endpoints) => port.setEndpoints(endpoints),
    close: () => port.close(),
  };
}

function withBoundTimers(host: ClientPort['host']): ClientPort['host'] {
  return {
    clock: host.clock,
    hold: host.hold?.bind(host),
    timers: {
      after: (delayMs, run) => host.timers.after(delayMs, inCurrentContext(run)),
      endOfTurn: (run) => host.timers.endOfTurn(inCurrentContext(run)),
    },
    get random() {
      return host.random;
    },
  };
}

/** A fault only warns, because a lease renewal has no caller that could receive the error. */
function fieldsOf(provider: MetadataProvider): Field[] {
  try {
    const given: unknown = provider() ?? {};
    if (given instanceof Promise) given.catch(() => undefined);
    if (!isRecord(given)) throw new TypeError('the result must be an object, and not a Promise');
    return Object.entries(given).flatMap(([name, value]) => parseField(name.toLowerCase(), value));
  } catch (error) {
    warnOnce(`etcdclient: sending calls without the result of options.metadata: ${error}`);
    return [];
  }
}

/** The errors omit the value, which may be a secret. */
function parseField(name: string, value: unknown): Field[] {
  if (value === undefined) return [];
  const quoted = JSON.stringify(name);
  if (!NAME.test(name)) throw new TypeError(`${quoted} is not a valid metadata name`);
  if (RESERVED.test(name)) throw new TypeError(`the name ${quoted} is reserved`);
  if (typeof value !== 'string' || !VALUE.test(value))
    throw new TypeError(`the value of ${quoted} must be a string of printable ASCII characters`);
  return [[name, value.trim()]];
}
