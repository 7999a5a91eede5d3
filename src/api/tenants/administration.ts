// etcdts.v1.Tenant: each method is a sequence of ordinary entries, proposed in the caller's name.
//
// A sequence can be interrupted anywhere, so its order keeps every intermediate state safe:
// - add grants access to the data last, after the limits;
// - update records a new limit before it removes the old one;
// - a user gets its new role before it loses the old one;
// - delete withdraws write access first and removes the role last, so it can be repeated.
//
// `auth apply` counts these entries to detect other clients (cli/etcdctl/access-file/revision-count.ts).

import {
  dataPrefixOf,
  idText,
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
import { fail } from '../../base/assert.js';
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
import {
  addRoleEntry,
  deleteRoleEntry,
  type Entry,
  grantEntry,
  revokeEntry,
} from './role-entries.js';

/** Concurrent lease revocations while a tenant is deleted. */
const TENANT_REVOKES_AT_ONCE = 128;

const INVALID_NAME = etcdError(
  Code.invalidArgument,
  'etcdserver: a tenant name must have 1 to 63 letters, digits, ".", "_" or "-", and start with a letter or digit',
);

const INVALID_ID = etcdError(
  Code.invalidArgument,
  "etcdserver: a tenant ID must be the 16 hexadecimal digits in the tenant's prefix",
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
    'Tenant.TenantAddUser': handler((op, request) => op.addUser(request, 'role')),
    'Tenant.TenantAddReader': handler((op, request) => op.addUser(request, 'readerRole')),
    'Tenant.TenantRestore': handler((op, request) => op.restore(request)),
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
    const existing = this.server.state.tenants.find(name);
    if (existing === undefined)
      return this.activate(request, randomId(this.server.host), undefined);
    const exists = etcdError(Code.alreadyExists, `etcdserver: tenant ${name} already exists`);
    return validateActive(existing) ?? exists;
  }

  /** It can be repeated, and also ends the status `incomplete` or `deleting`. */
  restore(request: api.TenantRestoreRequest): EtcdError | undefined {
    const { name, tenantId } = request;
    const { tenants } = this.server.state;
    if (!isTenantName(name)) return INVALID_NAME;
    const id = /^[0-7][0-9a-f]{15}$/.test(tenantId) ? BigInt(`0x${tenantId}`) : 0n;
    if (id === 0n) return INVALID_ID;
    // Their lease IDs would collide.
    const twin = tenants.all().find((other) => other.id === id && other.name !== name);
    if (twin !== undefined) return precondition(`tenant ${twin.name} has the ID ${tenantId}`);
    const existing = tenants.find(name);
    if (existing === undefined || existing.id === id || existing.status === 'incomplete')
      return this.activate(request, id, existing);
    const advice = `if you do not need its keys, first run "etcdctl tenant delete ${name}"`;
    return etcdError(
      Code.alreadyExists,
      `etcdserver: tenant ${name} already exists with the ID ${idText(existing.id)}; ${advice}`,
    );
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
    const reading = { permType: PermissionType.read, ...rangeUnder(tenant.dataPrefix) };
    // The withdrawal outdates a JWT, whose client then logs in and repeats the call.
    const withdrawal = tenant.status === 'deleting' ? [] : [grantEntry(tenant.role, reading)];
    this.propose(withdrawal, () =>
      this.revokeLeases(rangeUnder(tenant.leasePrefix), () => this.finishDeletion(tenant)),
    );
    return undefined;
  }

  addUser(
    { name, user }: api.TenantUserRequest,
    access: 'role' | 'readerRole',
  ): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    const roles = validateActive(tenant) ?? this.server.state.auth.rolesOf(user);
    if (isEtcdError(roles)) return roles;
    if (user === 'root') return precondition('the root user cannot belong to a tenant');
    // Another role would give access outside the tenant through a Go etcd member.
    const other = roles.find((role) => role !== tenant.role && role !== tenant.readerRole);
    if (other !== undefined) {
      const current = this.server.state.tenants.ofRole(other);
      const conflict =
        current !== undefined
          ? `belongs to tenant ${JSON.stringify(current.name)}; remove it there`
          : `has the role ${JSON.stringify(other)}; revoke it`;
      return precondition(`user ${JSON.stringify(user)} ${conflict} first`);
    }
    const role = tenant[access];
    const reading = { permType: PermissionType.read, ...rangeUnder(tenant.dataPrefix) };
    const definition = [
      { ...addRoleEntry(role), ignores: Errors.roleAlreadyExist },
      grantEntry(role, reading),
    ];
    this.change(name, [
      ...(access === 'readerRole' ? definition : []),
      {
        kind: RequestKind.authUserGrantRole,
        bytes: pb.encodeAuthUserGrantRoleRequest({ user, role }),
      },
      ...roles.filter((one) => one !== role).map((one) => revokeEntry(user, one)),
    ]);
    return undefined;
  }

  removeUser({ name, user }: api.TenantUserRequest): EtcdError | undefined {
    const tenant = this.find(name);
    if (isEtcdError(tenant)) return tenant;
    const roles = this.server.state.tenants.rolesIn(tenant, user);
    if (roles.length === 0) {
      return precondition(`user ${JSON.stringify(user)} does not belong to tenant ${name}`);
    }
    this.change(
      name,
      roles.map((role) => revokeEntry(user, role)),
    );
    return undefined;
  }

  private activate(
    request: api.TenantLimitsRequest,
    id: bigint,
    existing: Tenant | undefined,
  ): EtcdError | undefined {
    const { name } = request;
    const limits = this.limitEntries(request, existing?.permissions ?? []);
    if (isEtcdError(limits)) return limits;
    const role = TENANTS_PREFIX + name;
    const data = rangeUnder(dataPrefixOf(name, id));
    this.change(name, [
      ...(existing === undefined ? [addRoleEntry(role)] : []),
      ...limits,
      grantEntry(role, { permType: PermissionType.readwrite, ...data }),
    ]);
    return undefined;
  }

  private finishDeletion(tenant: Tenant): void {
    const { server, call } = this;
    const current = (): Tenant | undefined => server.state.tenants.ofRole(tenant.readerRole);
    if (current()?.status === 'active') {
      call.fail(precondition(`tenant ${tenant.name} was added again during its deletion`));
      return;
    }
    const deletion = pb.newDeleteRangeRequest(rangeUnder(tenant.dataPrefix));
    const bytes = pb.encodeDeleteRangeRequest(deletion);
    writeFor(server, call, { kind: RequestKind.deleteRange, bytes }, (outcome) => {
      if (isEtcdError(outcome)) return call.fail(outcome);
      if (outcome.kind !== 'delete-range') fail('a deletion must return its result');
      const lastRevision = outcome.deleted > 0 ? outcome.revision - 1 : -1;
      // A concurrent call may have finished first, and the name may be in use again.
      const roles = current()?.status === 'deleting' ? [tenant.readerRole, tenant.role] : [];
      this.propose(roles.map(deleteRoleEntry), () =>
        this.respond(api.encodeTenantResponse(api.newTenantResponse({ lastRevision }))),
      );
    });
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
        entries.push({
          kind: RequestKind.authRoleRevokePermission,
          bytes,
          ignores: Errors.permissionNotGranted,
        });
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
        this.propose(
          [{ kind: RequestKind.leaseRevoke, bytes, ignores: Errors.leaseNotFound }],
          () => {
            if (--pendingCount > 0) return;
            this.revokeLeases({ ...range, key: `${kvs[kvs.length - 1].key}\0` }, done);
          },
        );
      }
    });
    endWithCall(this.call, work);
  }

  private change(name: string, entries: readonly Entry[]): void {
    this.propose(entries, () => this.respondWith(this.server.state.tenants.find(name)));
  }

  /** One after the other. The first error ends the call. */
  private propose([entry, ...rest]: readonly Entry[], done: () => void): void {
    if (entry === undefined) {
      done();
      return;
    }
    writeFor(this.server, this.call, entry, (outcome) => {
      if (isEtcdError(outcome) && outcome !== entry.ignores) this.call.fail(outcome);
      else this.propose(rest, done);
    });
  }

  private infoOf(tenant: Tenant, usage?: Usage): api.TenantInfo {
    const { name, status, keyPrefix: prefix, maxBytes, maxKeys, maxRps } = tenant;
    const { tenants } = this.server.state;
    const users = tenants.usersOf(tenant);
    const readers = users.filter((user) => tenants.isReader(tenant, user));
    return { name, status, prefix, maxBytes, maxKeys, maxRps, users, readers, usage };
  }

  private respondWith(tenant: Tenant | undefined, usage?: Usage): void {
    const info = tenant && this.infoOf(tenant, usage);
    this.respond(api.encodeTenantResponse(api.newTenantResponse({ tenant: info })));
  }

  private respond(body: Uint8Array): void {
    const { server, call } = this;
    answer(call, withHeader(server.header(server.state.store.currentRevision), body));
  }
}

function validateActive({ name, status, id }: Tenant): EtcdError | undefined {
  if (status === 'active') return undefined;
  const advice =
    id === 0n
      ? 'delete it, then add it again'
      : `"etcdctl tenant add ${name} --id ${idText(id)}" makes it active again, and "etcdctl tenant delete ${name}" deletes its keys`;
  return precondition(`tenant ${name} has status ${status}; ${advice}`);
}
