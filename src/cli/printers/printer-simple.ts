// The format `simple`: what people read and shell scripts cut apart.

import { EMPTY_BYTES, fromLatin1 } from '../../base/bytes.js';
import { hexText } from '../../base/quote.js';
import { prefixEnd } from '../../client/calls/keys.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import type { Permission } from '../../wire/gen/authpb.js';
import { PermissionType } from '../../wire/gen/authpb.js';
import { AlarmMemberDescription, type TxnResponse } from '../../wire/gen/etcdserverpb.js';
import { textOf } from '../../wire/text.js';
import { OPEN_END } from '../keys/key-range.js';
import { hashRows, memberRows, statusRows } from './table-rows.js';
import type { Output } from '../command/output.js';
import type { Printer, PrintOptions, Results } from './results.js';
import { tenantLines } from './tenants.js';

function printKeyValue(kv: KeyValue | undefined, valueOnly: boolean, options: PrintOptions): void {
  const { out, hex } = options;
  const key = kv?.key ?? '';
  const value = kv?.value ?? EMPTY_BYTES;
  if (!valueOnly && hex) out.line(hexText(fromLatin1(key)));
  else if (!valueOnly) out.latin1Line(key);
  out.line(hex ? hexText(value) : value);
}

/** Lease ids have 16 digits, whatever they are. */
export function leaseId(id: bigint): string {
  return id < 0n ? `-${(-id).toString(16).padStart(15, '0')}` : id.toString(16).padStart(16, '0');
}

function memberId(id: bigint | undefined): string {
  return (id ?? 0n).toString(16);
}

function paddedId(id: bigint | undefined): string {
  return memberId(id).padStart(16);
}

function printTxn(response: TxnResponse, options: PrintOptions): void {
  options.out.line(response.succeeded ? 'SUCCESS' : 'FAILURE');
  for (const op of response.responses) {
    options.out.line();
    const { responseRange, responsePut, responseDeleteRange } = op;
    if (responseRange !== undefined) {
      simplePrinter.get?.({ response: responseRange, valuesOnly: false }, options);
    } else if (responsePut !== undefined) simplePrinter.put?.({ response: responsePut }, options);
    else if (responseDeleteRange !== undefined) {
      simplePrinter.del?.({ response: responseDeleteRange }, options);
    }
  }
}

function printTimeToLive(result: Results['leaseTimeToLive'], out: Output): void {
  const { id, ttl, grantedTtl, keys } = result.response;
  if (grantedTtl === 0 && ttl === -1) {
    out.line(`lease ${leaseId(id)} already expired`);
    return;
  }
  out.write(`lease ${leaseId(id)} granted with TTL(${grantedTtl}s), remaining(${ttl}s)`);
  if (result.withKeys) {
    out.write(', attached keys([');
    for (const [i, key] of keys.entries()) out.write(i === 0 ? '' : ' ', fromLatin1(key));
    out.write('])');
  }
  out.line();
}

function printPermissions(permissions: readonly Permission[], type: number, out: Output): void {
  const shown = permissions.filter(
    ({ permType }) => permType === type || permType === PermissionType.readwrite,
  );
  for (const { key, rangeEnd } of shown) {
    if (rangeEnd === '') {
      out.line('\t', fromLatin1(key));
      continue;
    }
    const isOpen = rangeEnd === OPEN_END;
    const end = isOpen ? '<open ended>' : `${rangeEnd})`;
    const isPrefix = key !== '' && prefixEnd(key) === rangeEnd;
    out.line(fromLatin1(`\t[${key}, ${end}${isPrefix ? ` (prefix ${key})` : ''}`));
  }
}

function printRole({ role, response }: Results['roleGet'], out: Output): void {
  const isAlmighty = role === 'root' && response.perm.length === 0;
  out.line(`Role ${role}`);
  for (const [title, type] of [
    ['KV Read:', PermissionType.read],
    ['KV Write:', PermissionType.write],
  ] as const) {
    out.line(title);
    if (isAlmighty) out.line('\t[, <open ended>');
    else printPermissions(response.perm, type, out);
  }
}

function printRevokedPermission(result: Results['roleRevoke'], out: Output): void {
  const { role, key, rangeEnd } = result;
  let what: readonly (string | Uint8Array)[] = [`key ${key}`];
  if (rangeEnd === OPEN_END) what = [`range [${key}, <open ended>`];
  else if (rangeEnd !== '') what = [`range [${key}, `, fromLatin1(rangeEnd), ')'];
  out.line('Permission of ', ...what, ` is revoked from role ${role}`);
}

function printRows(rows: readonly (readonly string[])[], out: Output): void {
  for (const row of rows) out.line(row.join(', '));
}

const keyPrinter: Printer = {
  increment: ({ response }, { out }) => out.line(String(response.value)),
  get: ({ response, valuesOnly }, options) => {
    for (const kv of response.kvs) printKeyValue(kv, valuesOnly, options);
  },
  put: ({ response }, options) => {
    options.out.line('OK');
    if (response.prevKv !== undefined) printKeyValue(response.prevKv, false, options);
  },
  del: ({ response }, options) => {
    options.out.line(String(response.deleted));
    for (const kv of response.prevKvs) printKeyValue(kv, false, options);
  },
  txn: ({ response }, options) => printTxn(response, options),
  watch: ({ response }, options) => {
    for (const event of response.events) {
      options.out.line(event.type === 0 ? 'PUT' : 'DELETE');
      if (event.prevKv !== undefined) printKeyValue(event.prevKv, false, options);
      printKeyValue(event.kv, false, options);
    }
  },
  leaseGrant: ({ response: { id, ttl } }, { out }) =>
    out.line(`lease ${leaseId(id)} granted with TTL(${ttl}s)`),
  leaseRevoke: ({ id }, { out }) => out.line(`lease ${leaseId(id)} revoked`),
  leaseKeepAlive: ({ response: { id, ttl } }, { out }) =>
    out.line(`lease ${leaseId(id)} keepalived with TTL(${ttl})`),
  leaseTimeToLive: (result, { out }) => printTimeToLive(result, out),
  leaseList: ({ response: { leases } }, { out }) => {
    out.line(`found ${leases.length} leases`);
    for (const { id } of leases) out.line(leaseId(id));
  },
};

const clusterPrinter: Printer = {
  memberAdd: ({ response: { member, header } }, { out }) => {
    const role = member?.isLearner === true ? ' as learner' : '';
    const cluster = paddedId(header?.clusterId);
    out.line(`Member ${paddedId(member?.id)} added${role} to cluster ${cluster}`);
  },
  memberRemove: ({ id, response: { header } }, { out }) =>
    out.line(`Member ${paddedId(id)} removed from cluster ${paddedId(header?.clusterId)}`),
  memberUpdate: ({ id, response: { header } }, { out }) =>
    out.line(`Member ${paddedId(id)} updated in cluster ${paddedId(header?.clusterId)}`),
  memberPromote: ({ id, response: { header } }, { out }) =>
    out.line(`Member ${paddedId(id)} promoted in cluster ${paddedId(header?.clusterId)}`),
  memberList: ({ response }, { out }) => printRows(memberRows(response.members), out),
  endpointHealth: (endpoints, { out, errors }) => {
    for (const { endpoint, took, error } of endpoints) {
      if (error !== '')
        errors.line(`${endpoint} is unhealthy: failed to commit proposal: ${error}`);
      else out.line(`${endpoint} is healthy: successfully committed proposal: took = ${took}`);
    }
  },
  endpointStatus: (endpoints, { out }) => printRows(statusRows(endpoints), out),
  endpointHashKv: (endpoints, { out }) => printRows(hashRows(endpoints), out),
  alarm: ({ response }, { out }) => {
    for (const alarm of response.alarms) out.line(textOf(AlarmMemberDescription, alarm));
  },
  moveLeader: ({ from, to }, { out }) =>
    out.line(`Leadership transferred from ${memberId(from)} to ${memberId(to)}`),
  downgrade: ({ action, response }, { out }) =>
    out.line(`Downgrade ${action} success, cluster version ${response.version}`),
};

const accessPrinter: Printer = {
  authStatus: ({ response }, { out }) => {
    out.line(`Authentication Status: ${response.enabled}`);
    out.line(`AuthRevision: ${response.authRevision}`);
  },
  roleAdd: ({ role }, { out }) => out.line(`Role ${role} created`),
  roleDelete: ({ role }, { out }) => out.line(`Role ${role} deleted`),
  roleGet: (result, { out }) => printRole(result, out),
  roleList: ({ response }, { out }) => {
    for (const role of response.roles) out.line(role);
  },
  roleGrant: ({ role }, { out }) => out.line(`Role ${role} updated`),
  roleRevoke: (result, { out }) => printRevokedPermission(result, out),
  userAdd: ({ user }, { out }) => out.line(`User ${user} created`),
  userDelete: ({ user }, { out }) => out.line(`User ${user} deleted`),
  userGet: ({ user, response }, { out }) => {
    out.line(`User: ${user}`);
    out.line(`Roles:${response.roles.map((role) => ` ${role}`).join('')}`);
  },
  userList: ({ response }, { out }) => {
    for (const user of response.users) out.line(user);
  },
  userPassword: (_, { out }) => out.line('Password updated'),
  userGrant: ({ user, role }, { out }) => out.line(`Role ${role} is granted to user ${user}`),
  userRevoke: ({ user, role }, { out }) => out.line(`Role ${role} is revoked from user ${user}`),
};

export const simplePrinter: Printer = {
  ...keyPrinter,
  ...clusterPrinter,
  ...accessPrinter,
  ...tenantLines,
};
