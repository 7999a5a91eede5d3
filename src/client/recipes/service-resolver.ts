// A name resolver for @grpc/grpc-js, which the application passes in: `service.grpcResolver`.
//
// Addresses are pushed: once when a channel becomes active, and then only when they change. grpc-js
// requests a new resolution after every failed connection, and answering that would loop.

import type { Random } from '../../host/host.js';
import { warnOnce } from '../../host/warnings.js';
import { rejectArgument } from '../calls/arguments.js';
import type { Discovery } from './service-discovery.js';
import { dnsLabelOf, parseSocketAddress, type ServiceEndpoint } from './service-format.js';

/** The module `@grpc/grpc-js`, 1.10 or later. */
export interface GrpcModule {
  readonly experimental: { registerResolver(scheme: string, resolver: unknown): void };
}

/** Connects grpc-js clients to the instances of a service, from `service.grpcResolver()`. */
export interface GrpcResolver {
  /** The first argument of a client's constructor. */
  readonly target: string;
  /** The third argument of a client's constructor. These options detect frozen and restarted instances. */
  readonly channelOptions: Readonly<Record<string, number>>;
  /** Aborts when the resolver is closed or fails permanently. */
  readonly signal: AbortSignal;
  /** Stops following the service. Open clients keep the last addresses. */
  close(): void;
  [Symbol.dispose](): void;
  [Symbol.asyncDispose](): Promise<void>;
}

interface GrpcEndpoint {
  readonly addresses: readonly ({ host: string; port: number } | { path: string })[];
}

/** A function since grpc-js 1.14, and an object before. */
type Listener =
  | ((endpoints: object, attributes: object, config: object | null, note: string) => boolean)
  | {
      onSuccessfulResolution(
        endpoints: readonly GrpcEndpoint[],
        config: object | null,
        configError: null,
        configSelector: null,
        attributes: object,
      ): void;
    };

const CHANNEL_OPTIONS = {
  'grpc.keepalive_time_ms': 5000,
  'grpc.keepalive_timeout_ms': 3000,
  // The default of two minutes would leave a restarted instance unused for as long.
  'grpc.max_reconnect_backoff_ms': 1000,
  // With `http_proxy` set, grpc-js would send the target to the proxy instead of resolving it.
  'grpc.enable_http_proxy': 0,
};

/** The retries together outlast one pause between connection attempts. */
const SERVICE_CONFIG = {
  loadBalancingConfig: [{ round_robin: {} }],
  methodConfig: [
    {
      name: [{}],
      retryPolicy: {
        maxAttempts: 5,
        initialBackoff: '0.1s',
        maxBackoff: '2s',
        backoffMultiplier: 2.5,
        retryableStatusCodes: ['UNAVAILABLE'],
      },
    },
  ],
};

/** `endpointToString` came with the lists of endpoints, which replaced lists of addresses in 1.10. */
export function checkGrpcModule(grpc: unknown): void {
  const { registerResolver, endpointToString } = Object(Object(grpc).experimental);
  if (typeof registerResolver === 'function' && typeof endpointToString === 'function') return;
  rejectArgument('grpc', 'the module @grpc/grpc-js, 1.10 or later', grpc);
}

export function openGrpcResolver(
  grpc: GrpcModule,
  name: string,
  discovery: Discovery<unknown>,
  random: Random,
): GrpcResolver {
  const addresses = new AddressList(name);
  addresses.set(discovery.endpoints);
  discovery.onChange((endpoints) => addresses.set(endpoints));
  // The schemes of grpc-js are global, and two clients may use one name on different clusters.
  const scheme = `etcd-${random.u32()}-${random.u32()}`;
  grpc.experimental.registerResolver(scheme, resolverClassOf(addresses));
  const close = (): void => discovery.close();
  return {
    target: `${scheme}:///${dnsLabelOf(name.slice(name.lastIndexOf('/') + 1)) || 'service'}`,
    channelOptions: { ...CHANNEL_OPTIONS },
    signal: discovery.signal,
    close,
    [Symbol.dispose]: close,
    [Symbol.asyncDispose]: async () => close(),
  };
}

/** grpc-js cannot unregister a scheme, so this refers to neither the discovery nor the client. */
class AddressList {
  readonly name: string;
  /** One for each active channel. */
  readonly subscribers = new Set<() => void>();
  endpoints: readonly GrpcEndpoint[] = [];

  constructor(name: string) {
    this.name = name;
  }

  set(instances: readonly ServiceEndpoint<unknown>[]): void {
    const texts = new Set(instances.map(({ address }) => address));
    const endpoints = [...texts].flatMap((text) => this.parse(text));
    if (JSON.stringify(endpoints) === JSON.stringify(this.endpoints)) return;
    this.endpoints = endpoints;
    for (const report of [...this.subscribers]) report();
  }

  private parse(text: string): GrpcEndpoint[] {
    const address = parseSocketAddress(text);
    if (address?.kind === 'unix') return [{ addresses: [{ path: address.path }] }];
    if (address?.kind === 'tcp')
      return [{ addresses: [{ host: address.host, port: address.port }] }];
    warnOnce(
      `etcdclient: the gRPC resolver of ${JSON.stringify(this.name)} skips the address ${JSON.stringify(text)}; register HOST:PORT or unix:PATH`,
    );
    return [];
  }
}

function resolverClassOf(addresses: AddressList): unknown {
  return class {
    private readonly report: () => void;

    constructor(_target: unknown, listener: Listener, options: Record<string, unknown>) {
      // Without a configuration from the resolver, grpc-js uses the channel's own.
      const config = options['grpc.service_config'] ? null : SERVICE_CONFIG;
      this.report = () => {
        if (addresses.subscribers.has(this.report)) notify(listener, addresses, config);
      };
    }

    static getDefaultAuthority({ path }: { readonly path: string }): string {
      return path;
    }

    updateResolution(): void {
      if (addresses.subscribers.has(this.report)) return;
      addresses.subscribers.add(this.report);
      // grpc-js forbids a synchronous call of the listener.
      void Promise.resolve().then(this.report);
    }

    /** Also called when a channel becomes idle, and then followed by `updateResolution`. */
    destroy(): void {
      addresses.subscribers.delete(this.report);
    }
  };
}

function notify(listener: Listener, { endpoints, name }: AddressList, config: object | null): void {
  if (typeof listener === 'function') {
    const note = `the instances of the etcd service ${JSON.stringify(name)}`;
    listener({ ok: true, value: endpoints }, {}, config && { ok: true, value: config }, note);
  } else {
    listener.onSuccessfulResolution(endpoints, config, null, null, {});
  }
}
