// The dialogs for maintenance and membership changes.

import { type Cluster, hexOf, type Member } from '../../data/cluster.js';
import { explain, type Gateway } from '../../data/gateway.js';
import { actOnMember } from '../../data/member-actions.js';
import { readSnapshot } from '../../data/transfer.js';
import { countOf, countText, sizeText } from '../../format/quantities.js';
import type { Dialog } from '../../ui/context.js';
import { Field } from '../../ui/controls.js';
import { download } from '../../ui/copy.js';

/** Raft gives up after an election timeout, but the request would wait forever. */
const MOVE_LEADER_SECONDS = 8;

export function compact(gateway: Gateway, cluster: Cluster): Dialog {
  return {
    title: 'Compact the history',
    body: (
      <>
        <p>
          Compaction permanently discards earlier revisions and cancels watchers that still need
          them. Current keys and values are kept. Defragment afterwards to shrink the database
          files.
        </p>
        <Field
          label="Oldest revision to keep"
          name="revision"
          type="number"
          min={1}
          defaultValue={cluster.revision}
          required
        />
      </>
    ),
    verb: 'Compact',
    kind: 'destructive',
    run: async (form, { signal }) => {
      const revision = Number(form.text('revision'));
      await gateway.callAt(undefined, 'kv/compaction', { revision, physical: true }, signal);
      return `Compacted revision ${countText(revision)}.`;
    },
  };
}

/** One member at a time, the leader last. */
export function defragment(gateway: Gateway, cluster: Cluster, members: readonly Member[]): Dialog {
  const ordered = members.toSorted(
    (a, b) => Number(a === cluster.leader) - Number(b === cluster.leader),
  );
  const names = ordered.map(({ label }) => label).join(', ');
  const free = ordered.reduce(
    (sum, { status }) => sum + (status ? status.dbSize - status.dbSizeInUse : 0),
    0,
  );
  return {
    title: `Defragment ${names}`,
    body: `Defragmentation rewrites the database files to release ${sizeText(free)} of free space. Go etcd members block requests during defragmentation, which can take minutes. etcd-ts members keep serving.`,
    verb: 'Defragment',
    run: async (_form, { signal, report }) => {
      for (const member of ordered) {
        report(`Defragmenting ${member.label}…`);
        await actOnMember(gateway, cluster, 'defragment', member, signal).catch((error) => {
          throw new Error(`Stopped at ${member.label}: ${explain(error)}`);
        });
      }
      return `Defragmented: ${names}.`;
    },
  };
}

export function disarm(gateway: Gateway, { alarms }: Cluster, alarm: string): Dialog {
  return {
    title: `Disarm the ${alarm} alarm`,
    body: 'The cluster accepts writes again. The alarm returns if its cause persists.',
    verb: 'Disarm alarm',
    kind: 'destructive',
    run: async (_form, { signal }) => {
      for (const { memberId } of alarms.filter(({ kind }) => kind === alarm)) {
        await gateway.call(
          'maintenance/alarm',
          { action: 'DEACTIVATE', memberID: memberId, alarm },
          signal,
        );
      }
      return 'Alarm disarmed.';
    },
  };
}

export function saveSnapshot(gateway: Gateway, { local }: Cluster): Dialog {
  return {
    title: 'Download a snapshot',
    body: `The snapshot is the database of ${local?.label}, about ${sizeText(local?.status?.dbSize ?? 0)}, with all keys and password hashes. Restore it with etcdutl snapshot restore.`,
    verb: 'Download',
    kind: 'read',
    run: async (_form, task) => {
      const name = `etcd-snapshot-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.db`;
      download(await readSnapshot(gateway, task), name);
      return `Downloaded ${name}.`;
    },
  };
}

export function moveLeader(gateway: Gateway, cluster: Cluster, member: Member): Dialog {
  return {
    title: `Move the leadership to ${member.label}`,
    body: `${cluster.leader?.label} becomes a follower. Requests wait briefly during the transfer.`,
    verb: 'Move leader',
    run: async (_form, { signal }) => {
      const move = new AbortController();
      const timer = setTimeout(() => move.abort(), 1000 * MOVE_LEADER_SECONDS);
      signal.onabort = () => move.abort();
      try {
        await actOnMember(gateway, cluster, 'move-leader', member, move.signal);
      } catch (error) {
        if (!move.signal.aborted) throw error;
        throw new Error(
          `${member.label} has not become the leader within ${MOVE_LEADER_SECONDS} s. Check that it and the leader respond, and that it does not lag.`,
        );
      } finally {
        clearTimeout(timer);
      }
      return `Moved the leadership to ${member.label}.`;
    },
  };
}

function quorumText(voters: number, reachable: number): string {
  return `The cluster will have ${countOf(voters, 'voter')}, with ${reachable} reachable and ${Math.floor(voters / 2) + 1} needed for quorum.`;
}

export function promote(gateway: Gateway, cluster: Cluster, member: Member): Dialog {
  return {
    title: `Promote ${member.label} to a voter`,
    body: `${quorumText(cluster.voters + 1, cluster.reachableVoters + 1)} A voter cannot become a learner again.`,
    verb: 'Promote',
    run: async (_form, { signal }) => {
      await actOnMember(gateway, cluster, 'promote', member, signal);
      return `Promoted ${member.label}.`;
    },
  };
}

export function removeMember(gateway: Gateway, cluster: Cluster, member: Member): Dialog {
  const votes = member.isLearner ? 0 : 1;
  const voters = cluster.voters - votes;
  const reachable = cluster.reachableVoters - (member.isReachable ? votes : 0);
  const down = cluster.members.filter(
    (one) => !one.isReachable && !one.isLearner && one !== member,
  );
  return {
    title: `Remove member ${member.label}`,
    body: (
      <>
        <p>
          Member <code>{hexOf(member.id)}</code> stops, and cannot rejoin with its data directory.{' '}
          {quorumText(voters, reachable)}
        </p>
        {down.length > 0 && reachable <= voters / 2 && (
          <p class="warning">
            The cluster would lose quorum. Restart or remove{' '}
            {down.map(({ label }) => label).join(' and ')} first.
          </p>
        )}
        {member === cluster.leader && (
          <p class="warning">It is the leader. Move the leadership first to avoid an election.</p>
        )}
        {member === cluster.local && (
          <p class="warning">It serves this page. Continue in the console of another member.</p>
        )}
      </>
    ),
    confirmation: member.label,
    verb: 'Remove member',
    kind: 'destructive',
    run: async (_form, { signal }) => {
      await gateway.call('cluster/member/remove', { ID: member.id }, signal);
      return `Removed ${member.label}.`;
    },
  };
}
