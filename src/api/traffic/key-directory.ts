// The directory in which a key's traffic is summed.

import { dataPrefixIn, TENANTS_PREFIX } from '../../auth/tenants.js';

/**
 * A Kubernetes resource below a usual --etcd-prefix: `pods`, `services/specs`, or `GROUP/RESOURCE`
 * for a custom one, whose group has a dot.
 */
const RESOURCE = /^\/(registry|kubernetes\.io|openshift\.io)\/(services\/|[^/.]+\.[^/]*\/)?[^/]*/;

/** The top-level directory or the Kubernetes resource, without its last slash. */
export function directoryOf(key: string): string {
  return resourceOf(key) ?? key.slice(0, Math.max(0, firstSlashOf(key)));
}

export function resourceOf(key: string): string | undefined {
  const start = key.startsWith(TENANTS_PREFIX) ? dataPrefixIn(key).length : 0;
  const resource = RESOURCE.exec(key.slice(start))?.[0];
  return resource && key.slice(0, start + resource.length);
}

/** A tenant's prefix counts as one level. */
export function firstSlashOf(key: string): number {
  return key.indexOf('/', key.startsWith(TENANTS_PREFIX) ? dataPrefixIn(key).length : 1);
}
