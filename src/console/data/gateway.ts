// The console's connection: an `etcd-ts/web` client, the tab's login, and the console's own routes.
//
// The token is kept in sessionStorage, so it survives a reload and ends with the tab. The password
// is not kept.

import { hasReason } from '../../client/calls/etcd-error.js';
import { Client, EtcdError } from '../../client/web/web.js';
import { ConsoleClient } from './console-client.js';

/** Above the page: `/v3/` lies beside `/console/`, also behind a proxy that adds a path. */
const SERVER = new URL('../', document.baseURI).href;
/** One origin may serve several clusters under different paths. */
const LOGIN_ITEM = `etcd login ${SERVER}`;
const TIMEOUT_MS = 30_000;
const UNIMPLEMENTED = 12;
const UNAVAILABLE = 14;
const UNREACHABLE = 'The server is unreachable.';

/** Words of etcd → what they mean at three in the morning. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/revision has been compacted/, 'This revision has been compacted and is no longer available.'],
  [/future revision/, 'This revision does not exist yet.'],
  [/permission denied$/, 'Permission denied.'],
  [/authentication failed/, 'Invalid user name or password.'],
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
}

export class Gateway {
  login: Login | undefined = JSON.parse(storage()?.getItem(LOGIN_ITEM) ?? 'null') ?? undefined;
  client = this.connect(SERVER);
  /** False once the server has responded to a request but not to a WebSocket. */
  hasSockets = true;

  call<Result>(route: string, request: object, signal?: AbortSignal): Promise<Result> {
    return this.client.call<Result>(route, request, { signal });
  }

  /** Calls one member directly, without a deadline. The default is the serving member. */
  async callAt<Result>(
    url: string | undefined,
    route: string,
    request: object,
    signal: AbortSignal,
  ): Promise<Result> {
    return this.connect(url ?? SERVER).call<Result>(route, request, {
      signal,
      timeoutMs: Infinity,
    });
  }

  /** Requests a route below /console/. */
  async fetch<Result>(route: string, signal: AbortSignal, method = 'GET'): Promise<Result> {
    const headers = {
      'x-etcd-console': '1',
      ...(this.login && { authorization: this.login.token }),
    };
    const response = await fetch(route, { method, headers, signal }).catch((cause) => {
      throw new EtcdError({ code: UNAVAILABLE, message: UNREACHABLE }, cause);
    });
    const json = await response.json().catch(() => undefined);
    if (response.ok && json !== undefined) return json;
    const code = response.status === 404 ? UNIMPLEMENTED : UNAVAILABLE;
    const message = `The server responded with HTTP status ${response.status}.`;
    throw new EtcdError({ code, message, ...json });
  }

  async logIn(user: string, password: string): Promise<void> {
    const token = await new Client({ endpoints: SERVER }).login(user, password);
    this.setLogin(token === '' ? undefined : { user, token });
  }

  setLogin(login: Login | undefined): void {
    this.login = login;
    this.client = this.connect(SERVER);
    if (login === undefined) storage()?.removeItem(LOGIN_ITEM);
    else storage()?.setItem(LOGIN_ITEM, JSON.stringify(login));
  }

  private connect(endpoints: string): ConsoleClient {
    const account = this.login && { token: this.login.token };
    return new ConsoleClient({ endpoints, account, timeoutMs: TIMEOUT_MS });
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
