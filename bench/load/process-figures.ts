// What a process uses, as the kernel counts it (Linux). Memory: VmRSS is all that is resident,
// VmHWM the most that ever was, RssAnon what the process itself has filled (without mapped files).

import { readdirSync, readFileSync } from 'node:fs';
import { cpuSecondsIn } from '../../src/host/node/node-process.js';

export function memoryBytes(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  const kilobytes = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1];
  if (kilobytes === undefined) throw new Error(`the kernel tells no ${field} of process ${pid}`);
  return Number(kilobytes) * 1024;
}

/** User and system time of all threads. */
export function processCpuMs(pid: number): number {
  return Math.round(1000 * cpuSecondsIn(readFileSync(`/proc/${pid}/stat`, 'latin1')));
}

/** Of the children that this process has waited for. */
export function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'latin1').replace(/.*\) /s, '').split(' ');
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

/** What it has caused to be sent to the block device. */
export function writtenBytes(pid: number): number {
  return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'latin1'))?.[1]);
}

/** By thread ID. The scheduler counts nanoseconds, where `stat` has ticks. */
function threadsCpuMs(pid: number): Map<string, number> {
  const cpuMsOf = (thread: string): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'), 10) / 1e6;
  return new Map(readdirSync(`/proc/${pid}/task`).map((thread) => [thread, cpuMsOf(thread)]));
}

/** For work of a few ticks. It omits threads that have ended, which neither server's do. */
export function exactCpuMs(pid: number): number {
  return [...threadsCpuMs(pid).values()].reduce((sum, ms) => sum + ms);
}

/**
 * Returns a function that gives the CPU time per request from now on. The serial time is what more
 * cores cannot share: the busiest thread of any member for etcd-ts, and the busiest process for Go etcd.
 */
export function cpuMeter(
  kind: { readonly name: string },
  members: readonly { readonly pid: number | undefined }[],
): (requests: number) => Record<string, number> {
  const since = (cpuMsOf: (pid: number) => Map<string, number>): (() => number[]) => {
    const read = (): Map<string, number> =>
      new Map(members.flatMap(({ pid }) => [...cpuMsOf(pid ?? 0)]));
    const before = read();
    return () => [...read()].map(([id, cpuMs]) => cpuMs - (before.get(id) ?? 0));
  };
  const total = since((pid) => new Map([[String(pid), processCpuMs(pid)]]));
  const serial = kind.name === 'ours' ? since(threadsCpuMs) : total;
  return (requests) => ({
    'CPU per request, µs': (1000 * total().reduce((sum, ms) => sum + ms)) / requests,
    'serial CPU per request, µs': (1000 * Math.max(...serial())) / requests,
  });
}
