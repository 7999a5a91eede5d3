// A copy of one member's directory that runs on a further machine, beside the members of a case.

import type { Host } from '../stories/stage.js';
import { enforce } from '../violation.js';
import type { Case, CopyState } from './cases.js';
import type { Directories } from './directories.js';
import { type Members, readDirectory, writeDirectory } from './members.js';

/** Enough to be rejected, or to campaign. */
const RUN_MS = 2500;
const FORCE_MS = 8000;

/** Beside a stopped original, a copy that is not forced looks like a member that has moved. */
export function mustBeHarmless({ copy, members }: Case): boolean {
  if (copy === undefined) return false;
  return members[copy.of].isRunning === true || copy.starts.every((one) => one === 'force');
}

export async function startCopy(
  members: Members,
  state: CopyState,
  directories: Directories,
): Promise<Host> {
  const { site } = members.stage;
  const original = members.hosts[state.of];
  const [copy] = members.stage.hosts('z');
  const image = state.files === 'image' && directories.get('image')?.directories[state.of];
  writeDirectory(copy, image || readDirectory(original));
  const flags = {
    'own-urls': '',
    'same-urls': `--initial-advertise-peer-urls=${original.peerUrl}`,
    force: '--force-new-cluster',
  };
  for (const start of state.starts) {
    if (copy.process) await copy.stop();
    copy.start(flags[start]);
    const endMs = site.nowMs() + (start === 'force' ? FORCE_MS : RUN_MS);
    while (site.nowMs() < endMs && !copy.isServing) await site.sleep(100);
    await site.sleep(500);
  }
  return copy;
}

/** A forced copy must serve. */
export async function stopCopy(copy: Host, { starts }: CopyState): Promise<void> {
  if (starts.includes('force') && (await copy.attempt('etcdctl put copy value')).code !== 0)
    enforce({ rule: 4, kind: 'forced copy', detail: copy.log.slice(-600), hosts: [] });
  await copy.stop();
}
