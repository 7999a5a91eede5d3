// Rows that the formats `simple` and `table` share: members and endpoints, a cell a fact.

import type { HashKVResponse, Member, StatusResponse } from '../../wire/gen/etcdserverpb.js';
import { sizeText } from '../../base/quantities.js';
import type { EndpointHealth, OfEndpoint } from './results.js';

export const MEMBER_COLUMNS = ['ID', 'Status', 'Name', 'Peer Addrs', 'Client Addrs', 'Is Learner'];

export function memberRows(members: readonly Member[]): string[][] {
  return members.map((member) => [
    member.id.toString(16),
    member.name === '' ? 'unstarted' : 'started',
    member.name,
    member.peerUrls.join(','),
    member.clientUrls.join(','),
    String(member.isLearner),
  ]);
}

export const HEALTH_COLUMNS = ['endpoint', 'health', 'took', 'error'];

export function healthRows(endpoints: readonly EndpointHealth[]): string[][] {
  return endpoints.map((each) => [each.endpoint, String(each.isHealthy), each.took, each.error]);
}

export const STATUS_COLUMNS = [
  'endpoint',
  'ID',
  'version',
  'storage version',
  'db size',
  'in use',
  'percentage not in use',
  'quota',
  'is leader',
  'is learner',
  'raft term',
  'raft index',
  'raft applied index',
  'errors',
  'downgrade target version',
  'downgrade enabled',
];

export function statusRows(endpoints: readonly OfEndpoint<StatusResponse>[]): string[][] {
  return endpoints.map(({ endpoint, response }) => {
    const { dbSize, dbSizeInUse, downgradeInfo } = response;
    const memberId = response.header?.memberId ?? 0n;
    const usedPercent = dbSize === 0 ? 100 : Math.trunc((dbSizeInUse * 100) / dbSize);
    return [
      endpoint,
      memberId.toString(16),
      response.version,
      response.storageVersion,
      sizeText(dbSize),
      sizeText(dbSizeInUse),
      `${100 - usedPercent}%`,
      sizeText(response.dbSizeQuota),
      String(response.leader === memberId),
      String(response.isLearner),
      String(response.raftTerm),
      String(response.raftIndex),
      String(response.raftAppliedIndex),
      response.errors.join(', '),
      downgradeInfo?.targetVersion ?? '',
      String(downgradeInfo?.enabled ?? false),
    ];
  });
}

export const HASH_COLUMNS = ['endpoint', 'hash', 'hash_revision'];

export function hashRows(endpoints: readonly OfEndpoint<HashKVResponse>[]): string[][] {
  return endpoints.map(({ endpoint, response }) => [
    endpoint,
    String(response.hash),
    String(response.hashRevision),
  ]);
}
