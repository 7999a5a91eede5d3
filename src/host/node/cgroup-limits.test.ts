// Memory and CPU limits in the layouts of cgroup v1 and v2, on a host and in a container.

import assert from 'node:assert/strict';
import { totalmem } from 'node:os';
import { test } from 'node:test';
import { cgroupCpuLimit, cgroupMemoryLimitBytes } from './cgroup-limits.js';
import { memoryLimitBytes } from './node-limits.js';

const V2 = '35 24 0:30 / /cg rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate\n';
const v1 = (root: string): string =>
  `40 35 0:33 ${root} /cg/cpu rw - cgroup cgroup rw,cpu\n` +
  `41 35 0:34 ${root} /cg/memory rw - cgroup cgroup rw,memory\n${V2}`;

function limit(cgroup: string, mountinfo: string, files: Record<string, string>): number {
  const all = { '/proc/self/cgroup': cgroup, '/proc/self/mountinfo': mountinfo, ...files };
  return cgroupMemoryLimitBytes((path) => all[path] ?? '');
}

test('v2: the lowest limit of the cgroup and its ancestors', () => {
  const files = { '/cg/a/b/c/memory.max': 'max\n', '/cg/a/b/memory.max': '900\n' };
  assert.equal(limit('0::/a/b/c\n', V2, files), 900);
  assert.equal(limit('0::/a/b/c\n', V2, { ...files, '/cg/a/memory.high': '700\n' }), 700);
  assert.equal(limit('0::/a/other\n', V2, files), Number.POSITIVE_INFINITY);
  assert.equal(limit('0::/\n', V2, { '/cg/memory.max': '500\n' }), 500);
});

test('v1: the hierarchical limit, also where the mount starts at the cgroup', () => {
  const stat = 'cache 1\nhierarchical_memory_limit 800\nhierarchical_memsw_limit 5\n';
  const groups = '5:cpu:/x\n4:memory:/a/b\n0::/\n';
  assert.equal(limit(groups, v1('/'), { '/cg/memory/a/b/memory.stat': stat }), 800);
  assert.equal(limit(groups, v1('/a/b'), { '/cg/memory/memory.stat': stat }), 800);
  assert.equal(
    limit(groups, v1('/z'), { '/cg/memory/memory.stat': stat }),
    Number.POSITIVE_INFINITY,
  );
});

test('the lowest CPU quota of the cgroup and its ancestors, in v2 and v1', () => {
  const cores = (cgroup, mountinfo, files) => {
    const all = { '/proc/self/cgroup': cgroup, '/proc/self/mountinfo': mountinfo, ...files };
    return cgroupCpuLimit((path) => all[path] ?? '');
  };
  const files = { '/cg/a/b/cpu.max': 'max 100000\n', '/cg/a/cpu.max': '15000 100000\n' };
  assert.equal(cores('0::/a/b\n', V2, files), 0.15);
  assert.equal(cores('0::/c\n', V2, files), Number.POSITIVE_INFINITY);
  const groups = '6:cpuset:/y\n5:cpu,cpuacct:/x\n0::/\n';
  const quota = (text) => ({
    '/cg/cpu/x/cpu.cfs_quota_us': text,
    '/cg/cpu/x/cpu.cfs_period_us': '100000\n',
  });
  assert.equal(cores(groups, v1('/'), quota('250000\n')), 2.5);
  assert.equal(cores(groups, v1('/'), quota('-1\n')), Number.POSITIVE_INFINITY);
});

test('no cgroups, no limit', () => {
  assert.equal(limit('', '', {}), Number.POSITIVE_INFINITY);
});

test("Node's value, which may be a soft limit, counts only if the cgroups cannot be read", (t) => {
  t.mock.method(process, 'constrainedMemory', () => 128);
  const limits = ['9223372036854771712', '800', ''].map((hard) => {
    const files = {
      '/proc/self/cgroup': '4:memory:/\n',
      '/proc/self/mountinfo': v1('/'),
      '/cg/memory/memory.stat': `hierarchical_memory_limit ${hard}\n`,
    };
    return memoryLimitBytes((path) => files[path]);
  });
  assert.deepEqual(limits, [totalmem(), 800, 128]);
});
