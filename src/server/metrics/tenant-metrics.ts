// The metrics of tenants. A family has no series, and is not printed, until a tenant exists.

import type { Family, Registry, Scalar } from '../../base/metrics.js';

export interface TenantMetrics {
  readonly requests: Family<Scalar>;
  readonly rejected: Family<Scalar>;
}

export function tenantMetrics(registry: Registry): TenantMetrics {
  return {
    requests: registry.counters(
      'etcd_tenant_requests_total',
      'Calls by the users of a tenant, including rejected ones.',
      ['tenant'],
    ),
    rejected: registry.counters(
      'etcd_tenant_rejected_total',
      'Calls rejected by a tenant limit. The reason is rate, quota, history or database.',
      ['reason', 'tenant'],
    ),
  };
}
