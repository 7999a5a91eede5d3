// What a finding of `etcdctl doctor` recommends.

import type { VNode } from 'preact';
import { placeholdersIn } from '../../../client/admin/doctor/commands.js';
import type { Finding, Step } from '../../../client/admin/doctor/facts.js';
import { Cited } from '../../ui/cited.js';
import { Command } from '../../ui/copy.js';

export function Advice({ finding: { fix, commands, steps } }: { finding: Finding }): VNode {
  if (steps) return <Steps steps={steps} />;
  return (
    <>
      {fix && (
        <p>
          <Cited text={fix} />
        </p>
      )}
      {commands && <Command text={commands.join('\n')} />}
    </>
  );
}

/** Each command is copied alone, because they run on different hosts. */
function Steps({ steps }: { steps: readonly Step[] }): VNode {
  return (
    <>
      <ol class="steps">
        {steps.map(({ text, commands }) => (
          <li key={text}>
            <Cited text={text} />
            {commands.map((line, at) => (
              <Command key={at} text={line} />
            ))}
          </li>
        ))}
      </ol>
      <p class="quiet">{placeholdersIn(steps.flatMap(({ commands }) => commands))}.</p>
    </>
  );
}
