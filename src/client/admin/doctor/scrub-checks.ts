// Reports when each member's files were last scrubbed, and which members have repaired themselves.

import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, namesOf, secondsText } from './wording.js';

/** What a pass over the largest database may take. */
const PASS_SECONDS_MAX = 3 * 3600;

export function scrub({ members, nowMs }: ClusterFacts): Observation[] {
  const read = (one: MemberFacts, name: string): number => one.metrics?.value(name) ?? 0;
  const ageOf = (seconds: number): number => Math.max(0, Math.round(nowMs / 1000 - seconds));
  const found: Observation[] = [];
  const passes: string[] = [];
  const waiting: MemberFacts[] = [];
  for (const one of members) {
    const warn = (text: string): number =>
      found.push({
        severity: 'warning',
        member: one.id,
        message: `${labelOf(one)} ${text} See docs/operating/DISK_DAMAGE.md.`,
      });
    const interval = read(one, 'etcd_disk_scrub_interval_seconds');
    const last = read(one, 'etcd_disk_scrub_last_success_timestamp_seconds');
    const age = ageOf(last || read(one, 'process_start_time_seconds') || nowMs / 1000);
    const repairs = read(one, 'etcd_disk_repairs');
    if (repairs > 0)
      warn(`has used ${repairs} of its 3 repairs for damaged files. Check its disk.`);
    if (interval === 0) continue;
    if (age > interval + PASS_SECONDS_MAX)
      warn(`has not completed a scrub for ${secondsText(age)}.`);
    else if (last === 0) waiting.push(one);
    else passes.push(`${namesOf([one])} ${secondsText(age)} ago`);
  }
  if (passes.length > 0)
    found.push({ severity: 'ok', message: `Last scrub without damage: ${passes.join(', ')}.` });
  if (waiting.length > 0)
    found.push({
      severity: 'info',
      message: `No scrub has completed since the start of ${namesOf(waiting)}.`,
    });
  return found;
}
