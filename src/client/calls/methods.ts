// The methods that programs use: keys, watches, leases, locks, elections, health.

import {
  decodeCompactionResponse,
  decodeDeleteRangeResponse,
  decodeLeaseGrantResponse,
  decodeLeaseKeepAliveResponse,
  decodeLeaseLeasesResponse,
  decodeLeaseRevokeResponse,
  decodeLeaseTimeToLiveResponse,
  decodePutResponse,
  decodeRangeResponse,
  decodeRangeStreamResponse,
  decodeTxnResponse,
  decodeWatchResponse,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseLeasesRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  encodeWatchRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
  newLeaseGrantRequest,
  newLeaseKeepAliveRequest,
  newLeaseLeasesRequest,
  newLeaseRevokeRequest,
  newLeaseTimeToLiveRequest,
  newPutRequest,
  newRangeRequest,
  newTxnRequest,
  newWatchRequest,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeHealthCheckResponse,
  decodeHealthListResponse,
  encodeHealthCheckRequest,
  encodeHealthListRequest,
  newHealthCheckRequest,
  newHealthListRequest,
} from '../../wire/gen/health.js';
import {
  decodeCampaignResponse,
  decodeLeaderResponse,
  decodeProclaimResponse,
  decodeResignResponse,
  encodeCampaignRequest,
  encodeLeaderRequest,
  encodeProclaimRequest,
  encodeResignRequest,
  newCampaignRequest,
  newLeaderRequest,
  newProclaimRequest,
  newResignRequest,
} from '../../wire/gen/v3electionpb.js';
import {
  decodeLockResponse,
  decodeUnlockResponse,
  encodeLockRequest,
  encodeUnlockRequest,
  newLockRequest,
  newUnlockRequest,
} from '../../wire/gen/v3lockpb.js';
import { both, many, ONCE, READ, SLOW, unary } from './method.js';

export const kvMethods = {
  range: unary(
    '/etcdserverpb.KV/Range',
    newRangeRequest,
    encodeRangeRequest,
    decodeRangeResponse,
    READ,
  ),
  rangeStream: many(
    '/etcdserverpb.KV/RangeStream',
    newRangeRequest,
    encodeRangeRequest,
    decodeRangeStreamResponse,
  ),
  put: unary('/etcdserverpb.KV/Put', newPutRequest, encodePutRequest, decodePutResponse, ONCE),
  deleteRange: unary(
    '/etcdserverpb.KV/DeleteRange',
    newDeleteRangeRequest,
    encodeDeleteRangeRequest,
    decodeDeleteRangeResponse,
    ONCE,
  ),
  txn: unary('/etcdserverpb.KV/Txn', newTxnRequest, encodeTxnRequest, decodeTxnResponse, ONCE),
  compact: unary(
    '/etcdserverpb.KV/Compact',
    newCompactionRequest,
    encodeCompactionRequest,
    decodeCompactionResponse,
    SLOW,
  ),
};

export const watchMethods = {
  watch: both(
    '/etcdserverpb.Watch/Watch',
    newWatchRequest,
    encodeWatchRequest,
    decodeWatchResponse,
  ),
};

export const leaseMethods = {
  leaseGrant: unary(
    '/etcdserverpb.Lease/LeaseGrant',
    newLeaseGrantRequest,
    encodeLeaseGrantRequest,
    decodeLeaseGrantResponse,
    READ,
  ),
  leaseRevoke: unary(
    '/etcdserverpb.Lease/LeaseRevoke',
    newLeaseRevokeRequest,
    encodeLeaseRevokeRequest,
    decodeLeaseRevokeResponse,
    READ,
  ),
  leaseKeepAlive: both(
    '/etcdserverpb.Lease/LeaseKeepAlive',
    newLeaseKeepAliveRequest,
    encodeLeaseKeepAliveRequest,
    decodeLeaseKeepAliveResponse,
  ),
  leaseTimeToLive: unary(
    '/etcdserverpb.Lease/LeaseTimeToLive',
    newLeaseTimeToLiveRequest,
    encodeLeaseTimeToLiveRequest,
    decodeLeaseTimeToLiveResponse,
    READ,
  ),
  leaseLeases: unary(
    '/etcdserverpb.Lease/LeaseLeases',
    newLeaseLeasesRequest,
    encodeLeaseLeasesRequest,
    decodeLeaseLeasesResponse,
    READ,
  ),
};

// The annotations let the web bundle drop the tables that it does not use.
export const healthMethods = {
  check: /* @__PURE__ */ unary(
    '/grpc.health.v1.Health/Check',
    newHealthCheckRequest,
    encodeHealthCheckRequest,
    decodeHealthCheckResponse,
    READ,
  ),
  watch: /* @__PURE__ */ many(
    '/grpc.health.v1.Health/Watch',
    newHealthCheckRequest,
    encodeHealthCheckRequest,
    decodeHealthCheckResponse,
  ),
  list: /* @__PURE__ */ unary(
    '/grpc.health.v1.Health/List',
    newHealthListRequest,
    encodeHealthListRequest,
    decodeHealthListResponse,
    READ,
  ),
};

export const electionMethods = {
  campaign: /* @__PURE__ */ unary(
    '/v3electionpb.Election/Campaign',
    newCampaignRequest,
    encodeCampaignRequest,
    decodeCampaignResponse,
    SLOW,
  ),
  proclaim: /* @__PURE__ */ unary(
    '/v3electionpb.Election/Proclaim',
    newProclaimRequest,
    encodeProclaimRequest,
    decodeProclaimResponse,
    ONCE,
  ),
  leader: /* @__PURE__ */ unary(
    '/v3electionpb.Election/Leader',
    newLeaderRequest,
    encodeLeaderRequest,
    decodeLeaderResponse,
    READ,
  ),
  observe: /* @__PURE__ */ many(
    '/v3electionpb.Election/Observe',
    newLeaderRequest,
    encodeLeaderRequest,
    decodeLeaderResponse,
  ),
  resign: /* @__PURE__ */ unary(
    '/v3electionpb.Election/Resign',
    newResignRequest,
    encodeResignRequest,
    decodeResignResponse,
    ONCE,
  ),
};

export const lockMethods = {
  lock: /* @__PURE__ */ unary(
    '/v3lockpb.Lock/Lock',
    newLockRequest,
    encodeLockRequest,
    decodeLockResponse,
    SLOW,
  ),
  unlock: /* @__PURE__ */ unary(
    '/v3lockpb.Lock/Unlock',
    newUnlockRequest,
    encodeUnlockRequest,
    decodeUnlockResponse,
    ONCE,
  ),
};
