// Certificate policies. etcd requires no particular policy, so it is enough to track which policies
// the next certificate may assert, rather than the whole policy tree.
// Source: RFC 5280 §6.1; Go crypto/x509 (policiesValid).

import type { DerValue } from '../../../base/der.js';
import { idOf, integerOf, itemsOf, malformed, oid } from './der-fields.js';

const ANY = oid('2.5.29.32.0');
const REQUIRE_EXPLICIT = 0x80;
const INHIBIT_MAPPING = 0x81;

/** How many more certificates may follow before each restriction applies. */
interface Countdowns {
  explicit: number;
  mapping: number;
  any: number;
}

export interface Policies extends Readonly<Countdowns> {
  readonly ids: ReadonlySet<string>;
  readonly mappings: readonly { readonly from: string; readonly to: string }[];
}

interface PolicyExtensions {
  readonly policies: readonly DerValue[];
  readonly mappings: readonly DerValue[];
  readonly constraints: readonly DerValue[];
  readonly inhibitAny: DerValue | undefined;
}

export function parsePolicies(extensions: PolicyExtensions): Policies {
  const { policies, mappings, constraints, inhibitAny } = extensions;
  const ids = new Set(policies.map((policy) => idOf(itemsOf(policy)[0])));
  if (ids.size !== policies.length) malformed('x509: invalid certificate policies');
  const countOf = (value: DerValue | undefined, tag?: number): number => {
    const count = value ? Number(integerOf(value, tag)) : -1;
    return count < 0 ? Number.POSITIVE_INFINITY : count;
  };
  const constraint = (wanted: number): number =>
    countOf(
      constraints.find(({ tag }) => tag === wanted),
      wanted,
    );
  return {
    ids,
    mappings: mappings
      .map((each) => itemsOf(each))
      .map(([from, to]) => ({ from: idOf(from), to: idOf(to) })),
    explicit: constraint(REQUIRE_EXPLICIT),
    mapping: constraint(INHIBIT_MAPPING),
    any: countOf(inhibitAny),
  };
}

/** `path` leads from the leaf up to the trusted certificate, and excludes it. */
export function hasValidPolicies(
  path: readonly { readonly policies: Policies; readonly isSelfIssued: boolean }[],
): boolean {
  const unlimited = Number.POSITIVE_INFINITY;
  const left: Countdowns = { explicit: unlimited, mapping: unlimited, any: unlimited };
  let valid = new Set([ANY]);
  let allHavePolicies = true;
  for (const [index, { policies, isSelfIssued }] of [...path.entries()].reverse()) {
    const { ids, mappings } = policies;
    const keepsAll = ids.has(ANY) && (left.any > 0 || (index > 0 && isSelfIssued));
    const asserted = [...ids].filter((id) => id !== ANY && (valid.has(id) || valid.has(ANY)));
    valid = new Set([...asserted, ...(keepsAll ? valid : [])]);
    if (index === 0) return valid.size > 0 || (left.explicit > 1 && policies.explicit > 0);
    allHavePolicies &&= ids.size > 0;
    const allowed = allHavePolicies && left.mapping > 0 ? mappings : [];
    if (allowed.some(({ from, to }) => from === ANY || to === ANY)) return false;
    const mapped = allowed.filter(({ from }) => valid.has(from) || valid.has(ANY));
    for (const { from } of mappings) valid.delete(from);
    for (const { to } of mapped) valid.add(to);
    for (const kind of ['explicit', 'mapping', 'any'] as const) {
      left[kind] = Math.min(left[kind] - (isSelfIssued ? 0 : 1), policies[kind]);
    }
  }
  return true;
}
