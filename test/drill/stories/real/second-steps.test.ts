// Recoveries and restores that follow an earlier one, with the built programs.

import { test } from 'node:test';
import { realSite } from '../../sites/real/real-site.js';
import {
  mistypeRestoredUrl,
  recoverAbandonedClone,
  restoreOneHostAtATime,
} from '../second-steps.js';
import { play } from '../stage.js';

const story = (name, script) => test(name, async () => play(await realSite(['current']), script));

story('the advice for a mistyped peer URL keeps the restore', mistypeRestoredUrl);

story('a recovered clone does not advise stopping production', recoverAbandonedClone);

story('a recovered cluster is restored on one host at a time', (stage) =>
  restoreOneHostAtATime(stage, 'old'),
);
