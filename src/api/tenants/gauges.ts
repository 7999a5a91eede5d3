// The usage, limits and refusals of tenants as metrics, read at each scrape.

import type { MetricsView } from '../server-views.js';

export function sampleTenants(server: MetricsView): void {
  const { registry } = server.metrics;
  const labels = ['resource', 'tenant'];
  const usageHelp = 'The live bytes, keys and leases of a tenant.';
  registry.sampledGauges('etcd_tenant_usage', usageHelp, labels, (family) => {
    const { tenants, tenantUsage } = server.state;
    for (const tenant of tenants.all()) {
      for (const [resource, used] of Object.entries<number>({ ...tenantUsage.of(tenant) })) {
        family.of(resource, tenant.name).value = used;
      }
    }
  });
  const refusedHelp =
    "1 while a tenant's writes are refused for lack of database space. The reason is history or database.";
  registry.diagnostic.sampledGauges(
    'etcd_tenant_writes_refused',
    refusedHelp,
    ['reason', 'tenant'],
    (family) => {
      for (const tenant of server.state.tenants.all()) {
        const shortage = server.housekeeping.tenantSpace.shortageOf(tenant);
        for (const reason of ['database', 'history'])
          family.of(reason, tenant.name).value = Number(reason === shortage);
      }
    },
  );
  const limitHelp = 'The limits of a tenant on bytes, keys and rps. Absent if unlimited.';
  registry.sampledGauges('etcd_tenant_limit', limitHelp, labels, (family) => {
    for (const {
      name,
      maxBytes: bytes,
      maxKeys: keys,
      maxRps: rps,
    } of server.state.tenants.all()) {
      for (const [resource, max] of Object.entries({ bytes, keys, rps })) {
        if (max > 0) family.of(resource, name).value = max;
      }
    }
  });
}
