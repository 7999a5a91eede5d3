// Downloads a donor's database into a temporary file, reads it back, and stamps it with its checksums.

import { PEER_SNAPSHOT_SYNC_BYTES } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { DiskError, DiskFile, Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { openBackend } from '../../storage/backend/backend-open.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { StreamChecksums } from '../../storage/bolt/stream-checksums.js';
import type { DonorClient, Failed } from './donor-client.js';
import { SIZE_HEADER } from './protocol.js';

const CACHE_BYTES = 262_144;

export interface FetchPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly donor: DonorClient;
  readonly path: string;
  /** The file is durable and closed. */
  readonly succeeded: () => void;
  readonly failed: Failed;
  /** Replaces `failed` if the file was written, but reads back damaged. */
  readonly damaged: (reason: string) => void;
}

export class DatabaseFetch {
  private readonly ports: FetchPorts;
  private readonly checksums = new StreamChecksums();
  private readonly file: DiskFile;
  /** Closes the file, whoever has it by now. Undefined at the end. */
  private close: (() => void) | undefined;
  private sizeBytes = 0;

  /** Throws DiskError. */
  constructor(ports: FetchPorts) {
    this.ports = ports;
    this.file = ports.host.disk.open(ports.path, { mode: 'create-new' });
    this.close = () => this.file.close();
    ports.donor.ask(
      'open',
      {},
      (response) => {
        this.sizeBytes = Number(response.header(SIZE_HEADER));
        ports.log.info('fetching the database', { bytes: this.sizeBytes });
        this.fetch(0);
      },
      this.fail,
    );
  }

  cancel(): void {
    const { close } = this;
    this.close = undefined;
    close?.();
  }

  private readonly fail: Failed = (reason, isFinal) =>
    this.discard(() => this.ports.failed(reason, isFinal));

  private discard(done: () => void): void {
    if (this.close === undefined) return;
    this.cancel();
    this.ports.host.disk.remove(this.ports.path, done);
  }

  private fetch(position: number): void {
    if (position >= this.sizeBytes) this.verify();
    else
      this.ports.donor.ask(
        'read',
        { position },
        ({ body }) => this.store(body, position),
        this.fail,
      );
  }

  private store(piece: Uint8Array, position: number): void {
    const end = position + piece.length;
    const next = this.after(() =>
      end > position ? this.fetch(end) : this.fail('the database ended early'),
    );
    const isSyncDue = end % PEER_SNAPSHOT_SYNC_BYTES === 0;
    this.file.writeAt(piece, position, isSyncDue ? this.after(() => this.file.sync(next)) : next);
    this.checksums.add(piece);
  }

  private verify(): void {
    const { file, checksums } = this;
    const { host, log: logger, path } = this.ports;
    const reject = (message: string, isDamage: boolean): void =>
      isDamage ? this.discard(() => this.ports.damaged(message)) : this.fail(message, true);
    const onFatal = (error: Error): void => reject(error.message, error instanceof DamagedFile);
    const options = {
      ...{ path, file, logger, onFatal, cacheBytes: CACHE_BYTES },
      source: checksums.verifying(file),
      writtenChecksums: checksums.sums,
    };
    const opening = openBackend(host, options, {}, (refusal, backend) => {
      if (backend !== undefined) this.stamp(backend);
      else if (refusal !== undefined) reject(refusal.message, refusal.kind === 'damaged');
    });
    this.close = () => opening.cancel();
  }

  private stamp(backend: Backend): void {
    this.close = () => backend.abandon();
    backend.commitStamp(() => {
      this.cancel();
      this.ports.succeeded();
    });
  }

  private after(step: () => void): (error: DiskError | undefined) => void {
    return (error) => {
      if (error !== undefined) this.fail(error.message, true);
      else if (this.close !== undefined) step();
    };
  }
}
