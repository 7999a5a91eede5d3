// `auth export`: prints users, roles and tenants as a file for `auth apply`.

import { ExitCode, Failure } from '../../../command/failure.js';
import { requireFormat } from '../../../keys/key-text.js';
import { readCluster } from '../../access-file/cluster-reader.js';
import { documentOf, yamlLines } from '../../access-file/file-text.js';
import { TEMPORARY_PREFIX } from '../../access-file/model.js';
import type { Invocation } from '../../invocation.js';

export async function exportAccess(call: Invocation): Promise<void> {
  await call.prepare(undefined);
  requireFormat(call.flags, ['simple', 'json', 'yaml']);
  const { rpc } = await call.connect(undefined);
  const { cluster } = await readCluster({ rpc, limit: call.limit });
  if ([...cluster.roles.keys()].some((role) => role.startsWith(TEMPORARY_PREFIX))) {
    throw new Failure(
      ExitCode.error,
      'an "auth apply" has not finished, so an export would lack permissions; repeat that command first',
    );
  }
  const document = documentOf(cluster);
  // `auth apply` takes a literal U+FFFD for an encoding error.
  if (call.format === 'json') call.say(JSON.stringify(document).replaceAll('\ufffd', '\\ufffd'));
  else call.say(yamlLines(document).join('\n'));
  for (const [name, { status }] of cluster.tenants) {
    if (status !== 'active')
      call.warn(`Warning: tenant ${name} has status ${status}, and was not exported`);
  }
}
