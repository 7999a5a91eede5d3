// Figures of the process as Linux prints them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from '../../base/metrics.js';
import { cpuSecondsIn, networkBytesIn, sampleNodeProcess, statusIn } from './node-process.js';

test('memory and traffic are read from what Linux prints', () => {
  const status = 'Name:\tThreads: 9\nVmSize:\t   23 kB\nVmStk:\t  132 kB\nThreads:\t7\n';
  const expected = { virtualBytes: 23 * 1024, stackBytes: 132 * 1024, threads: 7 };
  assert.deepEqual(statusIn(status), expected);
  assert.deepEqual(statusIn(''), { virtualBytes: 0, stackBytes: 0, threads: 0 });
  const netstat = 'TcpExt: InOctets\nTcpExt: 1\nIpExt: A InOctets OutOctets\nIpExt: 2 3 4\n';
  assert.equal(networkBytesIn(netstat, 'InOctets'), 3);
  assert.equal(networkBytesIn(netstat, 'OutOctets'), 4);
  assert.equal(networkBytesIn('', 'OutOctets'), 0);
  assert.equal(cpuSecondsIn('7 (a) b) S 1 7 7 0 -1 4 9 0 0 0 150 25 3 4 20 0'), 1.75);
});

test('the figures of this very process are those of a living one', () => {
  const registry = new Registry();
  sampleNodeProcess(registry);
  const page = registry.page();
  const valueOf = (name: string): number =>
    Number(new RegExp(`^${name} (.*)$`, 'm').exec(page)?.[1]);
  for (const name of [
    'process_cpu_seconds_total',
    'process_resident_memory_bytes',
    'nodejs_heap_size_used_bytes',
    'nodejs_external_memory_bytes',
  ]) {
    assert.ok(valueOf(name) > 0, name);
  }
  assert.ok(valueOf('nodejs_heap_size_used_bytes') < valueOf('nodejs_heap_size_limit_bytes'));
  const ageSeconds = Date.now() / 1000 - valueOf('process_start_time_seconds');
  assert.ok(ageSeconds > 0 && ageSeconds < 3600, `started ${ageSeconds} s ago`);
  if (process.platform !== 'linux') {
    assert.doesNotMatch(registry.page(), /_fds?\b|virtual_memory|process_network|main_thread/);
    return;
  }
  assert.ok(valueOf('nodejs_main_thread_cpu_seconds_total') > 0);
  assert.ok(valueOf('process_open_fds') < valueOf('process_max_fds'));
  assert.ok(valueOf('process_resident_memory_bytes') < valueOf('process_virtual_memory_bytes'));
});
