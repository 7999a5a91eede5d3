// A file whose changes are complete when the call returns. An abandoned database would otherwise leave
// writes in flight, which damage whatever uses the file next.

import { type DiskDone, DiskError, type DiskFile, type Timers } from '../../host/host.js';
import { guardedFile } from '../../backup/guarded-host.js';

export function blockingFile(file: DiskFile, timers: Timers): DiskFile {
  const run = (change: () => void, done: DiskDone): void => {
    let failure: DiskError | undefined;
    try {
      change();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      failure = error;
    }
    timers.endOfTurn(() => done(failure));
  };
  return {
    ...guardedFile(file, (step) => step()),
    writeAt: (bytes, position, done) => run(() => file.writeNow(bytes, position), done),
    truncate: (sizeBytes, done) => run(() => file.truncateNow(sizeBytes), done),
  };
}
