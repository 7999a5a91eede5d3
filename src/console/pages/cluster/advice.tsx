// What a finding of `etcdctl doctor` recommends.

import type { VNode } from 'preact';
import type { Finding } from '../../../client/admin/doctor/facts.js';
import { Command } from '../../ui/copy.js';

export function Advice({ finding: { fix, commands } }: { finding: Finding }): VNode {
  return (
    <>
      {fix && <p>{fix}</p>}
      {commands && <Command text={commands.join('\n')} />}
    </>
  );
}
