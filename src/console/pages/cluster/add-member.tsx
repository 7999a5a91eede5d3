// The dialogs that add a member, and show the command that starts it.

import type { VNode } from 'preact';
import { shellWord } from '../../../base/operator-advice.js';
import { type Cluster, hexOf, type Member, type MemberMessage } from '../../data/cluster.js';
import type { Gateway } from '../../data/gateway.js';
import type { Dialog, Form } from '../../ui/context.js';
import { Field } from '../../ui/controls.js';
import { Command } from '../../ui/copy.js';

type Peer = Pick<Member, 'id' | 'name' | 'peerUrls'>;

function NameField(): VNode {
  return (
    <Field
      label="Name"
      name="name"
      pattern="[^,=]*[^,= ][^,=]*"
      title="A name without commas or equals signs"
      required
    />
  );
}

/** etcd learns a name only when its member starts, and that start would fail. */
function unusedName(form: Form, members: readonly Peer[]): string {
  const name = form.text('name').trim();
  const owner = members.find((member) => member.name === name);
  if (owner === undefined) return name;
  throw new Error(
    `Member ${hexOf(owner.id)} has this name. Choose another, or remove that member first.`,
  );
}

function commandDialog(title: string, added: Peer, members: readonly Peer[]): Dialog {
  const initialCluster = members.flatMap(({ id, name, peerUrls }) => {
    const label = id === added.id ? added.name : name || hexOf(id);
    return peerUrls.map((url) => `${label}=${url}`);
  });
  const command = [
    `etcd --name ${shellWord(added.name)}`,
    `--initial-advertise-peer-urls ${shellWord(added.peerUrls.join())}`,
    `--initial-cluster ${shellWord(initialCluster.join())}`,
    '--initial-cluster-state existing',
  ];
  return {
    title,
    isWide: true,
    body: (
      <>
        <p>Start it with an empty data directory, its listen and client URLs, and these flags:</p>
        <Command text={command.join(' \\\n  ')} />
      </>
    ),
  };
}

function peerOf({ ID: id, name = '', peerURLs: peerUrls = [] }: MemberMessage): Peer {
  return { id, name, peerUrls };
}

/** For a member that has not started. */
export function startCommand({ members }: Cluster, member: Member): Dialog {
  const title = `Start member ${member.label}`;
  return {
    title,
    body: <NameField />,
    verb: 'Show command',
    kind: 'read',
    run: async (form) =>
      commandDialog(title, { ...member, name: unusedName(form, members) }, members),
  };
}

export function addMember(gateway: Gateway, cluster: Cluster): Dialog {
  return {
    title: 'Add a member',
    body: (
      <>
        <p>
          The member joins as a learner, so a wrong URL cannot cause quorum loss. Promote it once it
          has caught up.
        </p>
        <NameField />
        <Field
          label="Peer URLs"
          name="urls"
          placeholder="https://10.0.0.4:2380"
          hint="Separate several URLs with commas."
          required
        />
      </>
    ),
    verb: 'Add member',
    run: async (form, { signal }) => {
      const name = unusedName(form, cluster.members);
      const peerURLs = form
        .text('urls')
        .split(',')
        .map((url) => url.trim());
      const added = await gateway.call<{ member: MemberMessage; members: MemberMessage[] }>(
        'cluster/member/add',
        { peerURLs, isLearner: true },
        signal,
      );
      const member = { ...peerOf(added.member), name };
      return commandDialog(`Added member ${hexOf(member.id)}`, member, added.members.map(peerOf));
    },
  };
}
