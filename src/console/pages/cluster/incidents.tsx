// What is wrong with the cluster and what to do next: lost quorum, missing members and alarms.

import type { VNode } from 'preact';
import { type Cluster, hexOf, type Member } from '../../data/cluster.js';
import { countOf, durationText } from '../../format/quantities.js';
import { useApp } from '../../ui/context.js';
import { Action } from '../../ui/controls.js';
import { Command } from '../../ui/copy.js';
import { compact, defragment, disarm, removeMember, saveSnapshot } from './actions.js';

const ALARM_ADVICE: Readonly<Record<string, (names: string) => readonly [string, string]>> = {
  NOSPACE: (names) => [
    `The database of ${names} is full`,
    'The cluster accepts only reads and deletes until the alarm is disarmed. If it recurs, see the Space page, and set --auto-compaction-retention or a larger --quota-backend-bytes.',
  ],
  CORRUPT: (names) => [
    `The data of ${names} is inconsistent with the other members`,
    'The cluster rejects writes until the alarm is disarmed. Save a snapshot, remove this member, empty its data directory and add it again so that it replicates from the leader.',
  ],
};

export function contactText({ lastContactAgoMs: agoMs }: Member): string {
  return agoMs === undefined ? 'No contact recorded' : `Last contact ${durationText(agoMs)} ago`;
}

export function Incidents({ cluster }: { cluster: Cluster }): VNode {
  const missing = cluster.members.filter(({ isReachable }) => !isReachable);
  const alarms = [...new Set(cluster.alarms.map(({ kind }) => kind))].sort();
  return (
    <>
      {cluster.leader ? (
        missing.map((member) => <MissingMember key={member.id} cluster={cluster} member={member} />)
      ) : (
        <NoLeader cluster={cluster} />
      )}
      {alarms.map((kind) => (
        <Alarm key={kind} cluster={cluster} kind={kind} />
      ))}
    </>
  );
}

export function RecoverySteps(): VNode {
  return (
    <ol>
      <li>
        <b>Check the other members.</b> If they have a leader, only this member is cut off: repair
        its network.
      </li>
      <li>
        <b>Restart the members that are down,</b> with their data directories. The cluster then
        recovers without data loss.
      </li>
      <li>
        <b>Only if a majority is lost for good:</b> stop all members and copy their data
        directories. Start the survivor with the highest Raft index once with its usual flags and
        the one below, but without <code>--read-replica</code> or any <code>--join</code> flag. Then
        add new members. Recent writes can be lost.
        <Command text="--force-new-cluster" />
      </li>
    </ol>
  );
}

function NoLeader({ cluster }: { cluster: Cluster }): VNode {
  const { gateway, session } = useApp();
  const { reachableVoters, voters, quorum, local } = cluster;
  if (reachableVoters >= quorum) {
    return (
      <section class="incident bad">
        <h3>No leader</h3>
        <p>
          Enough voters are reachable, so an election should finish within seconds. If it does not,
          check the members' logs, their disks and the network between their peer URLs.
        </p>
      </section>
    );
  }
  return (
    <section class="incident bad">
      <h3>
        No quorum: member {local?.label} reaches {reachableVoters} of {countOf(voters, 'voter')} and
        needs {quorum}
      </h3>
      <p>
        Writes, linearizable reads and logins fail. You can still{' '}
        <a href="#keys">read this member's copy of the keys</a>.
      </p>
      <RecoverySteps />
      {session.isRoot && (
        <div class="actions">
          <Action dialog={() => saveSnapshot(gateway, cluster)}>Download snapshot</Action>
        </div>
      )}
    </section>
  );
}

function MissingMember({ cluster, member }: { cluster: Cluster; member: Member }): VNode {
  const { gateway, session } = useApp();
  const isAtRisk = !member.isLearner && cluster.reachableVoters <= cluster.quorum;
  return (
    <section class="incident warn">
      <h3>
        Member {member.label} {member.name ? 'is unreachable' : 'has not started'}
        {isAtRisk && ': one more failure stops the cluster'}
      </h3>
      <p>
        ID <code>{hexOf(member.id)}</code> · {contactText(member)}
        {member.error && ` · ${member.error}`}
      </p>
      <p>
        <b>Next step:</b> start etcd on its host, and check that member {cluster.local?.label} can
        reach <code>{member.peerUrls.join(', ')}</code>. If its data is lost, remove the member
        first and then add a replacement.
      </p>
      {session.isRoot && (
        <div class="actions">
          <Action dialog={() => removeMember(gateway, cluster, member)}>Remove member</Action>
        </div>
      )}
    </section>
  );
}

function Alarm({ cluster, kind }: { cluster: Cluster; kind: string }): VNode {
  const { gateway, session } = useApp();
  const { alarms, members, leader } = cluster;
  const names = alarms
    .filter((alarm) => alarm.kind === kind)
    .map(({ memberId }) => members.find(({ id }) => id === memberId)?.label ?? hexOf(memberId))
    .sort()
    .join(', ');
  const [title, advice] = ALARM_ADVICE[kind]?.(names) ?? [`Alarm ${kind} on ${names}`];
  const voters = members.filter(({ isReachable, isLearner }) => isReachable && !isLearner);
  return (
    <section class="incident alarm bad">
      <h3>{title}</h3>
      <p>{advice}</p>
      {session.isRoot && leader && (
        <div class="actions">
          {kind === 'NOSPACE' && (
            <>
              <Action dialog={() => compact(gateway, cluster)}>Compact</Action>then
              <Action dialog={() => defragment(gateway, cluster, voters)}>Defragment</Action>then
            </>
          )}
          <Action dialog={() => disarm(gateway, cluster, kind)}>Disarm alarm</Action>
        </div>
      )}
    </section>
  );
}
