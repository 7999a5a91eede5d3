// JSON calls to a cluster's gateways, with login, retries and failover.
//
// Calls stay on one endpoint. `fetch` does not say whether a failed request was sent, so a write
// cannot be repeated elsewhere. With several endpoints, the one that first passes a probe is
// therefore chosen before anything is sent, and it is probed again while calls are in flight.

import { Code, Errors, type StatusCode } from '../../base/errors.js';
import { CLIENT_PROBE_TIMEOUT_MS } from '../../base/limits.js';
import type { TimerHandle } from '../../host/host.js';
import { webHost } from '../../host/web-host.js';
import {
  type Account,
  type AccountProvider,
  accountFailure,
  fetchAccount,
} from '../transport/account.js';
import { RejectedPassword } from '../transport/rejected-password.js';
import { EtcdError, hasReason } from '../calls/etcd-error.js';
import { CLOSED, TIMED_OUT, UNHEALTHY } from '../calls/statuses.js';
import { backoffMs } from '../calls/transient.js';
import { onAbort } from '../calls/signals.js';
import type { GatewayJson } from './json-messages.js';

const ERROR_BODY_CHARACTERS_MAX = 8192;
const ERROR_TEXT_CHARACTERS_MAX = 500;

export interface GatewayCall {
  readonly route: string;
  readonly request: object;
  readonly isRepeatable: boolean;
  readonly requireLeader?: boolean;
}

export class Gateway {
  readonly urls: readonly string[];
  token: string | undefined;
  /** Why the last call could not reach a member. */
  lastError: unknown;
  private account: Account | AccountProvider | undefined;
  private loggingIn: Promise<void> | undefined;
  /** The account of the last call that succeeded. */
  private provenAccount: Account | AccountProvider | undefined;
  private readonly rejected = new RejectedPassword(webHost.clock);
  private url: string | undefined;
  private choosing: Promise<void> | undefined;
  private timer: TimerHandle | undefined;
  /** The attempts in flight that move to another endpoint when theirs fails. */
  private readonly movable = new Map<AbortController, string>();
  private readonly closed = new AbortController();

  constructor(urls: readonly string[]) {
    this.urls = urls;
  }

  setAccount(account: Account | AccountProvider | undefined, token?: string): void {
    rejectSasl(account);
    this.account = account;
    this.token = account !== undefined && 'token' in account ? account.token : token;
    this.loggingIn = undefined;
    this.rejected.clear();
  }

  /** Drops the token if the error is about it and a login can replace it. */
  renewsToken(error: unknown, sentToken = this.token): boolean {
    if (!isRenewable(this.account)) return false;
    if (!hasReason(error, 'invalidAuthToken', 'authOldRevision', 'userEmpty')) return false;
    if (sentToken === this.token) this.token = undefined;
    return true;
  }

  /** A rejection is temporary if the account function has returned valid credentials before. */
  temporaryFailure(rejection: EtcdError): EtcdError | undefined {
    const isProven = typeof this.account === 'function' && this.account === this.provenAccount;
    return isProven ? accountFailure(rejection) : undefined;
  }

  /** Also aborts on the timeout, the signal and `close`. The owner aborts it when it is done. */
  controller(timeoutMs?: number, signal?: AbortSignal): AbortController {
    const controller = new AbortController();
    if (timeoutMs !== undefined) {
      const timer = webHost.timers.after(timeoutMs, () =>
        controller.abort(new EtcdError(TIMED_OUT, this.lastError)),
      );
      onAbort(controller.signal, () => timer.cancel());
    }
    for (const source of [signal, this.closed.signal]) {
      if (source === undefined || controller.signal.aborted) continue;
      if (source.aborted) controller.abort(source.reason);
      else
        onAbort(
          controller.signal,
          onAbort(source, () => controller.abort(source.reason)),
        );
    }
    return controller;
  }

  /** Resolves with an endpoint once there is a token for it. */
  async ready(signal: AbortSignal, needsToken = true): Promise<string> {
    for (let failures = 0; ; ) {
      signal.throwIfAborted();
      const { account } = this;
      if (needsToken && this.token === undefined && isRenewable(account)) {
        this.loggingIn ??= this.logIn(account);
        await unlessAborted(this.loggingIn, signal);
        continue;
      }
      if (this.urls.length === 1) return this.urls[0];
      if (this.url !== undefined) return this.url;
      await unlessAborted(this.choose(), signal);
      if (this.url === undefined) await pause(failures++, signal);
    }
  }

  /** Resolves with '' if authentication is disabled. */
  async authenticate(
    name: string,
    password: string,
    signal: AbortSignal,
    requireLeader?: boolean,
  ): Promise<string> {
    try {
      const call = {
        route: 'auth/authenticate',
        request: { name, password },
        isRepeatable: true,
        requireLeader,
      };
      return String((await this.send(call, signal, parseBody, false)).token);
    } catch (error) {
      if (hasReason(error, 'authNotEnabled')) return '';
      throw error;
    }
  }

  /** `read` takes a successful response. The caller aborts `signal` when it is done with it. */
  async send<Result>(
    call: GatewayCall,
    signal: AbortSignal,
    read: (response: Response) => Promise<Result>,
    needsToken = true,
  ): Promise<Result> {
    const { account } = this;
    let hasNewToken = false;
    for (let failures = 0; ; failures++) {
      const url = await this.ready(signal, needsToken);
      const token = needsToken ? this.token : undefined;
      const attempt = this.controller(undefined, signal);
      if (call.isRepeatable) this.monitor(attempt, url);
      try {
        const result = await read(await post(url, call, token, attempt.signal));
        this.lastError = undefined;
        this.provenAccount = account;
        return result;
      } catch (cause) {
        const error = asEtcdError(attempt.signal.reason ?? cause);
        attempt.abort();
        this.report(url, error);
        signal.throwIfAborted();
        const isRejected = this.renewsToken(error, token);
        if (isRejected && hasNewToken) throw this.temporaryFailure(error) ?? error;
        if (isRejected) hasNewToken = true;
        else if (call.requireLeader && error.reason === 'noLeader') throw error;
        else if (call.isRepeatable && error.code === Code.unavailable)
          await pause(failures, signal);
        else throw error;
      }
    }
  }

  /** After a failure of the current endpoint, the next call chooses again. */
  report(url: string, error: EtcdError): void {
    if (error.code === Code.unavailable) this.lastError = error;
    else if (error.code !== Code.deadlineExceeded) return;
    if (url === this.url) this.url = undefined;
  }

  /** Aborts the attempt if its endpoint fails a probe that another one passes. */
  monitor(attempt: AbortController, url: string): void {
    if (this.urls.length === 1 || attempt.signal.aborted) return;
    this.movable.set(attempt, url);
    onAbort(attempt.signal, () => this.movable.delete(attempt));
    this.timer ??= webHost.timers.after(CLIENT_PROBE_TIMEOUT_MS, () => this.checkHealth());
  }

  close(): void {
    this.closed.abort(new EtcdError(CLOSED));
    this.timer?.cancel();
  }

  private async logIn(account: Account | AccountProvider): Promise<void> {
    const login = this.controller();
    try {
      const token = await this.tokenOf(account, login.signal).catch((error) => {
        if (typeof account !== 'function' || !hasReason(error, 'authFailed')) throw error;
        return this.tokenOf(account, login.signal);
      });
      if (account === this.account) this.token = token;
    } catch (error) {
      throw hasReason(error, 'authFailed') ? (this.temporaryFailure(error) ?? error) : error;
    } finally {
      login.abort();
      this.loggingIn = undefined;
    }
  }

  private async tokenOf(source: Account | AccountProvider, signal: AbortSignal): Promise<string> {
    const account =
      typeof source === 'function'
        ? await fetchAccount(async () => rejectSasl(await source()), webHost.timers, signal)
        : source;
    if (!('user' in account)) return account.token;
    if (this.rejected.holdsBack(account)) throw new EtcdError(Errors.authFailed);
    try {
      const token = await this.authenticate(account.user, account.password, signal);
      this.rejected.clear();
      return token;
    } catch (error) {
      if (hasReason(error, 'authFailed')) this.rejected.noteRejection();
      throw error;
    }
  }

  private async checkHealth(): Promise<void> {
    for (const url of new Set(this.movable.values())) {
      await this.probe(url, true).catch(async () => {
        await this.choose();
        for (const [attempt, used] of this.movable) {
          if (used === url && (this.url ?? url) !== url) attempt.abort(new EtcdError(UNHEALTHY));
        }
      });
    }
    this.timer =
      this.movable.size === 0
        ? undefined
        : webHost.timers.after(CLIENT_PROBE_TIMEOUT_MS, () => this.checkHealth());
  }

  /** Without a quorum any reachable member will do, since it can serve serializable reads. */
  private choose(): Promise<void> {
    const first = (linearizable: boolean): Promise<string> =>
      Promise.any(this.urls.map((url) => this.probe(url, linearizable)));
    this.choosing ??= first(true)
      .catch(() => first(false))
      .catch(({ errors }: AggregateError) => {
        [this.lastError] = errors;
        return undefined;
      })
      .then((url) => {
        this.url = url;
        this.choosing = undefined;
      });
    return this.choosing;
  }

  /** An authentication error is a pass: members check the caller after the read. */
  private async probe(url: string, linearizable: boolean): Promise<string> {
    const probe = this.controller(CLIENT_PROBE_TIMEOUT_MS);
    const call = { route: 'cluster/member/list', request: { linearizable }, isRepeatable: true };
    try {
      await parseBody(await post(url, call, this.token, probe.signal));
    } catch (error) {
      if (!hasReason(error, 'userEmpty', 'invalidAuthToken', 'authOldRevision', 'permissionDenied'))
        throw error;
    } finally {
      probe.abort();
    }
    return url;
  }
}

function isRenewable(
  account: Account | AccountProvider | undefined,
): account is Extract<Account, { user: string }> | AccountProvider {
  return typeof account === 'function' || (account !== undefined && 'user' in account);
}

function rejectSasl<Given>(account: Given): Given {
  if (Object(account).saslMechanism === undefined) return account;
  throw new TypeError('etcdclient: etcd-ts/web does not support account.saslMechanism');
}

async function post(
  url: string,
  { route, request, requireLeader }: GatewayCall,
  token: string | undefined,
  signal: AbortSignal,
): Promise<Response> {
  const headers: Record<string, string> = token ? { authorization: token } : {};
  // etcd's CORS response does not allow these headers from another origin.
  if (`${url}/`.startsWith(`${pageOrigin() ?? url}/`)) {
    if (requireLeader) headers['grpc-metadata-hasleader'] = 'true';
    // It proves the origin to the member, also through a proxy that rewrites Host.
    if (pageOrigin() !== undefined) headers['x-etcd-console'] = '1';
  }
  const body = JSON.stringify(request);
  const response = await fetch(`${url}/v3/${route}`, { method: 'POST', headers, body, signal });
  if (response.ok) return response;
  throw await errorOfResponse(response, response.status < 500 ? Code.unknown : Code.unavailable);
}

/** The gRPC status in a failed response, or else an error with `code` that quotes the body. */
export async function errorOfResponse(response: Response, code: StatusCode): Promise<EtcdError> {
  const body = await response.text().catch(() => '');
  const json = await parseBody(new Response(body)).catch(() => undefined);
  // A proxy explains itself in HTML.
  const text = body
    .slice(0, ERROR_BODY_CHARACTERS_MAX)
    .replace(/<(head|style|script)\b.*?(<\/\1>|$)|<[^>]*>/gis, ' ')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, ERROR_TEXT_CHARACTERS_MAX);
  const message = `etcdclient: ${response.url} responded with HTTP ${response.status}`;
  return errorIn(json) ?? new EtcdError({ code, message: text ? `${message}: ${text}` : message });
}

export function pageOrigin(): string | undefined {
  return (globalThis as { location?: { origin: string } }).location?.origin;
}

export function parseBody(response: Response): Promise<GatewayJson> {
  return response.json() as Promise<GatewayJson>;
}

/** The result in one message of a stream. Throws the error that it contains instead. */
export function parseStreamed(text: string): GatewayJson {
  const json = JSON.parse(text);
  if (json.result === undefined) throw errorIn(json) ?? new Error('a message has no result');
  return json.result;
}

/** A stream wraps its status in `error`, and etcd 3.5 calls the code `grpc_code` there. */
function errorIn(json: GatewayJson | undefined): EtcdError | undefined {
  const status = (typeof json?.error === 'object' ? json.error : json) as GatewayJson | undefined;
  const code = (status?.code ?? status?.grpc_code) as StatusCode;
  const delay = (status?.details as { retryDelay?: string }[] | undefined)?.[0]?.retryDelay;
  const retryAfterMs = delay ? Math.round(Number.parseFloat(delay) * 1000) : undefined;
  return code > 0
    ? new EtcdError({ code, message: String(status?.message), retryAfterMs })
    : undefined;
}

export function asEtcdError(cause: unknown): EtcdError {
  if (cause instanceof EtcdError) return cause;
  const message = `etcdclient: no valid response from the gateway: ${cause}`;
  return new EtcdError({ code: Code.unavailable, message }, cause);
}

function unlessAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject).then(onAbort(signal, () => reject(signal.reason)));
  });
}

function pause(failures: number, signal: AbortSignal): Promise<void> {
  return unlessAborted(
    new Promise((resolve) => webHost.timers.after(backoffMs(failures), resolve)),
    signal,
  );
}
