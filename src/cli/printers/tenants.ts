// Tenants in the formats `simple` and `table`.

import { utf8 } from '../../base/bytes.js';
import type { TenantInfo } from '../../wire/gen/etcdts.js';
import { printTable } from '../command/box-table.js';
import { plainOrQuoted } from '../command/go-text.js';
import type { Printer } from './results.js';

const COLUMNS = ['name', 'status', 'max bytes', 'max keys', 'max rps', 'users'];

export const tenantLines: Printer = {
  tenantChange: ({ summary }, { out }) => out.line(summary),
  tenantList: ({ response }, { out }) => {
    for (const { name } of response.tenants) out.line(name);
  },
  tenantGet: ({ response: { tenant } }, { out }) => {
    if (tenant === undefined) return;
    out.line(`Tenant: ${tenant.name}`);
    out.line(`Status: ${tenant.status}`);
    out.line(['Users:', ...tenant.users.map(userText)].join(' '));
    if (tenant.readers?.length) out.line(`Read-only: ${tenant.readers.map(userText).join(' ')}`);
    out.line(`Prefix: ${tenant.prefix}`);
    out.line(`Keys: ${tenant.usage?.keys} of ${limitText(tenant.maxKeys)}`);
    out.line(`Bytes: ${tenant.usage?.bytes} of ${limitText(tenant.maxBytes)}`);
    out.line(`Leases: ${tenant.usage?.leases}`);
    out.line(`Requests per second: ${limitText(tenant.maxRps)}`);
  },
};

export const tenantTables: Printer = {
  tenantList: ({ response }, { out }) => printTable(COLUMNS, response.tenants.map(rowOf), out),
  tenantGet: ({ response: { tenant } }, { out }) => {
    if (tenant?.usage === undefined) return;
    const { bytes, keys, leases } = tenant.usage;
    const row = [...rowOf(tenant), ...[bytes, keys, leases].map(String)];
    printTable([...COLUMNS, 'bytes', 'keys', 'leases'], [row], out);
  },
};

function rowOf({ name, status, maxBytes, maxKeys, maxRps, users, readers }: TenantInfo): string[] {
  return [
    name,
    status,
    ...[maxBytes, maxKeys, maxRps].map(limitText),
    users.map((user) => userText(user) + (readers?.includes(user) ? ' (read-only)' : '')).join(' '),
  ];
}

function userText(user: string): string {
  return plainOrQuoted(utf8(user));
}

function limitText(limit: number): string {
  return limit === 0 ? 'unlimited' : String(limit);
}
