// Which message each kind of result is: all that the formats need that print any message alike.

import type { MessageDescription } from '../../wire/description.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import * as extensions from '../../wire/gen/etcdts.js';
import type { Printer, PrintOptions } from './results.js';

type PrintMessage = (
  description: MessageDescription,
  message: object,
  options: PrintOptions,
) => void;

/** A printer of all kinds that are one answer of the server. */
export function messagePrinter(print: PrintMessage): Printer {
  const as =
    <M extends object>(description: MessageDescription<M>) =>
    (result: { readonly response: M }, options: PrintOptions): void =>
      print(description, result.response, options);
  return {
    get: as(pb.RangeResponseDescription),
    put: as(pb.PutResponseDescription),
    del: as(pb.DeleteRangeResponseDescription),
    txn: as(pb.TxnResponseDescription),
    watch: as(pb.WatchResponseDescription),
    leaseGrant: as(pb.LeaseGrantResponseDescription),
    leaseRevoke: as(pb.LeaseRevokeResponseDescription),
    leaseKeepAlive: as(pb.LeaseKeepAliveResponseDescription),
    leaseTimeToLive: as(pb.LeaseTimeToLiveResponseDescription),
    leaseList: as(pb.LeaseLeasesResponseDescription),
    memberAdd: as(pb.MemberAddResponseDescription),
    memberRemove: as(pb.MemberRemoveResponseDescription),
    memberUpdate: as(pb.MemberUpdateResponseDescription),
    memberPromote: as(pb.MemberPromoteResponseDescription),
    memberList: as(pb.MemberListResponseDescription),
    alarm: as(pb.AlarmResponseDescription),
    moveLeader: as(pb.MoveLeaderResponseDescription),
    downgrade: as(pb.DowngradeResponseDescription),
    increment: as(extensions.IncrementResponseDescription),
    tenantChange: as(extensions.TenantResponseDescription),
    tenantGet: as(extensions.TenantResponseDescription),
    tenantList: as(extensions.TenantListResponseDescription),
    authStatus: as(pb.AuthStatusResponseDescription),
    roleAdd: as(pb.AuthRoleAddResponseDescription),
    roleDelete: as(pb.AuthRoleDeleteResponseDescription),
    roleGet: as(pb.AuthRoleGetResponseDescription),
    roleList: as(pb.AuthRoleListResponseDescription),
    roleGrant: as(pb.AuthRoleGrantPermissionResponseDescription),
    roleRevoke: as(pb.AuthRoleRevokePermissionResponseDescription),
    userAdd: as(pb.AuthUserAddResponseDescription),
    userDelete: as(pb.AuthUserDeleteResponseDescription),
    userGet: as(pb.AuthUserGetResponseDescription),
    userList: as(pb.AuthUserListResponseDescription),
    userPassword: as(pb.AuthUserChangePasswordResponseDescription),
    userGrant: as(pb.AuthUserGrantRoleResponseDescription),
    userRevoke: as(pb.AuthUserRevokeRoleResponseDescription),
  };
}
