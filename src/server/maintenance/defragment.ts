// Defragmentation as operators ask for it: at any time, by as many as like, or at the start if it
// is worth it (`--bootstrap-defrag-threshold-megabytes`).
//
// One runs at a time. Who asks meanwhile gets the next one, together with all others that have
// asked by then: pages that were freed before a request are given back by its answer. Source: etcd
// server/storage/backend (defrag), server/storage/storage.go (maybeDefragBackend).

import type { Logger } from '../../base/log.js';
import { databaseSizes, durationText, sizeText } from '../../base/quantities.js';
import type { Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { StorageMetrics } from '../../storage/metrics.js';

/** undefined: the free pages are gone. */
type Done = (complaint: string | undefined) => void;

const MEBIBYTE = 1_048_576;

export interface DefragmentPorts {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly log: Logger;
  /** Of a member; a program that does nothing else has none. */
  readonly metrics?: StorageMetrics;
  /** Where the database lies, whatever name it came by. */
  readonly dbPath: string;
}

export function defragment(ports: DefragmentPorts, backend: Backend, done: Done): void {
  const { host, log, metrics, dbPath } = ports;
  const startUs = host.clock.monotonicUs();
  const [sizeBytes, inUseBytes] = [backend.sizeBytes(), backend.sizeInUseBytes()];
  log.info('defragmenting', { path: dbPath, ...databaseSizes(sizeBytes, inUseBytes) });
  const place = { path: dbPath, temporaryPath: `${dbPath}.tmp.${host.random.u32()}` };
  if (metrics !== undefined) metrics.defragmentsNow.value = 1;
  backend.defragment(place, (complaint) => {
    const tookUs = host.clock.monotonicUs() - startUs;
    if (metrics !== undefined) metrics.defragmentsNow.value = 0;
    if (complaint === undefined) {
      metrics?.defragment.observeUs(tookUs);
      const [newSizeBytes, newInUseBytes] = [backend.sizeBytes(), backend.sizeInUseBytes()];
      log.info('finished defragmenting directory', {
        path: dbPath,
        'current-db-size-bytes-diff': newSizeBytes - sizeBytes,
        'current-db-size-in-use-bytes-diff': newInUseBytes - inUseBytes,
        ...databaseSizes(newSizeBytes, newInUseBytes),
        took: durationText(tookUs),
      });
    }
    done(complaint);
  });
}

/** At the start, if that frees so much; a failure keeps nobody from starting. */
export function defragmentIfWorth(
  ports: DefragmentPorts,
  backend: Backend,
  { thresholdMebibytes, done }: { readonly thresholdMebibytes: number; readonly done: () => void },
): void {
  const { log } = ports;
  if (thresholdMebibytes === 0) {
    done();
    return;
  }
  const freeBytes = backend.sizeBytes() - backend.sizeInUseBytes();
  if (freeBytes < thresholdMebibytes * MEBIBYTE) {
    log.info('Skipping defragmentation', {
      ...databaseSizes(backend.sizeBytes(), backend.sizeInUseBytes()),
      'bootstrap-defrag-threshold-bytes': thresholdMebibytes * MEBIBYTE,
      'bootstrap-defrag-threshold': sizeText(thresholdMebibytes * MEBIBYTE),
    });
    done();
    return;
  }
  defragment(ports, backend, (complaint) => {
    if (complaint !== undefined) log.warn('failed to defragment', { error: complaint });
    done();
  });
}

export class Defragmentations {
  private readonly ports: DefragmentPorts & { readonly backend: () => Backend };
  isRunning = false;
  private waiting: Done[] = [];

  constructor(ports: DefragmentPorts & { readonly backend: () => Backend }) {
    this.ports = ports;
  }

  run(done: Done): void {
    this.waiting.push(done);
    if (!this.isRunning) this.next();
  }

  private next(): void {
    const { ports, waiting } = this;
    if (waiting.length === 0) return;
    this.waiting = [];
    this.isRunning = true;
    defragment(ports, ports.backend(), (complaint) => {
      this.isRunning = false;
      for (const done of waiting) done(complaint);
      this.next();
    });
  }
}
