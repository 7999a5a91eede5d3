// The format `fields`: a line a field, `"Name" : value`, for tools that read line by line.

import { fromLatin1 } from '../../base/bytes.js';
import type { ResponseHeader, TxnResponse } from '../../wire/gen/etcdserverpb.js';
import { AlarmTypeDescription } from '../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import { PermissionTypeDescription } from '../../wire/gen/authpb.js';
import type { EnumDescription } from '../../wire/description.js';
import { quote, quoteBytes } from '../command/go-text.js';
import { leaseId } from './printer-simple.js';
import type { Printer, PrintOptions } from './results.js';

type Value = string | number | boolean | bigint;

function field(name: string, value: Value, { out }: PrintOptions): void {
  out.line(`"${name}" : ${value}`);
}

function identity(id: bigint, { hex }: PrintOptions): string {
  return hex ? id.toString(16) : String(id);
}

function leaseText(id: bigint, { hex }: PrintOptions): string {
  return hex ? leaseId(id) : String(id);
}

function nameOf(enumeration: EnumDescription, value: number): string {
  return enumeration.values.find(({ number }) => number === value)?.name ?? String(value);
}

function printHeader(header: ResponseHeader | undefined, options: PrintOptions): void {
  field('ClusterID', identity(header?.clusterId ?? 0n, options), options);
  field('MemberID', identity(header?.memberId ?? 0n, options), options);
  // Only answers about keys have one.
  if (header !== undefined && header.revision > 0) field('Revision', header.revision, options);
  field('RaftTerm', header?.raftTerm ?? 0, options);
}

function printKeyValue(prefix: string, kv: KeyValue | undefined, options: PrintOptions): void {
  field(`${prefix}Key`, quoteBytes(fromLatin1(kv?.key ?? '')), options);
  field(`${prefix}CreateRevision`, kv?.createRevision ?? 0, options);
  field(`${prefix}ModRevision`, kv?.modRevision ?? 0, options);
  field(`${prefix}Version`, kv?.version ?? 0, options);
  field(`${prefix}Value`, quoteBytes(kv?.value ?? new Uint8Array(0)), options);
  field(`${prefix}Lease`, leaseText(kv?.lease ?? 0n, options), options);
}

function printTxn(response: TxnResponse, options: PrintOptions): void {
  printHeader(response.header, options);
  field('Succeeded', response.succeeded, options);
  for (const { responseRange, responsePut, responseDeleteRange } of response.responses) {
    if (responseRange !== undefined) {
      fieldsPrinter.get?.({ response: responseRange, valuesOnly: false }, options);
    } else if (responsePut !== undefined) fieldsPrinter.put?.({ response: responsePut }, options);
    else if (responseDeleteRange !== undefined) {
      fieldsPrinter.del?.({ response: responseDeleteRange }, options);
    }
  }
}

interface OnlyHeader {
  readonly response: { readonly header: ResponseHeader | undefined };
}

function headerOnly({ response }: OnlyHeader, options: PrintOptions): void {
  printHeader(response.header, options);
}

const keyPrinter: Printer = {
  get: ({ response }, options) => {
    printHeader(response.header, options);
    for (const kv of response.kvs) printKeyValue('', kv, options);
    field('More', response.more, options);
    field('Count', response.count, options);
  },
  put: ({ response }, options) => {
    printHeader(response.header, options);
    if (response.prevKv !== undefined) printKeyValue('Prev', response.prevKv, options);
  },
  del: ({ response }, options) => {
    printHeader(response.header, options);
    field('Deleted', response.deleted, options);
    for (const kv of response.prevKvs) printKeyValue('Prev', kv, options);
  },
  txn: ({ response }, options) => printTxn(response, options),
  watch: ({ response }, options) => {
    printHeader(response.header, options);
    for (const event of response.events) {
      field('Type', event.type === 0 ? 'PUT' : 'DELETE', options);
      if (event.prevKv !== undefined) printKeyValue('Prev', event.prevKv, options);
      printKeyValue('', event.kv, options);
    }
  },
  leaseGrant: ({ response }, options) => {
    printHeader(response.header, options);
    field('ID', leaseText(response.id, options), options);
    field('TTL', response.ttl, options);
  },
  leaseRevoke: headerOnly,
  leaseKeepAlive: ({ response }, options) => {
    printHeader(response.header, options);
    field('ID', leaseText(response.id, options), options);
    field('TTL', response.ttl, options);
  },
  leaseTimeToLive: ({ response }, options) => {
    printHeader(response.header, options);
    field('ID', leaseText(response.id, options), options);
    field('TTL', response.ttl, options);
    field('GrantedTTL', response.grantedTtl, options);
    for (const key of response.keys) field('Key', quoteBytes(fromLatin1(key)), options);
  },
  leaseList: ({ response }, options) => {
    printHeader(response.header, options);
    for (const { id } of response.leases) field('ID', leaseText(id, options), options);
  },
};

const clusterPrinter: Printer = {
  memberList: ({ response }, options) => {
    printHeader(response.header, options);
    for (const member of response.members) {
      field('ID', identity(member.id, options), options);
      field('Name', quote(member.name), options);
      for (const url of member.peerUrls) field('PeerURL', quote(url), options);
      for (const url of member.clientUrls) field('ClientURL', quote(url), options);
      field('IsLearner', member.isLearner, options);
      options.out.line();
    }
  },
  endpointHealth: (endpoints, options) => {
    for (const { endpoint, isHealthy, took, error } of endpoints) {
      field('Endpoint', quote(endpoint), options);
      field('Health', isHealthy, options);
      field('Took', took, options);
      field('Error', error, options);
      options.out.line();
    }
  },
  endpointStatus: (endpoints, options) => {
    for (const { endpoint, response } of endpoints) {
      printHeader(response.header, options);
      field('Version', quote(response.version), options);
      field('StorageVersion', quote(response.storageVersion), options);
      field('DBSize', response.dbSize, options);
      field('DBSizeInUse', response.dbSizeInUse, options);
      field('DBSizeQuota', response.dbSizeQuota, options);
      field('Leader', response.leader, options);
      field('IsLearner', response.isLearner, options);
      field('RaftIndex', response.raftIndex, options);
      field('RaftAppliedIndex', response.raftAppliedIndex, options);
      field('Errors', `[${response.errors.join(' ')}]`, options);
      field('Endpoint', quote(endpoint), options);
      const { targetVersion = '', enabled = false } = response.downgradeInfo ?? {};
      field('DowngradeTargetVersion', quote(targetVersion), options);
      field('DowngradeEnabled', enabled, options);
      options.out.line();
    }
  },
  endpointHashKv: (endpoints, options) => {
    for (const { endpoint, response } of endpoints) {
      printHeader(response.header, options);
      field('Endpoint', quote(endpoint), options);
      field('Hash', response.hash, options);
      field('HashRevision', response.hashRevision, options);
      options.out.line();
    }
  },
  alarm: ({ response }, options) => {
    printHeader(response.header, options);
    for (const { memberId, alarm } of response.alarms) {
      field('MemberID', identity(memberId, options), options);
      field('AlarmType', nameOf(AlarmTypeDescription, alarm), options);
      options.out.line();
    }
  },
};

const accessPrinter: Printer = {
  roleAdd: headerOnly,
  roleDelete: headerOnly,
  roleGet: ({ response }, options) => {
    printHeader(response.header, options);
    for (const { permType, key, rangeEnd } of response.perm) {
      // Two blanks: scripts cut at them.
      field('PermType', ` ${nameOf(PermissionTypeDescription, permType)}`, options);
      field('Key', quoteBytes(fromLatin1(key)), options);
      field('RangeEnd', quoteBytes(fromLatin1(rangeEnd)), options);
    }
  },
  roleList: ({ response }, options) => {
    printHeader(response.header, options);
    options.out.line('"Roles" :', response.roles.map((role) => ` ${quote(role)}`).join(''));
  },
  roleGrant: headerOnly,
  roleRevoke: headerOnly,
  userAdd: headerOnly,
  userDelete: headerOnly,
  userPassword: headerOnly,
  userGrant: headerOnly,
  userRevoke: headerOnly,
};

/** Users, the state of authentication, downgrades and changes of members have no such form. */
export const fieldsPrinter: Printer = { ...keyPrinter, ...clusterPrinter, ...accessPrinter };
