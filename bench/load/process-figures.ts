// What a process uses, as the kernel counts it (Linux). Memory: VmRSS is all that is resident,
// VmHWM the most that ever was, RssAnon what the process itself has filled (without mapped files).

import { readFileSync } from 'node:fs';

/** USER_HZ: what /proc counts CPU time in, on every Linux. */
const TICK_MS = 10;

export function memoryBytes(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  const kilobytes = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1];
  if (kilobytes === undefined) throw new Error(`the kernel tells no ${field} of process ${pid}`);
  return Number(kilobytes) * 1024;
}

/** User and system time of all threads. */
export function processCpuMs(pid: number): number {
  return cpuMsIn(`/proc/${pid}/stat`);
}

export function mainThreadCpuMs(pid: number): number {
  return cpuMsIn(`/proc/${pid}/task/${pid}/stat`);
}

function cpuMsIn(path: string): number {
  const stat = readFileSync(path, 'latin1');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}
