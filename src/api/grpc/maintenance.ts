// etcdserverpb.Maintenance: Alarm, Status, Defragment, Hash, HashKV, MoveLeader, Downgrade.
//
// Status and the hashes tell about this member alone and need no leader; Alarm goes through raft,
// also to list, so that its answer is the cluster's. Where the real server would die (an unknown
// alarm action) or answer nonsense (a negative hash revision), the request is refused.
// Source: etcd server/etcdserver/api/v3rpc/maintenance.go.

import { charge, databasePassUnits } from '../../base/cost.js';
import { fail } from '../../base/assert.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import type { Revision } from '../../base/units.js';
import { SERVER_VERSION, versionText } from '../../base/version.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { HashKvResult } from '../../mvcc/hash.js';
import type { RootPin } from '../../storage/backend/backend.js';
import { DatabaseHash } from '../../storage/database-hash.js';
import {
  AlarmAction,
  AlarmMemberDescription,
  type AlarmRequest,
  AlarmType,
  DowngradeAction,
  type DowngradeRequest,
  encodeAlarmResponse,
  encodeDowngradeResponse,
  encodeHashKVResponse,
  encodeHashResponse,
  encodeStatusResponse,
  type HashKVRequest,
  type MoveLeaderRequest,
  newAlarmResponse,
  newDowngradeInfo,
  newDowngradeResponse,
  newHashKVResponse,
  newHashResponse,
  newStatusResponse,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { textOf } from '../../wire/text.js';
import { answer, endWithCall } from './answers.js';
import { callerRefusal } from './callers.js';
import type { Handlers } from './handlers.js';
import { withHeader } from './headers.js';
import { snapshotHandler } from './snapshot.js';
import { writeTraced } from './traced-work.js';
import type { HealthService } from './health.js';
import type { MaintenanceServer } from '../server-views.js';

const UNKNOWN_ALARM_ACTION = etcdError(Code.invalidArgument, 'etcdserver: unknown alarm action');
const NEGATIVE_REVISION = etcdError(Code.invalidArgument, 'etcdserver: negative revision');

export function maintenanceHandlers(
  server: MaintenanceServer,
  health: HealthService,
): Handlers<'Maintenance'> {
  return {
    'Maintenance.Alarm': (call, request, bytes) => alarm(server, call, request, bytes),
    'Maintenance.Status': (call) => status(server, call),
    'Maintenance.Defragment': (call) => defragment(server, health, call),
    'Maintenance.Hash': (call) => hash(server, call),
    'Maintenance.HashKV': (call, request) => hashKv(server, call, request),
    'Maintenance.MoveLeader': (call, request) => moveLeader(server, call, request),
    'Maintenance.Downgrade': (call, request) => downgrade(server, call, request),
    'Maintenance.Snapshot': snapshotHandler(server),
  };
}

function alarm(
  server: MaintenanceServer,
  call: ServerCall,
  { action }: AlarmRequest,
  bytes: Uint8Array,
): void {
  if (action < AlarmAction.get || action > AlarmAction.deactivate) {
    call.fail(UNKNOWN_ALARM_ACTION);
    return;
  }
  const refusal = callerRefusal(server, call, action === AlarmAction.get ? 'credential' : 'root');
  if (refusal !== undefined) {
    call.fail(refusal);
    return;
  }
  const proposal = { kind: RequestKind.alarm, bytes, deadlineUs: call.deadlineUs };
  writeTraced(server, call, proposal, (outcome) => {
    if (isEtcdError(outcome)) {
      call.fail(outcome);
      return;
    }
    if (outcome.kind !== 'alarm') fail('an alarm request must return alarms');
    const body = encodeAlarmResponse(newAlarmResponse({ alarms: [...outcome.alarms] }));
    answer(call, withHeader(server.header(server.state.store.currentRevision), body));
  });
}

function status(server: MaintenanceServer, call: ServerCall): void {
  const { backend, membership, store } = server.state;
  const downgrade = membership.downgrade();
  const response = newStatusResponse({
    version: versionText(SERVER_VERSION),
    dbSize: backend.sizeBytes(),
    leader: server.lead,
    raftIndex: server.committedIndex,
    raftTerm: server.term,
    raftAppliedIndex: server.appliedIndex,
    errors: statusErrors(server),
    dbSizeInUse: backend.sizeInUseBytes(),
    isLearner: membership.isLocalLearner(),
    storageVersion: server.storageVersionText(),
    // Counters of raft and sizes are this member's own, as of now.
    dbSizeQuota: server.quotaBytesShown,
    downgradeInfo: newDowngradeInfo({
      enabled: downgrade.enabled,
      targetVersion: downgrade.enabled ? downgrade.targetVersion : '',
    }),
  });
  answer(call, withHeader(server.header(store.currentRevision), encodeStatusResponse(response)));
}

/** In etcd's order; alarms as Go prints the message. */
function statusErrors(server: MaintenanceServer): string[] {
  const errors = server.lead === 0n ? [Errors.noLeader.message] : [];
  for (const raised of server.state.alarms.list(AlarmType.none)) {
    errors.push(textOf(AlarmMemberDescription, raised));
  }
  return errors;
}

/** The answer has no header, as with etcd. */
function defragment(server: MaintenanceServer, health: HealthService, call: ServerCall): void {
  const { log, options, housekeeping } = server;
  const tell = (isActive: boolean): void => {
    if (!options.featureGates.StopGRPCServiceOnDefrag) return;
    health.setServing(!isActive, 'defrag is active');
  };
  log.info('starting defragment');
  charge(call.origin, databasePassUnits(server.state.backend.sizeInUseBytes()));
  tell(true);
  housekeeping.defragmentations.run((complaint) => {
    tell(false);
    if (complaint === undefined) log.info('finished defragment');
    else log.warn('failed to defragment', { error: complaint });
    answer(call, complaint === undefined ? [] : etcdError(Code.unknown, complaint));
  });
}

/** Of a pinned root, which is as durable: what is written meanwhile is not in it. */
function hash(server: MaintenanceServer, call: ServerCall): void {
  if (!call.reserve('read')) {
    call.whenRoom(() => hash(server, call));
    return;
  }
  const { backend, store } = server.state;
  charge(call.origin, databasePassUnits(backend.sizeInUseBytes()));
  let revision = 0;
  backend.pinRoot(
    (pin) => hashRoot(server, call, pin, revision),
    () => {
      revision = store.currentRevision;
    },
  );
}

function hashRoot(
  server: MaintenanceServer,
  call: ServerCall,
  pin: RootPin,
  revision: Revision,
): void {
  const sum = new DatabaseHash('content');
  const walk = pin.walk(sum);
  const { clock } = server.host;
  const startUs = clock.monotonicUs();
  server.host.jobs.start('normal', (pastBudget) => {
    const isDone = call.isOver() || walk.advance(pastBudget);
    if (!isDone) return 'again';
    pin.release();
    server.metrics.store.hash.observeUs(clock.monotonicUs() - startUs);
    const body = encodeHashResponse(newHashResponse({ hash: sum.digest() }));
    answer(call, withHeader(server.header(revision), body));
    return 'done';
  });
}

function hashKv(server: MaintenanceServer, call: ServerCall, { revision }: HashKVRequest): void {
  if (revision < 0) {
    call.fail(NEGATIVE_REVISION);
    return;
  }
  const { store } = server.state;
  const finish = (result: HashKvResult | EtcdError): void => {
    if (isEtcdError(result)) {
      call.fail(result);
      return;
    }
    const response = newHashKVResponse({
      hash: result.hash,
      compactRevision: result.compactRevision,
      hashRevision: result.hashRevision,
    });
    answer(call, withHeader(server.header(result.currentRevision), encodeHashKVResponse(response)));
  };
  const { origin } = call;
  endWithCall(
    call,
    revision === 0 ? store.hashNewest(finish, origin) : store.hashKv(revision, finish, origin),
  );
}

/** The answer has no header, as with etcd. */
function moveLeader(
  server: MaintenanceServer,
  call: ServerCall,
  { targetId }: MoveLeaderRequest,
): void {
  const transfer = server.administration.leadership.choose(targetId, (outcome) => {
    answer(call, isEtcdError(outcome) ? outcome : []);
  });
  call.onCancel((reason) => {
    transfer.cancel();
    if (reason === 'deadline') call.fail(Errors.leaderTransferTimeout);
  });
}

function downgrade(
  server: MaintenanceServer,
  call: ServerCall,
  { action, version }: DowngradeRequest,
): void {
  const { downgrades } = server.administration;
  const finish = (refusal?: EtcdError): void => {
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    const agreed = server.state.membership.clusterVersion();
    const text = agreed === undefined ? '' : `${agreed.major}.${agreed.minor}`;
    const body = encodeDowngradeResponse(newDowngradeResponse({ version: text }));
    answer(call, withHeader(server.header(server.state.store.currentRevision), body));
  };
  if (action === DowngradeAction.validate) downgrades.validate(version, finish);
  else if (action === DowngradeAction.enable) downgrades.enable(version, finish);
  else if (action === DowngradeAction.cancel) downgrades.cancel(finish);
  else call.fail(Errors.unknownMethod);
}
