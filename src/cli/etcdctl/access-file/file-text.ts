// Writes a cluster's users, roles and tenants as an access file, with one line per permission.

import { LIMIT_NAMES, LIMITS } from '../../../auth/tenants.js';
import { quote } from '../../../base/quote.js';
import { prefixEnd } from '../../../client/calls/keys.js';
import { isUtf8 } from '../../../wire/utf8.js';
import { OPEN_END } from '../../keys/key-range.js';
import { exactSizeText } from '../size-text.js';
import { byRange, type Grant, LOWEST_KEY, TYPE_NAMES } from './grants.js';
import {
  type ClusterAccess,
  type ClusterUser,
  isReservedRole,
  type Limits,
  ROOT,
} from './model.js';

type Value = string | number | boolean | readonly Value[] | Fields;
interface Fields {
  readonly [name: string]: Value;
}

/** Other parsers, such as Ansible's, read these words as booleans or null. */
const KEYWORD = /^(y|n|yes|no|on|off|true|false|null)$/i;
const PLAIN = /^([A-Za-z/_][\w./@-]*|\d+[KMGT]i?B)$/;
/** YAML allows 1,024 characters before the colon of a key without "?". */
const IMPLICIT_KEY_MAX = 1000;

export function documentOf(cluster: ClusterAccess): Fields {
  const roles = [...cluster.roles]
    .filter(([name]) => !isReservedRole(name))
    .map(([name, grants]) => [name, roleItems(grants)]);
  const tenants = [...cluster.tenants]
    .filter(([, { status }]) => status === 'active')
    .map(([name, limits]) => [name, Object.fromEntries(limitEntries(limits).filter(([, n]) => n))]);
  const users = [...cluster.users].map(([name, user]) => [name, userFields(user, cluster)]);
  return {
    roles: Object.fromEntries(roles),
    ...(tenants.length > 0 && { tenants: Object.fromEntries(tenants) }),
    users: Object.fromEntries(users),
  };
}

export function yamlLines(fields: Fields): string[] {
  return Object.entries(fields).flatMap(([name, value]) => {
    const nested = blockLines(value).map((line) => `  ${line}`);
    const key = flowText(name);
    const explicitKey = key.length > IMPLICIT_KEY_MAX ? [`? ${key}`] : [];
    const head = explicitKey.length === 0 ? `${key}:` : ':';
    return [...explicitKey, nested.length === 0 ? `${head} ${flowText(value)}` : head, ...nested];
  });
}

/** A value as YAML on one line. Go's escapes are valid there. */
export function flowText(value: Value): string {
  if (typeof value === 'string') {
    const isPlain = PLAIN.test(value) && !KEYWORD.test(value);
    return isPlain ? value : quote(value).replaceAll('\ufffd', '\\ufffd');
  }
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(flowText).join(', ')}]`;
  const pairs = Object.entries(value).map(([name, one]) => `${name}: ${flowText(one)}`);
  return `{${pairs.join(', ')}}`;
}

export function permissionFields({ key, rangeEnd, rights }: Grant): Fields {
  const type = typeName(rights);
  if (rangeEnd === '') return { type, key: keyValue(key) };
  if (rangeEnd === OPEN_END)
    return key <= LOWEST_KEY ? { type, prefix: '' } : { type, from: keyValue(key) };
  if (rangeEnd === prefixEnd(key)) return { type, prefix: keyValue(key) };
  return { type, from: keyValue(key), to: keyValue(rangeEnd) };
}

export function typeName(rights: number): string {
  return TYPE_NAMES[rights - 1] ?? 'unknown';
}

export function limitEntries(limits: Partial<Limits>): [string, string | number][] {
  return LIMITS.flatMap((limit): [string, string | number][] => {
    const value = limits[limit];
    if (value === undefined) return [];
    const size = exactSizeText(value);
    return [[LIMIT_NAMES[limit], limit === 'maxBytes' && size.endsWith('B') ? size : value]];
  });
}

/** Empty for a value that goes on the line of its key. */
function blockLines(value: Value): string[] {
  if (typeof value !== 'object') return [];
  if (!isList(value)) return yamlLines(value);
  return typeof value[0] === 'object' ? value.map((item) => `- ${flowText(item)}`) : [];
}

function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

/** Sorted, because the stored order of equal keys depends on the order of the grants. */
function roleItems(grants: readonly Grant[]): Fields[] {
  return [...byRange(grants.filter(allowsAnything)).values()]
    .sort((a, b) => ((a.key === b.key ? a.rangeEnd < b.rangeEnd : a.key < b.key) ? -1 : 1))
    .map(permissionFields);
}

/** Old Go etcd releases stored empty ranges, which cannot be granted any more. */
function allowsAnything({ key, rangeEnd, rights }: Grant): boolean {
  return rights !== 0 && (rangeEnd === '' ? key !== '' : rangeEnd === OPEN_END || key < rangeEnd);
}

/** As on a member, the root role overrides a tenant, and a tenant overrides other roles. */
function userFields({ roles, memberships }: ClusterUser, { tenants }: ClusterAccess): Fields {
  if (memberships.length === 0 || roles.includes(ROOT))
    return { roles: roles.filter((role) => role === ROOT || !isReservedRole(role)) };
  const [{ tenant }] = memberships;
  const isDenied =
    tenants.get(tenant)?.status !== 'active' || memberships.some((one) => one.tenant !== tenant);
  if (isDenied) return { roles: [] };
  return memberships.every((one) => one.readOnly) ? { tenant, 'read-only': true } : { tenant };
}

function keyValue(key: string): Value {
  const bytes = Buffer.from(key, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') };
}
