// The entry point `etcd-ts/web`: the client for browsers and edge runtimes. It uses the JSON
// gateway, through `fetch` and WebSocket only.

import { CLIENT_TIMEOUT_MS } from '../../base/limits.js';
import {
  asBoolean,
  asEndpoints,
  asName,
  asNumber,
  asString,
  checkOptions,
  isRecord,
  rejectArgument,
} from '../calls/arguments.js';
import { interruptible } from '../calls/interruptible.js';
import { Caller, type RequestOptions } from '../calls/calls.js';
import { CoreScope } from '../core-scope.js';
import { type Account, type AccountProvider, asAccountOption } from '../transport/account.js';
import { KeySpace } from '../calls/keys.js';
import { Shutdown } from '../keyspace/shutdown.js';
import { gatewayPort } from './gateway-port.js';
import {
  asEtcdError,
  Gateway,
  type GatewayCall,
  pageOrigin,
  parseBody,
  parseStreamed,
} from './gateway.js';
import type { GatewayJson } from './json-messages.js';
import { conceal } from '../calls/printable.js';
import type { Unchecked } from '../calls/unchecked.js';

export * from '../core-exports.js';
export type { GatewayJson };

export interface ClientOptions<AccountOption = Unchecked> {
  /** URLs, which may have a path. The default is the page's origin, or else `127.0.0.1:2379`. */
  readonly endpoints?: string | readonly string[] | undefined;
  readonly account?: AccountOption | undefined;
  /** The deadline of a call, including retries; 10,000 by default. */
  readonly timeoutMs?: number | undefined;
  /** Serializable reads never return a revision older than one that this client has seen. */
  readonly monotonicReads?: boolean | undefined;
}

const CLIENT_CHECKS = {
  endpoints: asEndpoints,
  account: asAccountOption,
  timeoutMs: asNumber,
  monotonicReads: asBoolean,
};

export class Client extends CoreScope {
  private readonly gateway: Gateway;

  constructor(given?: ClientOptions<Account | AccountProvider>) {
    const options = checkOptions(given, CLIENT_CHECKS);
    const { endpoints = pageOrigin() ?? '127.0.0.1:2379', timeoutMs = CLIENT_TIMEOUT_MS } = options;
    if (endpoints.length === 0) rejectArgument('options.endpoints', 'HTTP URLs', endpoints);
    const gateway = new Gateway([endpoints].flat().map(urlOf));
    gateway.setAccount(options.account);
    super(new Caller(gatewayPort(gateway), timeoutMs, options.monotonicReads), new KeySpace(''));
    this.gateway = gateway;
    conceal(this, 'gateway');
  }

  /**
   * Makes later calls as this user, and logs in again when the token expires. Resolves with the
   * token, which is empty if authentication is disabled. A failure keeps the previous account.
   */
  async login(user: string, password: string, options?: RequestOptions): Promise<string> {
    const account = { user: asName(user, 'user'), password: asString(password, 'password') };
    const limits = checkOptions(options);
    const call = this.controller(limits, true);
    const token = await this.gateway
      .authenticate(user, password, call.signal, limits.requireLeader)
      .finally(() => call.abort());
    this.gateway.setAccount(account, token);
    return token;
  }

  /** Forgets the account. Open watches keep their token until they reconnect. */
  logout(): void {
    this.gateway.setAccount(undefined);
  }

  /** Calls any unary route, such as `maintenance/status`, in the gateway's own JSON. */
  async call<Result = GatewayJson>(
    route: string,
    request: object = {},
    given?: RequestOptions,
  ): Promise<Result> {
    const options = checkOptions(given);
    const call = callOf(route, request, options);
    const controller = this.controller(options, true);
    const response = this.gateway.send(call, controller.signal, parseBody);
    return response.finally(() => controller.abort()) as Promise<Result>;
  }

  /** Yields the results of a streaming route, such as `maintenance/snapshot`. Does not resume. */
  stream<Result = GatewayJson>(
    route: string,
    request: object = {},
    given?: RequestOptions,
  ): AsyncGenerator<Result, void, undefined> {
    const stop = new AbortController();
    return interruptible(this.results<Result>(route, request, given, stop.signal), () =>
      stop.abort(),
    );
  }

  private async *results<Result>(
    route: string,
    request: object,
    given: RequestOptions | undefined,
    stop: AbortSignal,
  ): AsyncGenerator<Result, void, undefined> {
    const options = checkOptions(given);
    const call = callOf(route, request, options);
    const controller = this.controller(options, false);
    stop.onabort = () => controller.abort();
    try {
      const body = await this.gateway.send(call, controller.signal, async ({ body }) => body);
      const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
      let partial = '';
      for (let chunk = await reader?.read(); chunk?.done === false; chunk = await reader?.read()) {
        const lines = chunk.value.split('\n');
        lines[0] = partial + lines[0];
        partial = lines.pop() ?? '';
        for (const line of lines) yield parseStreamed(line) as Result;
      }
      if (partial !== '') yield parseStreamed(partial) as Result;
    } catch (error) {
      if (!stop.aborted) throw controller.signal.reason ?? asEtcdError(error);
    } finally {
      controller.abort();
    }
  }

  override toJSON(): object {
    return { endpoints: this.gateway.urls };
  }

  /** Ends every call and watch. */
  close(): void {
    this.gateway.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Revokes the client's own sessions, for at most 5 s, and then closes it. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.caller.part(Shutdown).disposeClient(() => this.close());
  }

  private controller(options: RequestOptions, isQuick: boolean): AbortController {
    this.caller.expiries.check();
    return this.gateway.controller(
      this.caller.optionsOf(options, isQuick).timeoutMs,
      options.signal,
    );
  }
}

function callOf(path: string, request: object, { requireLeader }: RequestOptions): GatewayCall {
  const route = /^(?:\/v3\/)?(\w[\w/-]*)$/.exec(asString(path, 'route'))?.[1];
  if (route === undefined) rejectArgument('route', 'a path such as kv/range', path);
  if (!isRecord(request)) rejectArgument('request', 'an object', request);
  const body = JSON.stringify(request, (_name, value) =>
    typeof value === 'bigint' ? String(value) : value,
  );
  return { route, request: JSON.parse(body), isRepeatable: false, requireLeader };
}

/** A path is relative to the page's origin. A bare host has etcd's port. */
function urlOf(endpoint: string): string {
  let text = endpoint.trim();
  if (!text.includes('/')) text = `http://${text}${/:\d+$/.test(text) ? '' : ':2379'}`;
  try {
    const { origin, pathname } = new URL(text, text.startsWith('/') ? pageOrigin() : undefined);
    if (origin.startsWith('http')) return origin + pathname.replace(/\/+$/, '');
  } catch {
    // Reported below, with the name of the option.
  }
  return rejectArgument('options.endpoints', 'HTTP URLs', endpoint);
}
