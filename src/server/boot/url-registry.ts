// A discovery service that speaks the v2 API (--discovery URL). Its keys are the paths of URLs.
// Source: etcd 3.5 server/etcdserver/api/v2discovery.

import { fromUtf8, utf8 } from '../../base/bytes.js';
import { DISCOVERY_ANSWER_BYTES_MAX } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { Registry, RegistryListing } from '../../cluster/discovery.js';
import type { RegistryDiscovery } from '../../config/discovery-options.js';
import type { Host } from '../../host/host.js';
import { type Place, placeOf } from '../../peer/peer-url.js';
import { HttpClient } from '../../rpc/http/http-client.js';

/** A wait can be lost with its connection, so the list is read again this often. */
const WAIT_MS = 30_000;

interface Reply {
  readonly errorCode?: unknown;
  readonly node?: { readonly value?: unknown; readonly nodes?: unknown };
}
type Done = (failure: string | undefined, reply: Reply, index: Revision) => void;

/** Returns the registry and the path of the cluster's directory, or why the URL is invalid. */
export function openUrlRegistry(
  host: Host,
  options: RegistryDiscovery,
): { registry: Registry; directory: string } | string {
  const [, scheme, authority = '', path] =
    /^(https?):\/\/([^/?#@\s]+)(\/[!-"$->@-~]*)$/.exec(options.token) ?? [];
  const port = /:\d+$/.test(authority) ? '' : scheme === 'https' ? ':443' : ':80';
  const place = placeOf(`${scheme}://${authority}${port}`);
  const directory = `/${(path ?? '').split('/').filter(Boolean).join('/')}`;
  if (place === undefined || directory === '/')
    return '--discovery must be an http or https URL with a path, such as http://10.0.0.1:2379/v2/keys/discovery/TOKEN';
  return { registry: new UrlRegistry(host, options, { ...place, authority }), directory };
}

class UrlRegistry implements Registry {
  private readonly http: HttpClient;
  private readonly place: Place & { readonly authority: string };
  private readonly timeoutMs: number;
  private isClosed = false;

  constructor(
    host: Host,
    options: RegistryDiscovery,
    place: Place & { readonly authority: string },
  ) {
    const { network, clock, timers } = host;
    this.place = place;
    this.timeoutMs = options.requestTimeoutMs;
    this.http = new HttpClient({
      ...{ network, clock, timers, connectTimeoutMs: options.dialTimeoutMs, idleConnectionsMax: 0 },
      tls: (serverName) => ({
        serverName: /^[\d.]+$|:/.test(serverName) ? '' : serverName,
        alpn: ['http/1.1'],
        skipVerification: false,
      }),
    });
  }

  get(key: string, done: (failure: string | undefined, value: string | undefined) => void): void {
    this.ask(`${key}?quorum=true`, { expected: 100 }, (failure, { node }) =>
      done(failure, typeof node?.value === 'string' ? node.value : undefined),
    );
  }

  list(prefix: string, done: (failure: string | undefined, found: RegistryListing) => void): void {
    this.ask(`${prefix}?quorum=true`, {}, (failure, { node }, revision) => {
      const nodes = Array.isArray(node?.nodes) ? node.nodes : [];
      const entries = nodes
        .filter((each) => typeof each?.key === 'string' && typeof each.value === 'string')
        .sort((a, b) => a.createdIndex - b.createdIndex)
        .map(({ key, value }) => ({ key: `${prefix}/${key.split('/').at(-1)}`, value }));
      done(failure, { revision, entries });
    });
  }

  /** The key is the member's ID, so one that exists is from an earlier attempt, and keeps its place. */
  put(key: string, value: string, done: (failure: string | undefined) => void): void {
    const form = `value=${encodeURIComponent(value)}`;
    this.ask(`${key}?prevExist=false`, { form, expected: 105 }, (failure) => done(failure));
  }

  awaitChange(prefix: string, after: Revision, done: (failure: string | undefined) => void): void {
    const target = `${prefix}?wait=true&recursive=true&waitIndex=${after + 1}`;
    this.ask(target, { expected: 401, isWait: true }, (failure) => done(failure));
  }

  close(): void {
    this.isClosed = true;
    this.http.close();
  }

  /** `expected` is the code of an error that is no failure. */
  private ask(
    target: string,
    { form, expected, isWait }: { form?: string; expected?: number; isWait?: boolean },
    done: Done,
  ): void {
    const { authority, ...place } = this.place;
    const request = {
      ...{ ...place, target, method: form === undefined ? 'GET' : 'PUT' },
      headers: [
        ['Host', authority],
        ['Content-Type', 'application/x-www-form-urlencoded'],
      ] as const,
      ...(form !== undefined && { body: utf8(form) }),
    };
    const limits = {
      timeoutMs: isWait ? WAIT_MS : this.timeoutMs,
      bodyBytesMax: DISCOVERY_ANSWER_BYTES_MAX,
    };
    this.http.request(request, limits, (error, response) => {
      if (this.isClosed) return;
      if (response === undefined)
        return done(isWait && error?.code === 'ETIMEDOUT' ? undefined : error?.message, {}, 0);
      const text = fromUtf8(response.body);
      const reply = parseReply(text);
      const isGood =
        reply?.node !== undefined || (expected !== undefined && reply?.errorCode === expected);
      const failure = isGood ? undefined : `HTTP ${response.status}: ${text.slice(0, 200).trim()}`;
      done(failure, reply ?? {}, Number(response.headers.get('x-etcd-index')) || 0);
    });
  }
}

function parseReply(text: string): Reply | undefined {
  try {
    return JSON.parse(text) ?? undefined;
  } catch {
    return undefined;
  }
}
