// An apply loop for a database that no member serves: no request waits for it, and there is no Raft.

import { silentLogger } from '../../base/log.js';
import { ApplyLoop, type ApplyLoopPorts } from './apply.js';
import { RequestIds } from './request-ids.js';
import type { State } from './state.js';

export function offlineApplyLoop(
  state: State,
  ports: Pick<ApplyLoopPorts, 'host' | 'metrics' | 'bcryptCost' | 'applyConfChange'>,
): ApplyLoop {
  return new ApplyLoop({
    ...ports,
    log: silentLogger,
    slowMs: Number.POSITIVE_INFINITY,
    ids: new RequestIds(0n, 0),
    state: () => state,
    fitsQuota: () => true,
    responseOf: () => undefined,
    isWaiting: () => false,
    resolve: ignore,
    onReconfigured: ignore,
    raiseNoSpace: ignore,
    onTermOpened: ignore,
    onMembersChanged: ignore,
    onClusterVersion: ignore,
    onLeaseRevoked: ignore,
    txnObserver: ignore,
    onApplied: ignore,
  });
}

function ignore(): undefined {}
