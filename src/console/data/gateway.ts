// Calls of the server's JSON gateway, and what their errors mean to a person.
//
// The token of a login is here and nowhere else: it goes with the tab. Nothing of the page knows
// more of the server than these paths, which are etcd's own.

/** Above the page: `/v3/` lies beside `/console/`, also behind a proxy that adds a path. */
const SERVER = new URL('../', document.baseURI);

class GatewayError extends Error {
  /** Of gRPC. */
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

const INVALID_ARGUMENT = 3;
const PERMISSION_DENIED = 7;
const UNAVAILABLE = 14;
const UNAUTHENTICATED = 16;

/** Words of etcd → what they mean at three in the morning. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/revision has been compacted/, 'This revision has been compacted and is no longer available.'],
  [/future revision/, 'This revision does not exist yet.'],
  [/permission denied/, 'Permission denied.'],
  [/authentication failed/, 'Invalid user name or password.'],
  [/no leader/, 'The cluster has no leader: writes and linearizable reads are unavailable.'],
  [/timed out/, 'The request timed out: the cluster may have lost quorum.'],
  [/database space exceeded/, 'The database is full: writes are rejected. See the Cluster page.'],
  [/request is too large/, 'The request exceeds the size limit (--max-request-bytes).'],
  [/corrupt cluster/, 'Members have inconsistent data: writes are rejected. See the Cluster page.'],
];

export function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const meaning = MEANINGS.find(([words]) => words.test(error.message))?.[1];
  return meaning ?? error.message.replace(/^etcdserver: /, '');
}

/** Who asks must say who he is, first or again. */
export function needsLogin(error: unknown): boolean {
  if (!(error instanceof GatewayError)) return false;
  const isNobody = error.code === INVALID_ARGUMENT && /user name is empty/.test(error.message);
  return isNobody || error.code === UNAUTHENTICATED;
}

export function isDenied(error: unknown): boolean {
  return error instanceof GatewayError && error.code === PERMISSION_DENIED;
}

export interface Login {
  readonly user: string;
  readonly token: string;
}

export class Gateway {
  /** undefined: nobody in particular. */
  login: Login | undefined;

  /** `server`: another member than the one that this page is from. */
  async call<Answer>(
    path: string,
    request: object,
    signal?: AbortSignal,
    server: URL = SERVER,
  ): Promise<Answer> {
    const { login } = this;
    const response = await fetch(new URL(`v3/${path}`, server), {
      method: 'POST',
      body: JSON.stringify(request),
      headers: login === undefined ? {} : { Authorization: login.token },
      signal: signal ?? null,
    }).catch((error: unknown) => {
      if (signal?.aborted === true) throw error;
      throw new GatewayError(UNAVAILABLE, 'The server is unreachable.');
    });
    const answer = (await response.json().catch(() => ({}))) as Answer & Partial<GatewayError>;
    if (response.ok) return answer;
    throw new GatewayError(answer.code ?? 2, answer.message ?? `HTTP status ${response.status}`);
  }

  async logIn(user: string, password: string): Promise<void> {
    const request = { name: user, password };
    const { token } = await this.call<{ token: string }>('auth/authenticate', request);
    this.login = { user, token };
  }

  /** Where several requests and answers go to and fro: the token is told as its protocol. */
  openSocket(path: string): WebSocket {
    const url = new URL(`v3/${path}`, SERVER);
    url.protocol = url.protocol.replace('http', 'ws');
    return new WebSocket(url, this.login === undefined ? [] : ['Bearer', this.login.token]);
  }
}
