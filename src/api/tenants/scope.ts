// What the handlers of this folder know about one call of a tenant's user.

import type { Tenant } from '../../auth/tenants.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { CallShare } from '../../rpc/share.js';
import type { Namespace } from '../methods/namespace.js';
import type { MethodRecord } from '../methods/records.js';
import type { ApiServer } from '../server-views.js';
import type { Quota } from './quota.js';
import type { RateLimit } from './rate-limit.js';
import type { CallTranslation } from './translated-call.js';

export interface Scope {
  readonly server: ApiServer;
  readonly call: ServerCall;
  readonly record: MethodRecord;
  /** As defined when the call arrived. */
  readonly tenant: Tenant;
  readonly username: string;
  readonly space: Namespace;
  readonly quota: Quota;
  readonly rate: RateLimit;
  readonly share: CallShare;
  /** Runs the ordinary handler in the tenant's key space. Streams ignore `request`. */
  forward(request: Uint8Array, translation: CallTranslation): void;
}

/** Decodes the request before it does anything else, so that the caller can catch a ProtobufError. */
export type TenantHandler = (scope: Scope, request: Uint8Array) => void;
