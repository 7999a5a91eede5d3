// Made by tools/gen-proto.ts from proto/*.proto: change those and run `npm run gen`.

export const FINITE_PATHS: ReadonlySet<string> = new Set(['/etcdserverpb.KV/RangeStream', '/etcdserverpb.Maintenance/Snapshot']);
export const LEARNER_PATHS: ReadonlySet<string> = new Set(['/etcdserverpb.Maintenance/Status', '/etcdserverpb.Maintenance/Snapshot']);
export const DIAGNOSTIC_PATHS: ReadonlySet<string> = new Set(['/etcdserverpb.Cluster/MemberList', '/etcdserverpb.Maintenance/Status', '/etcdserverpb.Maintenance/Snapshot']);
export const GO_RETRIES_PATHS: ReadonlySet<string> = new Set(['/etcdserverpb.KV/Range', '/etcdserverpb.Lease/LeaseTimeToLive', '/etcdserverpb.Auth/Authenticate']);
