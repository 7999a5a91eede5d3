// Reads the newest restorable point of the archive that `doctor --backup-url` names.

import type { ArchiveFacts } from '../../../client/admin/doctor/facts.js';
import { hasUsableBase } from '../../../restore/history.js';
import { selectRange } from '../../../restore/selection.js';
import { rejectionText } from '../../../storage/archive/names.js';
import { Failure } from '../../command/failure.js';
import { withArchive } from '../../etcdutl/backup-source.js';
import type { Invocation } from '../invocation.js';

/** A string says why there is none. */
export async function readArchive(call: Invocation): Promise<ArchiveFacts | string> {
  const url = call.flags.text('backup-url');
  try {
    return await withArchive(call, url, async (_archive, histories) => {
      const range = selectRange(histories, {});
      const { timeline, bases, segments, last } = range;
      if (!hasUsableBase(range)) return rejectionText(bases[0]);
      const ends = [...bases.slice(-1), ...segments.slice(-1)].sort((a, b) => b.index - a.index);
      return {
        url,
        timeline: timeline.id,
        appliedIndex: ends[0].index,
        revision: ends[0].revision,
        timeMs: last.timeMs,
        keyFile: call.flags.text('backup-key-file'),
      };
    });
  } catch (error) {
    if (error instanceof Failure) return error.message.replace(/\s+/g, ' ');
    throw error;
  }
}
