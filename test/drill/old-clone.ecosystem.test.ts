// The step of UPGRADING.md for a clone of 0.8.0, which still lists the members of the original.

import { test } from 'node:test';
import { ROOT } from '../harness/oracles.js';
import { checkoutOf } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import { virtualSite } from './sites/virtual/virtual-site.js';
import { joinRecoveredClone } from './stories/recovered-clone.js';
import { play } from './stories/stage.js';

const OLD = checkoutOf('83392f0e');
const skip = requireTool('the git history', OLD !== undefined);

test('a clone of 0.8.0 stops no member after a recovery in place', { skip }, async () => {
  await play(await virtualSite(1, ROOT, OLD), (stage) => joinRecoveredClone(stage, 'previous'));
});
