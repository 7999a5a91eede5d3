// The rules that a method's record declares (records.ts), and which of them the compiler requires.

import type { EtcdError } from '../../base/errors.js';
import type { RequestOp } from '../../wire/gen/etcdserverpb.js';
import type { MethodTypes } from '../../wire/gen/method-types.js';
import type { Namespace } from './namespace.js';

/** Such as `KV.Range`. */
export type MethodName = keyof MethodTypes;

/** What a caller needs while authentication is enabled. */
export type Need =
  | 'nothing'
  /** A valid token or certificate, whose user need not exist, so only for reads. Checked before the handler runs. */
  | 'credential'
  /** A user that exists. Checked before the handler runs. */
  | 'user'
  /** The root role. Checked before the handler runs. */
  | 'root'
  /** The same, but the handler calls `callerRefusal` itself, because other errors come first. */
  | 'late credential'
  | 'late user'
  | 'late root'
  /** Permissions on the keys of the request, which the handler checks. */
  | 'keys'
  /** Each member checks the permissions when it applies the entry. */
  | 'entry'
  /** The handler makes calls in the caller's name, and those are checked. */
  | 'calls';

export interface Rules<Request = object, Response = object> {
  readonly access: Need;
  /**
   * What a call does while its client has not read earlier responses.
   * - `wait`: it waits before its handler runs. This is the safe choice for a unary method.
   * - `handler`: the handler decides, because it streams or knows the size of the response.
   * - `none`: the response does not grow with the stored data, and must pass when memory is short.
   */
  readonly backpressure: 'wait' | 'handler' | 'none';
  /** The request fields, at any depth, that the audit log copies. Never list a value or a secret. */
  readonly audit: readonly string[] | 'no line';
  /** Every other unary method is a change, which needs its audit line before its response. */
  readonly changesNothing?: true | { when(request: Request): boolean };
  /** The ID of the object that the call has created, for the audit log. */
  createdId?(response: Response): bigint | undefined;
  /** `handler`: the tenants' and the proxy's handlers translate them. `verbatim`: nothing does. */
  readonly keys?: KeyRules<Request, Response> | 'handler' | 'verbatim';
  /**
   * How a tenant's user is served.
   * - `translated`: by the ordinary handler, after `keys` and the quota have been applied.
   * - `custom`: by a handler in api/tenants.
   * - `unchanged`, the default: by the ordinary handler, under the user's own permissions.
   */
  readonly tenant?: 'translated' | 'custom' | 'unchanged';
  readonly skipsRateLimit?: true;
  readonly clearsProxyCache?: true;
  /** It blocks until another client acts, so traffic accounting ignores its duration. */
  readonly waitsForOthers?: true;
  /** The stream ends by itself, so a server that stops lets it finish. */
  readonly isFinite?: true;
  /** A learner rejects all other calls. */
  readonly learner?: 'serves' | { serves(request: Request): boolean };
  /** While the member turns clients away. `unavailable` is for the unary methods that clientv3 retries after that code. */
  readonly whenUnavailable?: 'serves' | 'unavailable';
  /** The request in the warning about a slow call. It must omit values and secrets. */
  logText?(request: Request): string;
}

/** Translates the messages for a tenant, or for the proxy's `--namespace`. */
export interface KeyRules<Request = object, Response = object> {
  request(space: Namespace, request: Request): Request | EtcdError;
  response?(space: Namespace, response: Response): Response;
  /** The member's handler encodes its records in `call.space`, so only the proxy needs `response`. */
  readonly isEncodedInSpace?: true;
  /**
   * The most that the request can write, for the tenant's quota and the proxy's cache; undefined for
   * a read. A lease of another tenant is replaced in place, so return the request's own puts if it has any.
   */
  writes(request: Request): Partial<RequestOp> | undefined;
}

/** A method whose messages have KEY fields must state how they are translated. */
export type RulesOf<Types extends MethodTypes[MethodName]> = Rules<
  Types['request'],
  Types['response']
> & {
  readonly audit: readonly Types['field'][] | 'no line';
} & ({ readonly keys: object } | { readonly tenant?: 'custom' | 'unchanged' }) &
  (Types['kind'] extends 'unary' ? unknown : { readonly backpressure: 'handler' }) &
  (true extends Types['takesKeys' | 'returnsKeys']
    ? { readonly keys: unknown; readonly tenant: unknown }
    : unknown) &
  (Types['returnsKeys'] extends true ? { readonly keys: string | { response: unknown } } : unknown);
