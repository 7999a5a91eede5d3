// Removes the tenants from a member's metrics, for readers that are not root.

import type { ClusterReport } from '../../wire/console-messages.js';

const TENANT_LINE = /^(# \w+ )?etcd_tenant_.*\n/gm;
const REFUSED_SERIES = /^(etcd_tenant_writes_refused\{reason="\w+",tenant=").*"\} 1$/gm;

/** A refusal stays, with an empty name, so that its alert fires and `doctor` reports it. */
export function withoutTenants(page: string): string {
  const refusals = Array.from(page.matchAll(REFUSED_SERIES), ([, start]) => `${start}"} 1\n`);
  return page.replace(TENANT_LINE, '') + [...new Set(refusals)].join('');
}

export function reportWithoutTenants(report: ClusterReport): ClusterReport {
  const members = report.members.map((member) => {
    const { status } = member;
    if (status?.metrics === undefined) return member;
    return { ...member, status: { ...status, metrics: withoutTenants(status.metrics) } };
  });
  return { ...report, members };
}
