// A page without tenants still shows that one is refused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutTenants } from './tenant-redaction.js';

test('only refusals stay, once for each reason and without a name', () => {
  const page = [
    'etcd_server_has_leader 1',
    '# HELP etcd_tenant_usage The usage.',
    'etcd_tenant_usage{resource="keys",tenant="a"} 1',
    'etcd_tenant_writes_refused{reason="database",tenant="a"} 0',
    'etcd_tenant_writes_refused{reason="history",tenant="a"} 1',
    'etcd_tenant_writes_refused{reason="history",tenant="b"} 1',
    'go_threads 1',
    '',
  ];
  assert.deepEqual(withoutTenants(page.join('\n')).split('\n'), [
    'etcd_server_has_leader 1',
    'go_threads 1',
    'etcd_tenant_writes_refused{reason="history",tenant=""} 1',
    '',
  ]);
});
