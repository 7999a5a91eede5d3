// etcdts.v1.Usage: what fills this member's database, among the keys that the caller may read. Like a
// serializable read, it needs no quorum. A tenant's user sees the tenant's key space.

import { Code, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import { type UsageQuery, usageQueryError, UsageTally } from '../../base/usage-tally.js';
import type { SizeVisitor } from '../../mvcc/size-scan.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { encodeKeyUsageResponse } from '../../wire/gen/etcdts.js';
import type { Identity } from '../../auth/identity.js';
import type { MemberView } from '../server-views.js';
import { answer, endWithCall } from './answers.js';
import { identityOf } from './callers.js';
import type { Handlers } from './handlers.js';
import { withHeader } from './headers.js';

/** KeyUsage calls that one user or tenant may have running on a member. Each scans the whole database. */
const USAGE_SCANS_MAX = 4;
/** How often a KeyUsage call that waited for its client checks whether it may start its scan. */
const USAGE_SCAN_RETRY_MS = 50;

const TOO_MANY_SCANS = etcdError(
  Code.resourceExhausted,
  `etcdserver: this user already has ${USAGE_SCANS_MAX} usage scans running`,
);

export function usageHandlers(server: MemberView): Handlers<'Usage'> {
  let running: { readonly call: ServerCall; readonly owner: unknown }[] = [];
  // A call that has waited for its client also waits for the scans of the calls before it.
  const start = (call: ServerCall, query: UsageQuery, hasWaited: boolean): void => {
    if (call.isOver()) return;
    const who = server.isRunning() ? identityOf(server, call) : Errors.stopped;
    if (isEtcdError(who)) {
      call.fail(who);
      return;
    }
    const again = (): void => start(call, query, true);
    const owner = call.share ?? who.username;
    running = running.filter((other) => !other.call.isOver());
    const isBusy = running.filter((other) => other.owner === owner).length >= USAGE_SCANS_MAX;
    if (isBusy && !hasWaited) call.fail(TOO_MANY_SCANS);
    else if (!call.hasRoom() || !call.reserve('read')) call.whenRoom(again);
    else if (isBusy) server.host.timers.after(USAGE_SCAN_RETRY_MS, again);
    else {
      running.push({ call, owner });
      scan(server, call, who, query);
    }
  };
  return {
    'Usage.KeyUsage': (call, query) => {
      const invalid = usageQueryError(query);
      if (invalid) call.fail(etcdError(Code.invalidArgument, `etcdserver: ${invalid}`));
      else start(call, query, false);
    },
  };
}

function scan(server: MemberView, call: ServerCall, who: Identity, query: UsageQuery): void {
  const { auth, store, tenants } = server.state;
  const mayRead = auth.readableBy(who);
  const tenant = tenants.areEnforced ? tenants.ofUser(who.username) : undefined;
  if (typeof mayRead !== 'function') call.fail(mayRead);
  else if (isEtcdError(tenant)) call.fail(tenant);
  else {
    const root = tenant?.keyPrefix ?? '';
    const revision = store.currentRevision;
    const tally = new UsageTally(query);
    const visit: SizeVisitor = (key, valueBytes, isLive) => {
      if (mayRead(key)) tally.add(key.slice(root.length), valueBytes, isLive);
    };
    const respond = (): void => {
      const body = encodeKeyUsageResponse({ header: undefined, ...tally.summary() });
      answer(call, withHeader(server.header(revision), body));
    };
    endWithCall(call, store.scanSizes(root + query.prefix, visit, respond, call.origin));
  }
}
