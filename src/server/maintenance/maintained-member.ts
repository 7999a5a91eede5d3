// What the parts of this folder use of the server.

import type { ClusterId } from '../../base/units.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { ReadAnswer } from '../requests/read.js';
import type { AlarmedMember } from '../requests/space-alarm.js';

export interface MaintainedMember extends AlarmedMember {
  readonly metrics: MemberMetrics;
  readonly clusterId: ClusterId;
  isRunning(): boolean;
  isLeader(): boolean;
  read(answer: ReadAnswer): void;
}
