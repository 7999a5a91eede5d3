// The Cluster page: every member's role, progress and size, with maintenance and membership actions.

import type { VNode } from 'preact';
import {
  expirySeverity,
  reportedCertificates,
} from '../../../client/admin/doctor/certificate-checks.js';
import { releaseOf } from '../../../client/admin/doctor/facts.js';
import { avoidsLeadership } from '../../../client/admin/doctor/failover-checks.js';
import { type Cluster, hexOf, type Member } from '../../data/cluster.js';
import { lagOf, metricsOf } from '../../data/findings.js';
import { countOf, countText, sizeText } from '../../format/quantities.js';
import { useApp } from '../../ui/context.js';
import { Action, Badge, Bar, Card, Page, Table } from '../../ui/controls.js';
import { compact, defragment, moveLeader, promote, removeMember, saveSnapshot } from './actions.js';
import { addMember, startCommand } from './add-member.js';
import { contactText, Incidents } from './incidents.js';

interface MemberProps {
  readonly cluster: Cluster;
  readonly member: Member;
}

export function ClusterPage(): VNode {
  const { monitor, session, gateway } = useApp();
  const { cluster } = monitor;
  if (cluster === undefined) return <Page title="Contacting the members…" />;
  const actions = session.isRoot && (
    <>
      <Action dialog={() => saveSnapshot(gateway, cluster)}>Download snapshot</Action>
      {cluster.leader && <Action dialog={() => compact(gateway, cluster)}>Compact</Action>}
      {cluster.leader && (
        <Action class="main" dialog={() => addMember(gateway, cluster)}>
          Add member
        </Action>
      )}
    </>
  );
  return (
    <Page title={headline(cluster)} actions={actions}>
      <Incidents cluster={cluster} />
      <Card title="Members">
        <Table
          columns={[
            'Member',
            'Role',
            'URLs',
            'Database',
            'Raft index',
            session.isRoot && 'Actions',
          ]}
          numeric={['Raft index']}
          isStacked
        >
          {cluster.members.map((member) => (
            <MemberRow key={member.id} cluster={cluster} member={member} />
          ))}
        </Table>
      </Card>
    </Page>
  );
}

export function headline({ members, leader }: Cluster): string {
  const reachable = members.filter(({ isReachable }) => isReachable).length;
  const start = leader ? `Member ${leader.label} is the leader` : 'There is no leader';
  if (members.length === 1) return `${start} of a single-member cluster`;
  return `${start}, ${reachable === members.length ? 'all' : `${reachable} of`} ${members.length} members reachable`;
}

export function Role({ cluster, member }: MemberProps): VNode {
  if (!member.isReachable)
    return <Badge tone="bad">{member.name ? 'Unreachable' : 'Not started'}</Badge>;
  if (member === cluster.leader) return <Badge tone="good">Leader</Badge>;
  if (member.status?.leader === '0') return <Badge tone="warn">No leader</Badge>;
  if (member.status?.isReadReplica) return <Badge>Read replica</Badge>;
  return <Badge>{member.isLearner ? 'Learner' : 'Follower'}</Badge>;
}

/** The first certificate that is due for renewal, or else the first to expire. */
function Expiry({ cluster: { nowMs }, member }: MemberProps): VNode | null {
  const all = reportedCertificates(metricsOf(member));
  const first = all.find((one) => expirySeverity(one, nowMs) !== 'ok') ?? all[0];
  if (first === undefined) return null;
  const { flag, kind, expiresMs } = first;
  const severity = expirySeverity(first, nowMs);
  const name = `${flag.startsWith('--peer-') ? 'Peer' : 'Server'} ${kind === 'leaf' ? 'certificate' : 'CA'}`;
  const time = new Date(expiresMs).toISOString();
  const text = `${name} ${expiresMs < nowMs ? 'expired' : 'expires'} ${time.slice(0, 10)}`;
  return (
    <small title={`${flag}: ${time}`}>
      {severity === 'ok' ? (
        text
      ) : (
        <Badge tone={severity === 'warning' ? 'warn' : 'bad'}>{text}</Badge>
      )}
    </small>
  );
}

function MemberRow({ cluster, member }: MemberProps): VNode {
  const { gateway, session, monitor } = useApp();
  const { status, isReachable, isLearner } = member;
  const { leader } = cluster;
  const lag = lagOf(member, monitor.earlierCluster);
  const release = releaseOf(metricsOf(member));
  return (
    <tr>
      <th scope="row">
        {member.label}
        {member === cluster.local && <span class="quiet"> · serves this page</span>}
        <small>
          <code>{hexOf(member.id)}</code>
        </small>
      </th>
      <td>
        <Role cluster={cluster} member={member} />
        {avoidsLeadership(metricsOf(member)) && <small>Avoids leadership</small>}
        {status && <small>Version {status.version}</small>}
        {release && <small>etcd-ts {release}</small>}
      </td>
      <td>
        <small>
          Client <code>{member.clientUrls.join(' ') || '–'}</code>
        </small>
        <small>
          Peer <code>{member.peerUrls.join(' ')}</code>
        </small>
        <Expiry cluster={cluster} member={member} />
      </td>
      {status ? (
        <>
          <td>
            {sizeText(status.dbSize)}
            {status.dbSizeQuota > 0 && (
              <>
                {' '}
                of {sizeText(status.dbSizeQuota)}
                <Bar share={status.dbSize / status.dbSizeQuota} isLimit />
              </>
            )}
            <small>{sizeText(status.dbSize - status.dbSizeInUse)} reclaimable</small>
          </td>
          <td class="number">
            {countText(status.appliedIndex)}
            <small>
              Term {status.term}
              {lag !== undefined &&
                ` · ${lag ? `${countOf(lag, 'entry', 'entries')} behind` : 'no lag'}`}
            </small>
          </td>
        </>
      ) : (
        <td colSpan={2} class="quiet">
          {isReachable
            ? 'Connected. Its details need a client URL that this browser can reach.'
            : contactText(member)}
        </td>
      )}
      {session.isRoot && (
        <td class="row-actions">
          {!member.name && (
            <Action dialog={() => startCommand(cluster, member)}>Start command</Action>
          )}
          {leader && isReachable && isLearner && !status?.isReadReplica && (
            <Action dialog={() => promote(gateway, cluster, member)}>Promote</Action>
          )}
          {leader && isReachable && !isLearner && member !== leader && (
            <Action dialog={() => moveLeader(gateway, cluster, member)}>Move leader</Action>
          )}
          {status && (
            <Action dialog={() => defragment(gateway, cluster, [member])}>Defragment</Action>
          )}
          {leader && (isLearner || cluster.voters > 1) && (
            <Action dialog={() => removeMember(gateway, cluster, member)}>Remove</Action>
          )}
        </td>
      )}
    </tr>
  );
}
