// Made by tools/generate/gen-proto.ts from proto/*.proto: change those and run `npm run gen`.

import { both, many, unary } from '../method.js';
import { newRangeRequest, encodeRangeRequest, decodeRangeResponse, decodeRangeStreamResponse, newPutRequest, encodePutRequest, decodePutResponse, newDeleteRangeRequest, encodeDeleteRangeRequest, decodeDeleteRangeResponse, newTxnRequest, encodeTxnRequest, decodeTxnResponse, newCompactionRequest, encodeCompactionRequest, decodeCompactionResponse, newWatchRequest, encodeWatchRequest, decodeWatchResponse, newLeaseGrantRequest, encodeLeaseGrantRequest, decodeLeaseGrantResponse, newLeaseRevokeRequest, encodeLeaseRevokeRequest, decodeLeaseRevokeResponse, newLeaseKeepAliveRequest, encodeLeaseKeepAliveRequest, decodeLeaseKeepAliveResponse, newLeaseTimeToLiveRequest, encodeLeaseTimeToLiveRequest, decodeLeaseTimeToLiveResponse, newLeaseLeasesRequest, encodeLeaseLeasesRequest, decodeLeaseLeasesResponse, newMemberAddRequest, encodeMemberAddRequest, decodeMemberAddResponse, newMemberRemoveRequest, encodeMemberRemoveRequest, decodeMemberRemoveResponse, newMemberUpdateRequest, encodeMemberUpdateRequest, decodeMemberUpdateResponse, newMemberListRequest, encodeMemberListRequest, decodeMemberListResponse, newMemberPromoteRequest, encodeMemberPromoteRequest, decodeMemberPromoteResponse, newAlarmRequest, encodeAlarmRequest, decodeAlarmResponse, newStatusRequest, encodeStatusRequest, decodeStatusResponse, newDefragmentRequest, encodeDefragmentRequest, decodeDefragmentResponse, newHashRequest, encodeHashRequest, decodeHashResponse, newHashKVRequest, encodeHashKVRequest, decodeHashKVResponse, newSnapshotRequest, encodeSnapshotRequest, decodeSnapshotResponse, newMoveLeaderRequest, encodeMoveLeaderRequest, decodeMoveLeaderResponse, newDowngradeRequest, encodeDowngradeRequest, decodeDowngradeResponse, newAuthEnableRequest, encodeAuthEnableRequest, decodeAuthEnableResponse, newAuthDisableRequest, encodeAuthDisableRequest, decodeAuthDisableResponse, newAuthStatusRequest, encodeAuthStatusRequest, decodeAuthStatusResponse, newAuthenticateRequest, encodeAuthenticateRequest, decodeAuthenticateResponse, newAuthUserAddRequest, encodeAuthUserAddRequest, decodeAuthUserAddResponse, newAuthUserGetRequest, encodeAuthUserGetRequest, decodeAuthUserGetResponse, newAuthUserListRequest, encodeAuthUserListRequest, decodeAuthUserListResponse, newAuthUserDeleteRequest, encodeAuthUserDeleteRequest, decodeAuthUserDeleteResponse, newAuthUserChangePasswordRequest, encodeAuthUserChangePasswordRequest, decodeAuthUserChangePasswordResponse, newAuthUserGrantRoleRequest, encodeAuthUserGrantRoleRequest, decodeAuthUserGrantRoleResponse, newAuthUserRevokeRoleRequest, encodeAuthUserRevokeRoleRequest, decodeAuthUserRevokeRoleResponse, newAuthRoleAddRequest, encodeAuthRoleAddRequest, decodeAuthRoleAddResponse, newAuthRoleGetRequest, encodeAuthRoleGetRequest, decodeAuthRoleGetResponse, newAuthRoleListRequest, encodeAuthRoleListRequest, decodeAuthRoleListResponse, newAuthRoleDeleteRequest, encodeAuthRoleDeleteRequest, decodeAuthRoleDeleteResponse, newAuthRoleGrantPermissionRequest, encodeAuthRoleGrantPermissionRequest, decodeAuthRoleGrantPermissionResponse, newAuthRoleRevokePermissionRequest, encodeAuthRoleRevokePermissionRequest, decodeAuthRoleRevokePermissionResponse } from './etcdserverpb.js';
import { newIncrementRequest, encodeIncrementRequest, decodeIncrementResponse, newSaslMechanismsRequest, encodeSaslMechanismsRequest, decodeSaslMechanismsResponse, newSaslStepRequest, encodeSaslStepRequest, decodeSaslStepResponse, newTenantLimitsRequest, encodeTenantLimitsRequest, decodeTenantResponse, newTenantRequest, encodeTenantRequest, newTenantListRequest, encodeTenantListRequest, decodeTenantListResponse, newTenantUserRequest, encodeTenantUserRequest, newTenantRestoreRequest, encodeTenantRestoreRequest, newTopRequest, encodeTopRequest, decodeTopResponse, newKeyUsageRequest, encodeKeyUsageRequest, decodeKeyUsageResponse } from './etcdts.js';
import { newHealthCheckRequest, encodeHealthCheckRequest, decodeHealthCheckResponse, newHealthListRequest, encodeHealthListRequest, decodeHealthListResponse } from './health.js';
import { newCampaignRequest, encodeCampaignRequest, decodeCampaignResponse, newProclaimRequest, encodeProclaimRequest, decodeProclaimResponse, newLeaderRequest, encodeLeaderRequest, decodeLeaderResponse, newResignRequest, encodeResignRequest, decodeResignResponse } from './v3electionpb.js';
import { newLockRequest, encodeLockRequest, decodeLockResponse, newUnlockRequest, encodeUnlockRequest, decodeUnlockResponse } from './v3lockpb.js';

export const kvMethods = {
  range: /* @__PURE__ */ unary('/etcdserverpb.KV/Range', newRangeRequest, encodeRangeRequest, decodeRangeResponse, { isRepeatable: true, isQuick: true }),
  rangeStream: /* @__PURE__ */ many('/etcdserverpb.KV/RangeStream', newRangeRequest, encodeRangeRequest, decodeRangeStreamResponse),
  put: /* @__PURE__ */ unary('/etcdserverpb.KV/Put', newPutRequest, encodePutRequest, decodePutResponse, { isRepeatable: false, isQuick: true }),
  deleteRange: /* @__PURE__ */ unary('/etcdserverpb.KV/DeleteRange', newDeleteRangeRequest, encodeDeleteRangeRequest, decodeDeleteRangeResponse, { isRepeatable: false, isQuick: true }),
  txn: /* @__PURE__ */ unary('/etcdserverpb.KV/Txn', newTxnRequest, encodeTxnRequest, decodeTxnResponse, { isRepeatable: false, isQuick: true }),
  compact: /* @__PURE__ */ unary('/etcdserverpb.KV/Compact', newCompactionRequest, encodeCompactionRequest, decodeCompactionResponse, { isRepeatable: false, isQuick: false }),
};

export const watchMethods = {
  watch: /* @__PURE__ */ both('/etcdserverpb.Watch/Watch', newWatchRequest, encodeWatchRequest, decodeWatchResponse),
};

export const leaseMethods = {
  leaseGrant: /* @__PURE__ */ unary('/etcdserverpb.Lease/LeaseGrant', newLeaseGrantRequest, encodeLeaseGrantRequest, decodeLeaseGrantResponse, { isRepeatable: true, isQuick: true }),
  leaseRevoke: /* @__PURE__ */ unary('/etcdserverpb.Lease/LeaseRevoke', newLeaseRevokeRequest, encodeLeaseRevokeRequest, decodeLeaseRevokeResponse, { isRepeatable: true, isQuick: true }),
  leaseKeepAlive: /* @__PURE__ */ both('/etcdserverpb.Lease/LeaseKeepAlive', newLeaseKeepAliveRequest, encodeLeaseKeepAliveRequest, decodeLeaseKeepAliveResponse),
  leaseTimeToLive: /* @__PURE__ */ unary('/etcdserverpb.Lease/LeaseTimeToLive', newLeaseTimeToLiveRequest, encodeLeaseTimeToLiveRequest, decodeLeaseTimeToLiveResponse, { isRepeatable: true, isQuick: true }),
  leaseLeases: /* @__PURE__ */ unary('/etcdserverpb.Lease/LeaseLeases', newLeaseLeasesRequest, encodeLeaseLeasesRequest, decodeLeaseLeasesResponse, { isRepeatable: true, isQuick: true }),
};

export const clusterMethods = {
  memberAdd: /* @__PURE__ */ unary('/etcdserverpb.Cluster/MemberAdd', newMemberAddRequest, encodeMemberAddRequest, decodeMemberAddResponse, { isRepeatable: false, isQuick: true }),
  memberRemove: /* @__PURE__ */ unary('/etcdserverpb.Cluster/MemberRemove', newMemberRemoveRequest, encodeMemberRemoveRequest, decodeMemberRemoveResponse, { isRepeatable: false, isQuick: true }),
  memberUpdate: /* @__PURE__ */ unary('/etcdserverpb.Cluster/MemberUpdate', newMemberUpdateRequest, encodeMemberUpdateRequest, decodeMemberUpdateResponse, { isRepeatable: false, isQuick: true }),
  memberList: /* @__PURE__ */ unary('/etcdserverpb.Cluster/MemberList', newMemberListRequest, encodeMemberListRequest, decodeMemberListResponse, { isRepeatable: true, isQuick: true }),
  memberPromote: /* @__PURE__ */ unary('/etcdserverpb.Cluster/MemberPromote', newMemberPromoteRequest, encodeMemberPromoteRequest, decodeMemberPromoteResponse, { isRepeatable: false, isQuick: true }),
};

export const maintenanceMethods = {
  alarm: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/Alarm', newAlarmRequest, encodeAlarmRequest, decodeAlarmResponse, { isRepeatable: true, isQuick: true }),
  status: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/Status', newStatusRequest, encodeStatusRequest, decodeStatusResponse, { isRepeatable: true, isQuick: true }),
  defragment: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/Defragment', newDefragmentRequest, encodeDefragmentRequest, decodeDefragmentResponse, { isRepeatable: false, isQuick: false }),
  hash: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/Hash', newHashRequest, encodeHashRequest, decodeHashResponse, { isRepeatable: true, isQuick: false }),
  hashKv: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/HashKV', newHashKVRequest, encodeHashKVRequest, decodeHashKVResponse, { isRepeatable: true, isQuick: false }),
  snapshot: /* @__PURE__ */ many('/etcdserverpb.Maintenance/Snapshot', newSnapshotRequest, encodeSnapshotRequest, decodeSnapshotResponse),
  moveLeader: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/MoveLeader', newMoveLeaderRequest, encodeMoveLeaderRequest, decodeMoveLeaderResponse, { isRepeatable: true, isQuick: false }),
  downgrade: /* @__PURE__ */ unary('/etcdserverpb.Maintenance/Downgrade', newDowngradeRequest, encodeDowngradeRequest, decodeDowngradeResponse, { isRepeatable: false, isQuick: true }),
};

export const authMethods = {
  authEnable: /* @__PURE__ */ unary('/etcdserverpb.Auth/AuthEnable', newAuthEnableRequest, encodeAuthEnableRequest, decodeAuthEnableResponse, { isRepeatable: false, isQuick: true }),
  authDisable: /* @__PURE__ */ unary('/etcdserverpb.Auth/AuthDisable', newAuthDisableRequest, encodeAuthDisableRequest, decodeAuthDisableResponse, { isRepeatable: false, isQuick: true }),
  authStatus: /* @__PURE__ */ unary('/etcdserverpb.Auth/AuthStatus', newAuthStatusRequest, encodeAuthStatusRequest, decodeAuthStatusResponse, { isRepeatable: true, isQuick: true }),
  authenticate: /* @__PURE__ */ unary('/etcdserverpb.Auth/Authenticate', newAuthenticateRequest, encodeAuthenticateRequest, decodeAuthenticateResponse, { isRepeatable: false, isQuick: true }),
  userAdd: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserAdd', newAuthUserAddRequest, encodeAuthUserAddRequest, decodeAuthUserAddResponse, { isRepeatable: false, isQuick: true }),
  userGet: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserGet', newAuthUserGetRequest, encodeAuthUserGetRequest, decodeAuthUserGetResponse, { isRepeatable: true, isQuick: true }),
  userList: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserList', newAuthUserListRequest, encodeAuthUserListRequest, decodeAuthUserListResponse, { isRepeatable: true, isQuick: true }),
  userDelete: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserDelete', newAuthUserDeleteRequest, encodeAuthUserDeleteRequest, decodeAuthUserDeleteResponse, { isRepeatable: false, isQuick: true }),
  userChangePassword: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserChangePassword', newAuthUserChangePasswordRequest, encodeAuthUserChangePasswordRequest, decodeAuthUserChangePasswordResponse, { isRepeatable: false, isQuick: true }),
  userGrantRole: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserGrantRole', newAuthUserGrantRoleRequest, encodeAuthUserGrantRoleRequest, decodeAuthUserGrantRoleResponse, { isRepeatable: false, isQuick: true }),
  userRevokeRole: /* @__PURE__ */ unary('/etcdserverpb.Auth/UserRevokeRole', newAuthUserRevokeRoleRequest, encodeAuthUserRevokeRoleRequest, decodeAuthUserRevokeRoleResponse, { isRepeatable: false, isQuick: true }),
  roleAdd: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleAdd', newAuthRoleAddRequest, encodeAuthRoleAddRequest, decodeAuthRoleAddResponse, { isRepeatable: false, isQuick: true }),
  roleGet: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleGet', newAuthRoleGetRequest, encodeAuthRoleGetRequest, decodeAuthRoleGetResponse, { isRepeatable: true, isQuick: true }),
  roleList: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleList', newAuthRoleListRequest, encodeAuthRoleListRequest, decodeAuthRoleListResponse, { isRepeatable: true, isQuick: true }),
  roleDelete: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleDelete', newAuthRoleDeleteRequest, encodeAuthRoleDeleteRequest, decodeAuthRoleDeleteResponse, { isRepeatable: false, isQuick: true }),
  roleGrantPermission: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleGrantPermission', newAuthRoleGrantPermissionRequest, encodeAuthRoleGrantPermissionRequest, decodeAuthRoleGrantPermissionResponse, { isRepeatable: false, isQuick: true }),
  roleRevokePermission: /* @__PURE__ */ unary('/etcdserverpb.Auth/RoleRevokePermission', newAuthRoleRevokePermissionRequest, encodeAuthRoleRevokePermissionRequest, decodeAuthRoleRevokePermissionResponse, { isRepeatable: false, isQuick: true }),
};

export const counterMethods = {
  increment: /* @__PURE__ */ unary('/etcdts.v1.Counter/Increment', newIncrementRequest, encodeIncrementRequest, decodeIncrementResponse, { isRepeatable: false, isQuick: true }),
};

export const saslMethods = {
  mechanisms: /* @__PURE__ */ unary('/etcdts.v1.Sasl/Mechanisms', newSaslMechanismsRequest, encodeSaslMechanismsRequest, decodeSaslMechanismsResponse, { isRepeatable: true, isQuick: true }),
  step: /* @__PURE__ */ unary('/etcdts.v1.Sasl/Step', newSaslStepRequest, encodeSaslStepRequest, decodeSaslStepResponse, { isRepeatable: false, isQuick: true }),
};

export const tenantMethods = {
  tenantAdd: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantAdd', newTenantLimitsRequest, encodeTenantLimitsRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
  tenantUpdate: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantUpdate', newTenantLimitsRequest, encodeTenantLimitsRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
  tenantGet: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantGet', newTenantRequest, encodeTenantRequest, decodeTenantResponse, { isRepeatable: true, isQuick: true }),
  tenantList: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantList', newTenantListRequest, encodeTenantListRequest, decodeTenantListResponse, { isRepeatable: true, isQuick: true }),
  tenantDelete: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantDelete', newTenantRequest, encodeTenantRequest, decodeTenantResponse, { isRepeatable: false, isQuick: false }),
  tenantAddUser: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantAddUser', newTenantUserRequest, encodeTenantUserRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
  tenantRemoveUser: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantRemoveUser', newTenantUserRequest, encodeTenantUserRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
  tenantAddReader: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantAddReader', newTenantUserRequest, encodeTenantUserRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
  tenantRestore: /* @__PURE__ */ unary('/etcdts.v1.Tenant/TenantRestore', newTenantRestoreRequest, encodeTenantRestoreRequest, decodeTenantResponse, { isRepeatable: false, isQuick: true }),
};

export const trafficMethods = {
  top: /* @__PURE__ */ unary('/etcdts.v1.Traffic/Top', newTopRequest, encodeTopRequest, decodeTopResponse, { isRepeatable: true, isQuick: true }),
};

export const usageMethods = {
  keyUsage: /* @__PURE__ */ unary('/etcdts.v1.Usage/KeyUsage', newKeyUsageRequest, encodeKeyUsageRequest, decodeKeyUsageResponse, { isRepeatable: true, isQuick: false }),
};

export const healthMethods = {
  check: /* @__PURE__ */ unary('/grpc.health.v1.Health/Check', newHealthCheckRequest, encodeHealthCheckRequest, decodeHealthCheckResponse, { isRepeatable: true, isQuick: true }),
  watch: /* @__PURE__ */ many('/grpc.health.v1.Health/Watch', newHealthCheckRequest, encodeHealthCheckRequest, decodeHealthCheckResponse),
  list: /* @__PURE__ */ unary('/grpc.health.v1.Health/List', newHealthListRequest, encodeHealthListRequest, decodeHealthListResponse, { isRepeatable: true, isQuick: true }),
};

export const electionMethods = {
  campaign: /* @__PURE__ */ unary('/v3electionpb.Election/Campaign', newCampaignRequest, encodeCampaignRequest, decodeCampaignResponse, { isRepeatable: false, isQuick: false }),
  proclaim: /* @__PURE__ */ unary('/v3electionpb.Election/Proclaim', newProclaimRequest, encodeProclaimRequest, decodeProclaimResponse, { isRepeatable: false, isQuick: true }),
  leader: /* @__PURE__ */ unary('/v3electionpb.Election/Leader', newLeaderRequest, encodeLeaderRequest, decodeLeaderResponse, { isRepeatable: true, isQuick: true }),
  observe: /* @__PURE__ */ many('/v3electionpb.Election/Observe', newLeaderRequest, encodeLeaderRequest, decodeLeaderResponse),
  resign: /* @__PURE__ */ unary('/v3electionpb.Election/Resign', newResignRequest, encodeResignRequest, decodeResignResponse, { isRepeatable: false, isQuick: true }),
};

export const lockMethods = {
  lock: /* @__PURE__ */ unary('/v3lockpb.Lock/Lock', newLockRequest, encodeLockRequest, decodeLockResponse, { isRepeatable: false, isQuick: false }),
  unlock: /* @__PURE__ */ unary('/v3lockpb.Lock/Unlock', newUnlockRequest, encodeUnlockRequest, decodeUnlockResponse, { isRepeatable: false, isQuick: true }),
};

/** By the name that the service has in `client.rpc`. */
export const METHOD_TABLES = {
  kv: kvMethods,
  watch: watchMethods,
  lease: leaseMethods,
  cluster: clusterMethods,
  maintenance: maintenanceMethods,
  auth: authMethods,
  counter: counterMethods,
  sasl: saslMethods,
  tenant: tenantMethods,
  traffic: trafficMethods,
  usage: usageMethods,
  health: healthMethods,
  election: electionMethods,
  lock: lockMethods,
};
