// The discovery service over our own client: the few calls that founders make there.

import { isError } from '../../base/is-error.js';
import { fromUtf8, utf8 } from '../../base/bytes.js';
import { namingPair } from '../../rpc/tls/tls-files.js';
import { encryptedKeyError } from '../../base/pem.js';
import { Code } from '../../base/errors.js';
import { DISCOVERY_ANSWER_BYTES_MAX } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import { callWith, type Target } from '../../client/calls/call-port.js';
import { Connection } from '../../client/transport/connection.js';
import { type Endpoint, parseEndpoint, type TlsOptions } from '../../client/calls/endpoint.js';
import { KeySpace, keyText } from '../../client/calls/keys.js';
import { Watcher } from '../../client/streams/watcher.js';
import type { Registry, RegistryListing } from '../../cluster/discovery.js';
import { DiskError, type Disk, type Host } from '../../host/host.js';
import type { GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodePutResponse,
  decodeRangeResponse,
  decodeWatchResponse,
  encodePutRequest,
  encodeRangeRequest,
  newPutRequest,
  newRangeRequest,
  type RangeRequest,
  type RangeResponse,
  SortOrder,
  SortTarget,
} from '../../wire/gen/etcdserverpb.js';
import type { RegistryDiscovery } from '../../config/discovery-options.js';

const RANGE: Target = { path: '/etcdserverpb.KV/Range', isRepeatable: true };
/** The same value at the same key: a second time does no harm. */
const PUT: Target = { path: '/etcdserverpb.KV/Put', isRepeatable: true };
const KEYS = new KeySpace('');
const NOTHING: RegistryListing = { revision: 0, entries: [] };

/** A text says what is wrong with the options. */
export function openRegistry(host: Host, options: RegistryDiscovery): Registry | string {
  const connection = openConnection(host, options);
  if (typeof connection === 'string') return connection;
  return new EtcdRegistry(connection, options.requestTimeoutMs);
}

/** Connects to the client ports of a cluster, or returns what is wrong with the options. */
export function openConnection(
  host: Host,
  options: Omit<RegistryDiscovery, 'kind' | 'token' | 'requestTimeoutMs'>,
): Connection | string {
  const tls = tlsOf(host.disk, options.tls);
  if (typeof tls === 'string') return tls;
  const endpoints: Endpoint[] = [];
  for (const text of options.endpoints) {
    const endpoint = parseEndpoint(text, tls);
    if (endpoint === undefined) return `invalid endpoint: ${JSON.stringify(text)}`;
    const error = endpoint.tls && host.network.tlsComplaint(endpoint.tls);
    if (options.tls && error !== undefined) return namingPair(error, options.tls);
    endpoints.push(endpoint);
  }
  return new Connection({
    host,
    endpoints,
    connectTimeoutMs: options.dialTimeoutMs,
    receiveBytesMax: DISCOVERY_ANSWER_BYTES_MAX,
    keepalive: options.keepalive,
    account: options.account,
  });
}

/** Includes the connection error if no endpoint was reachable. */
export function failureText(connection: Connection, status: GrpcStatus): string {
  const { message, cause } = connection.errorOf(status);
  return isError(cause) ? `${message} (${cause.message})` : message;
}

class EtcdRegistry implements Registry {
  private readonly connection: Connection;
  private readonly timeoutMs: number;
  private watcher: Watcher | undefined;
  private isClosed = false;

  constructor(connection: Connection, timeoutMs: number) {
    this.connection = connection;
    this.timeoutMs = timeoutMs;
  }

  get(key: string, done: (failure: string | undefined, value: string | undefined) => void): void {
    this.range(KEYS.range(key), (failure, response) => {
      const value = response?.kvs[0]?.value;
      done(failure, value === undefined ? undefined : fromUtf8(value));
    });
  }

  list(prefix: string, done: (failure: string | undefined, found: RegistryListing) => void): void {
    const order = { sortOrder: SortOrder.ascend, sortTarget: SortTarget.create };
    this.range({ ...KEYS.range({ prefix }), ...order }, (failure, response) => {
      if (response === undefined) {
        done(failure, NOTHING);
        return;
      }
      const entries = response.kvs.map(({ key, value }) => ({
        key: keyText(key),
        value: fromUtf8(value),
      }));
      done(undefined, { revision: response.header?.revision ?? 0, entries });
    });
  }

  put(key: string, value: string, done: (failure: string | undefined) => void): void {
    const bytes = encodePutRequest(newPutRequest({ key: KEYS.key(key), value: utf8(value) }));
    const options = { timeoutMs: this.timeoutMs };
    callWith(this.connection, PUT, bytes, options, decodePutResponse, (status) => {
      if (!this.isClosed) done(this.failureOf(status));
    });
  }

  awaitChange(prefix: string, after: Revision, done: (failure: string | undefined) => void): void {
    const request = { ...KEYS.range({ prefix }), startRevision: after + 1 };
    this.watcher = new Watcher(
      this.connection,
      request,
      {},
      {
        decode: decodeWatchResponse,
        onResponse: ({ events }) => {
          if (events.length === 0 || this.isClosed) return;
          this.watcher?.cancel();
          done(undefined);
        },
        onEnd: (status) => {
          if (!this.isClosed) done(this.failureOf(status) ?? 'the discovery watch was closed');
        },
      },
    );
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.watcher?.cancel();
    this.connection.close();
  }

  private range(
    request: Partial<RangeRequest>,
    done: (failure: string | undefined, response: RangeResponse | undefined) => void,
  ): void {
    const bytes = encodeRangeRequest(newRangeRequest(request));
    const options = { timeoutMs: this.timeoutMs };
    callWith(this.connection, RANGE, bytes, options, decodeRangeResponse, (status, response) => {
      if (!this.isClosed) done(this.failureOf(status), response);
    });
  }

  /** With why no endpoint could be reached, where that was it. */
  private failureOf(status: GrpcStatus): string | undefined {
    if (status.code === Code.ok) return undefined;
    return failureText(this.connection, status);
  }
}

/** A text says which file cannot be read. */
export function tlsOf(
  disk: Disk,
  paths: RegistryDiscovery['tls'],
): TlsOptions | undefined | string {
  if (paths === undefined) return undefined;
  const { certPath, keyPath, caPath, skipVerification } = paths;
  try {
    const keyPem = keyPath === '' ? undefined : textOf(disk, keyPath);
    const encrypted = keyPem && encryptedKeyError(keyPem, keyPath);
    if (encrypted) return `tls: ${encrypted}`;
    return {
      ...(certPath === '' ? {} : { certificatePem: textOf(disk, certPath) }),
      ...(keyPem === undefined ? {} : { keyPem }),
      ...(caPath === '' ? {} : { caPem: textOf(disk, caPath) }),
      skipVerification,
    };
  } catch (error) {
    if (error instanceof DiskError) return error.message;
    throw error;
  }
}

function textOf(disk: Disk, path: string): string {
  const file = disk.open(path, { mode: 'read' });
  const bytes = new Uint8Array(file.sizeBytes());
  file.readAt(bytes, 0);
  file.close();
  return fromUtf8(bytes);
}
