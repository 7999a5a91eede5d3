// etcdts.v1.Tenant: each method is a sequence of ordinary entries, proposed in the caller's name.
//
// A sequence can be interrupted anywhere, so its order keeps every intermediate state safe:
// - add grants access to the data last, after the limits;
// - update records a new limit before it removes the old one;
// - delete withdraws write access first and removes the role last, so it can be repeated.

import {
  dataPrefixOf,
  isTenantName,
  LIMIT_NAMES,
  LIMITS,
  limitPermission,
  limitRecords,
  precondition,
  rangeUnder,
  TENANTS_PREFIX,
  type Tenant,
} from '../../auth/tenants.js';
import { concatBytes } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Usage } from '../../server/state/tenant-usage.js';
import { type Permission, PermissionType } from '../../wire/gen/authpb.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import * as api from '../../wire/gen/etcdts.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer, endWithCall } from '../grpc/answers.js';
import { callerRefusal, writeFor } from '../grpc/callers.js';
import type { Handler, Handlers } from '../grpc/handlers.js';
import { withHeader } from '../grpc/headers.js';
import type { WriteServer } from '../server-views.js';
import { randomId } from './leases.js';

/** Concurrent lease revocations while a tenant is deleted. */
const TENANT_REVOKES_AT_ONCE = 128;

interface Entry {
  readonly kind: number;
  readonly bytes: Uint8Array;
}

const INVALID_NAME = etcdError(
  Code.invalidArgument,
  'etcdserver: a tenant name must have 1 to 63 letters, digits, ".", "_" or "-", and start with a letter or digit',
);

export function tenantHandlers(server: WriteServer): Handlers<'Tenant'> {
  const handler =
    <Request>(
      run: (operation: Operation, request: Request) => EtcdError | undefined,
    ): Handler<Request> =>
    (call, request) => {
      server.read((readError) => {
        if (call.isOver()) return;
        const error =
          readError ?? callerRefusal(server, call) ?? run(new Operation(server, call), request);
        if (error !== undefined) call.fail(error);
      });
    };
  return {
    'Tenant.TenantAdd': handler((op, request) => op.add(request)),
    'Tenant.TenantUpdate': handler((op, request) => op.update(request)),
    'Tenant.TenantGet': handler((op, { name }) => op.get(name)),
    'Tenant.TenantList': handler((op) => op.list()),
    'Tenant.TenantDelete': handler((op, { name }) => op.delete(name)),
    'Tenant.TenantAddUser': handler((op, request) => op.addUser(request)),
    'Tenant.TenantRemoveUser': handler((op, request) => op.removeUser(request)),
  };
}

/** One call. A method either returns a validation error or ends the call itself. */
class Operation {
  private readonly server: WriteServer;
  private readonly call: ServerCall;

  constructor(server: WriteServer, call: ServerCall) {
    this.server = server;
    this.call = call;
  }

  add(request: api.TenantLimitsRequest): EtcdError | undefined {
    const { name } = request;
    if (!isTenantName(name)) return INVALID_NAME;
    const limits = this.limitEntries(request, []);
    if (isEtcdError(limits)) return limits;
    const existing = this.server.state.tenants.find(name);
    if (existing !== undefined) {
      const exists = etcdError(Code.alreadyExists, `etcdserver: tenant ${name} already exists`);
      return validateActive(existing) ?? exists;
    }
    const role = TENANTS_PREFIX + name;
    const data = rangeUnder(dataPrefixOf(name, randomId(this.server.host)));
    this.change(name, [
      { kind: RequestKind.authRoleAdd, bytes: pb.encodeAuthRoleAddRequest({ name: role }) },
      ...limits,
      grantEntry(role, { permType: PermissionType.readwrite, ...data }),
    ]);
    return undefined;
  }

  update(request: api.TenantLimitsRequest): EtcdError | undefined {
    const tenant = this.find(request.name);
    if (isEtcdError(tenant)) return tenant;
    const entries = validateActive(tenant) ?? this.limitEntries(request, tenant.permissions);
    if (isEtcdError(entries)) return entries;
    this.change(tenant.name, entries);
    return undefined;
  }

  get(name: string): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    const respond = (): void => {
      const usage = this.server.state.tenantUsage.of(tenant, respond);
      if (usage !== undefined) this.respondWith(tenant, usage);
    };
    respond();
    return undefined;
  }

  list(): undefined {
    const tenants = this.server.state.tenants.all().map((tenant) => this.infoOf(tenant));
    this.respond(api.encodeTenantListResponse({ header: undefined, tenants }));
  }

  delete(name: string): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    const { role } = tenant;
    const data = rangeUnder(tenant.dataPrefix);
    const deletion = pb.encodeDeleteRangeRequest(pb.newDeleteRangeRequest(data));
    const removal = pb.encodeAuthRoleDeleteRequest({ role });
    const removeRole = (): void => {
      // A concurrent call may have finished first, and the name may be in use again.
      const isSame = this.server.state.tenants.find(name)?.id === tenant.id;
      this.change(name, isSame ? [{ kind: RequestKind.authRoleDelete, bytes: removal }] : []);
    };
    this.propose([grantEntry(role, { permType: PermissionType.read, ...data })], () =>
      this.revokeLeases(rangeUnder(tenant.leasePrefix), () =>
        this.propose([{ kind: RequestKind.deleteRange, bytes: deletion }], removeRole),
      ),
    );
    return undefined;
  }

  addUser({ name, user }: api.TenantUserRequest): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    const roles = validateActive(tenant) ?? this.server.state.auth.rolesOf(user);
    if (isEtcdError(roles)) return roles;
    if (user === 'root') return precondition('the root user cannot belong to a tenant');
    // Another role would give access outside the tenant through a Go etcd member.
    const other = roles.find((role) => role !== tenant.role);
    if (other !== undefined) {
      const conflict = other.startsWith(TENANTS_PREFIX)
        ? `belongs to tenant ${JSON.stringify(other.slice(TENANTS_PREFIX.length))}; remove it there`
        : `has the role ${JSON.stringify(other)}; revoke it`;
      return precondition(`user ${JSON.stringify(user)} ${conflict} first`);
    }
    const bytes = pb.encodeAuthUserGrantRoleRequest({ user, role: tenant.role });
    this.change(name, [{ kind: RequestKind.authUserGrantRole, bytes }]);
    return undefined;
  }

  removeUser({ name, user }: api.TenantUserRequest): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    if (!this.server.state.auth.hasRole(user, tenant.role)) {
      return precondition(`user ${JSON.stringify(user)} does not belong to tenant ${name}`);
    }
    const bytes = pb.encodeAuthUserRevokeRoleRequest({ name: user, role: tenant.role });
    this.change(name, [{ kind: RequestKind.authUserRevokeRole, bytes }]);
    return undefined;
  }

  private find(name: string): Tenant | EtcdError {
    if (!isTenantName(name)) return INVALID_NAME;
    const tenant = this.server.state.tenants.find(name);
    return tenant ?? etcdError(Code.notFound, `etcdserver: tenant ${name} not found`);
  }

  private limitEntries(
    request: api.TenantLimitsRequest,
    permissions: readonly Permission[],
  ): Entry[] | EtcdError {
    const { name } = request;
    const role = TENANTS_PREFIX + name;
    const serial = this.server.state.auth.revision;
    const entries: Entry[] = [];
    for (const limit of LIMITS) {
      const value = request[limit];
      if (value < -1 || !Number.isSafeInteger(value)) {
        const rule = 'must be positive and below 2^53, or -1 to remove the limit';
        return etcdError(Code.invalidArgument, `etcdserver: ${LIMIT_NAMES[limit]} ${rule}`);
      }
      if (value === 0) continue;
      if (value > 0)
        entries.push(grantEntry(role, limitPermission(name, limit, { serial, value })));
      for (const { key, rangeEnd } of limitRecords({ name, permissions }, limit)) {
        const bytes = pb.encodeAuthRoleRevokePermissionRequest({ role, key, rangeEnd });
        entries.push({ kind: RequestKind.authRoleRevokePermission, bytes });
      }
    }
    return entries;
  }

  /** Revokes the leases of the owner keys in a range, a page at a time. */
  private revokeLeases(range: { key: string; rangeEnd: string }, done: () => void): void {
    const request = pb.newRangeRequest({ ...range, limit: TENANT_REVOKES_AT_ONCE });
    const work = this.server.state.store.range(request, (page) => {
      if (isEtcdError(page)) return this.call.fail(page);
      const { kvs } = pb.decodeRangeResponse(concatBytes(page.kvs));
      let pendingCount = kvs.length;
      if (pendingCount === 0) done();
      for (const { lease } of kvs) {
        const bytes = pb.encodeLeaseRevokeRequest({ id: lease });
        this.propose([{ kind: RequestKind.leaseRevoke, bytes }], () => {
          if (--pendingCount > 0) return;
          this.revokeLeases({ ...range, key: `${kvs[kvs.length - 1].key}\0` }, done);
        });
      }
    });
    endWithCall(this.call, work);
  }

  private change(name: string, entries: readonly Entry[]): void {
    this.propose(entries, () => this.respondWith(this.server.state.tenants.find(name)));
  }

  /** One after the other. The first error ends the call, unless its target is already gone. */
  private propose([entry, ...rest]: readonly Entry[], done: () => void): void {
    if (entry === undefined) {
      done();
      return;
    }
    writeFor(this.server, this.call, entry, (outcome) => {
      const isGone = outcome === Errors.leaseNotFound || outcome === Errors.permissionNotGranted;
      if (isEtcdError(outcome) && !isGone) this.call.fail(outcome);
      else this.propose(rest, done);
    });
  }

  private infoOf(tenant: Tenant, usage?: Usage): api.TenantInfo {
    const { name, status, keyPrefix: prefix, maxBytes, maxKeys, maxRps } = tenant;
    const users = this.server.state.tenants.usersOf(tenant);
    return { name, status, prefix, maxBytes, maxKeys, maxRps, users, usage };
  }

  private respondWith(tenant: Tenant | undefined, usage?: Usage): void {
    const info = tenant && this.infoOf(tenant, usage);
    this.respond(api.encodeTenantResponse({ header: undefined, tenant: info }));
  }

  private respond(body: Uint8Array): void {
    const { server, call } = this;
    answer(call, withHeader(server.header(server.state.store.currentRevision), body));
  }
}

function grantEntry(role: string, perm: Permission): Entry {
  const bytes = pb.encodeAuthRoleGrantPermissionRequest({ name: role, perm });
  return { kind: RequestKind.authRoleGrantPermission, bytes };
}

function validateActive({ name, status }: Tenant): EtcdError | undefined {
  if (status === 'active') return undefined;
  return precondition(`tenant ${name} has status ${status}; delete it, then add it again`);
}
