// Everything that commands have printed, by kind, and what a format is.
//
// A result is the server's answer with what the command knew before it (the id of the revoked lease,
// the name of the new role). Each format prints the kinds that it can; a command asks before it
// calls the server, so that nothing is changed whose outcome could not be shown.

import type * as pb from '../../wire/gen/etcdserverpb.js';
import type * as extensions from '../../wire/gen/etcdts.js';
import type { Output } from '../command/output.js';

interface Answer<M> {
  readonly response: M;
}

export interface EndpointHealth {
  readonly endpoint: string;
  readonly isHealthy: boolean;
  /** As Go prints a duration; empty where there was no call. */
  readonly took: string;
  readonly error: string;
}

export interface OfEndpoint<M> {
  readonly endpoint: string;
  readonly response: M;
}

export interface Results {
  readonly get: Answer<pb.RangeResponse> & {
    readonly valuesOnly: boolean;
    readonly keysOnly?: boolean;
  };
  readonly put: Answer<pb.PutResponse>;
  readonly del: Answer<pb.DeleteRangeResponse>;
  readonly txn: Answer<pb.TxnResponse>;
  readonly watch: Answer<pb.WatchResponse>;
  readonly leaseGrant: Answer<pb.LeaseGrantResponse>;
  readonly leaseRevoke: Answer<pb.LeaseRevokeResponse> & { readonly id: bigint };
  readonly leaseKeepAlive: Answer<pb.LeaseKeepAliveResponse>;
  readonly leaseTimeToLive: Answer<pb.LeaseTimeToLiveResponse> & { readonly withKeys: boolean };
  readonly leaseList: Answer<pb.LeaseLeasesResponse>;
  readonly memberAdd: Answer<pb.MemberAddResponse>;
  readonly memberRemove: Answer<pb.MemberRemoveResponse> & { readonly id: bigint };
  readonly memberUpdate: Answer<pb.MemberUpdateResponse> & { readonly id: bigint };
  readonly memberPromote: Answer<pb.MemberPromoteResponse> & { readonly id: bigint };
  readonly memberList: Answer<pb.MemberListResponse>;
  readonly endpointHealth: readonly EndpointHealth[];
  readonly endpointStatus: readonly OfEndpoint<pb.StatusResponse>[];
  readonly endpointHashKv: readonly OfEndpoint<pb.HashKVResponse>[];
  readonly alarm: Answer<pb.AlarmResponse>;
  readonly moveLeader: Answer<pb.MoveLeaderResponse> & {
    readonly from: bigint;
    readonly to: bigint;
  };
  readonly downgrade: Answer<pb.DowngradeResponse> & { readonly action: string };
  readonly increment: Answer<extensions.IncrementResponse>;
  readonly tenantChange: Answer<extensions.TenantResponse> & { readonly summary: string };
  readonly tenantGet: Answer<extensions.TenantResponse>;
  readonly tenantList: Answer<extensions.TenantListResponse>;
  readonly authStatus: Answer<pb.AuthStatusResponse>;
  readonly roleAdd: Answer<pb.AuthRoleAddResponse> & { readonly role: string };
  readonly roleDelete: Answer<pb.AuthRoleDeleteResponse> & { readonly role: string };
  readonly roleGet: Answer<pb.AuthRoleGetResponse> & { readonly role: string };
  readonly roleList: Answer<pb.AuthRoleListResponse>;
  readonly roleGrant: Answer<pb.AuthRoleGrantPermissionResponse> & { readonly role: string };
  readonly roleRevoke: Answer<pb.AuthRoleRevokePermissionResponse> & {
    readonly role: string;
    readonly key: string;
    /** Bytes, as keys are. */
    readonly rangeEnd: string;
  };
  readonly userAdd: Answer<pb.AuthUserAddResponse> & { readonly user: string };
  readonly userDelete: Answer<pb.AuthUserDeleteResponse> & { readonly user: string };
  readonly userGet: Answer<pb.AuthUserGetResponse> & { readonly user: string };
  readonly userList: Answer<pb.AuthUserListResponse>;
  readonly userPassword: Answer<pb.AuthUserChangePasswordResponse>;
  readonly userGrant: Answer<pb.AuthUserGrantRoleResponse> & {
    readonly user: string;
    readonly role: string;
  };
  readonly userRevoke: Answer<pb.AuthUserRevokeRoleResponse> & {
    readonly user: string;
    readonly role: string;
  };
}

export type ResultKind = keyof Results;

export interface PrintOptions {
  /** --hex: keys and values, or ids, as the format has it. */
  readonly hex: boolean;
  readonly out: Output;
  /** For what a format tells beside the result. */
  readonly errors: Output;
}

/** A format: how it prints each kind of result that it can print. */
export type Printer = {
  readonly [K in ResultKind]?: (result: Results[K], options: PrintOptions) => void;
};
