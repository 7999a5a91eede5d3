// The console's connection: an `etcd-ts/web` client, the tab's login, and the console's own routes.
//
// The token is kept in sessionStorage, so it survives a reload and ends with the tab. The password
// is not kept.

import { hasReason } from '../../client/calls/etcd-error.js';
import { errorOfResponse } from '../../client/web/gateway.js';
import { Client, EtcdError } from '../../client/web/web.js';
import { ConsoleClient } from './console-client.js';
import { Pacer } from './pacer.js';

/** Above the page: `/v3/` lies beside `/console/`, also behind a proxy that adds a path. */
const SERVER = new URL('../', document.baseURI).href;
/** `/console/v3/` is the gateway without its refusal of client certificates that have a CN. */
const CONSOLE = new URL('./', document.baseURI).href;
/** One origin may serve several clusters under different paths. */
const LOGIN_ITEM = `etcd login ${SERVER}`;
const TIMEOUT_MS = 30_000;
const UNIMPLEMENTED = 12;
const UNAVAILABLE = 14;
const UNREACHABLE = 'The server is unreachable.';
const TOKEN_REJECTED =
  'The member rejected the token. It may have expired, or its user may not exist in etcd. For an ID token, the member logs the reason.';

/** Words of etcd → what they mean at three in the morning. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/revision has been compacted/, 'This revision has been compacted and is no longer available.'],
  [/future revision/, 'This revision does not exist yet.'],
  [/permission denied$/, 'Permission denied.'],
  [/invalid user ID or password/, 'Invalid user name or password.'],
  [/no password user/, 'This user has no password. Log in with a token, or as another user.'],
  [/no leader/, 'The cluster has no leader: writes and linearizable reads are unavailable.'],
  [/timed out|deadline exceeded/, 'The request timed out: the cluster may have lost quorum.'],
  [/database space exceeded/, 'The database is full: writes are rejected. See the Cluster page.'],
  [/request is too large/, 'The request exceeds the size limit (--max-request-bytes).'],
  [/corrupt cluster/, 'Members have inconsistent data: writes are rejected. See the Cluster page.'],
  [
    /unhealthy cluster/,
    'Refused to protect quorum: a member is down or has just connected. Start all members, wait five seconds and try again.',
  ],
  [/not supported for learner/, 'This member is a learner or a stale replica. Use a voter.'],
  [/no valid response from the gateway/, UNREACHABLE],
];

export function explain(error: unknown): string {
  if (!(error instanceof EtcdError)) return error instanceof Error ? error.message : String(error);
  // After retries, the last response says more than the timeout.
  if (error.reason === 'deadlineExceeded' && error.cause instanceof EtcdError)
    return explain(error.cause);
  const quoted = /^etcdclient: \S+ responded with (HTTP .*)/.exec(error.message)?.[1];
  if (quoted !== undefined) return `The server responded with ${quoted}`;
  const meaning = MEANINGS.find(([words]) => words.test(error.message))?.[1];
  return meaning ?? error.message.replace(/^etcd(server|client): /, '');
}

/** Who asks must say who he is, first or again. */
export function needsLogin(error: unknown): boolean {
  return hasReason(error, 'userEmpty', 'invalidAuthToken', 'authOldRevision');
}

export function isDenied(error: unknown): boolean {
  return hasReason(error, 'permissionDenied');
}

/** The member lacks the route, as Go etcd does. */
export function isUnsupported(error: unknown): boolean {
  return hasReason(error, 'unimplemented', 'notFound');
}

interface Login {
  readonly user: string;
  readonly token: string;
  readonly isPasted?: boolean;
}

export class Gateway {
  login: Login | undefined = JSON.parse(storage()?.getItem(LOGIN_ITEM) ?? 'null') ?? undefined;
  /** Whether the last login was with a token. It outlasts that login. */
  prefersToken = (this.login?.isPasted ?? globalThis.history?.state?.prefersToken) === true;
  readonly pacer = new Pacer();
  private endpoint = CONSOLE;
  client = this.connect(this.endpoint);
  /** False once the server has responded to a request but not to a WebSocket. */
  hasSockets = true;

  async call<Result>(route: string, request: object, signal?: AbortSignal): Promise<Result> {
    await this.pacer.admit(signal);
    return this.client.call<Result>(route, request, { signal });
  }

  /** Calls one member directly, without a deadline. The default is the serving member. */
  async callAt<Result>(
    url: string | undefined,
    route: string,
    request: object,
    signal: AbortSignal,
  ): Promise<Result> {
    await this.pacer.admit(signal);
    return this.connect(url ?? this.endpoint).call<Result>(route, request, {
      signal,
      timeoutMs: Infinity,
    });
  }

  /** Requests a route below /console/. */
  async fetch<Result>(
    route: string,
    signal: AbortSignal,
    method = 'GET',
    body?: object,
  ): Promise<Result> {
    await this.pacer.admit(signal);
    const headers = {
      'x-etcd-console': '1',
      ...(this.login && { authorization: this.login.token }),
    };
    const response = await fetch(route, {
      method,
      headers,
      signal,
      body: JSON.stringify(body),
    }).catch((cause) => {
      throw new EtcdError({ code: UNAVAILABLE, message: UNREACHABLE }, cause);
    });
    if (!response.ok)
      throw await errorOfResponse(response, response.status === 404 ? UNIMPLEMENTED : UNAVAILABLE);
    return response.json().catch((cause) => {
      const message = `The response from ${response.url} is not JSON. Check the proxy in front of etcd.`;
      throw new EtcdError({ code: UNAVAILABLE, message }, cause);
    });
  }

  async logIn(user: string, password: string): Promise<void> {
    const token = await new Client({ endpoints: this.endpoint }).login(user, password);
    this.setLogin(token === '' ? undefined : { user, token });
  }

  /** Takes an OIDC ID token or an etcd token, and keeps it only if the member accepts it. */
  async logInWithToken(pasted: string): Promise<void> {
    // A terminal may have wrapped the token.
    const token = pasted.replace(/^\s*Bearer\s|\s/gi, '');
    if (!/^[\w.-]+$/.test(token))
      throw new Error('This is not a valid token. Paste only the token, without quotes.');
    this.setLogin({ user: '', token });
    try {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const { user } = await this.fetch<{ user: string }>('session', signal);
      this.setLogin({ user, token, isPasted: true });
    } catch (error) {
      this.setLogin(undefined);
      if (isUnsupported(error))
        throw new Error('A token login needs an etcd-ts member. Log in with a password.');
      throw needsLogin(error) ? new Error(TOKEN_REJECTED) : error;
    }
  }

  setLogin(login: Login | undefined): void {
    this.login = login;
    if (login) this.prefersToken = login.isPasted === true;
    this.client = this.connect(this.endpoint);
    if (login === undefined) storage()?.removeItem(LOGIN_ITEM);
    else storage()?.setItem(LOGIN_ITEM, JSON.stringify(login));
  }

  /** A proxy may serve the console's files in front of Go etcd, which has only `/v3/`. */
  setConsoleRoutes(areServed: boolean): void {
    const endpoint = areServed ? CONSOLE : SERVER;
    if (endpoint === this.endpoint) return;
    this.endpoint = endpoint;
    this.client = this.connect(endpoint);
  }

  private connect(endpoints: string): ConsoleClient {
    const account = this.login && { token: this.login.token };
    const client = new ConsoleClient({ endpoints, account, timeoutMs: TIMEOUT_MS });
    client.pacer = this.pacer;
    return client;
  }
}

/** Undefined where the browser blocks site data. */
export function storage(
  kind: 'sessionStorage' | 'localStorage' = 'sessionStorage',
): Storage | undefined {
  try {
    return window[kind];
  } catch {
    return undefined;
  }
}
