// Where to find the manual. It has no public URL, so its pages are named by path, as in the
// doctor's findings and the server's messages.

import { RECOVERY_PAGE } from '../../client/admin/doctor/wording.js';
import type { Dialog } from '../ui/context.js';

const TOPICS: Readonly<Record<string, string>> = {
  'This console': 'docs/operating/CONSOLE.md',
  Troubleshooting: 'docs/operating/TROUBLESHOOTING.md',
  'Disaster recovery': RECOVERY_PAGE,
  'All pages': 'docs/README.md',
};

export function manualDialog(): Dialog {
  return {
    title: 'Manual',
    body: (
      <>
        <p>
          The manual is in the <code>etcd-ts</code> package and in its repository.
        </p>
        {Object.entries(TOPICS).map(([topic, path]) => (
          <p key={path}>
            {topic}: <code>{path}</code>
          </p>
        ))}
      </>
    ),
  };
}
