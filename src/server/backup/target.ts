// What the parts of continuous backup share: the opened target, and their view of the member.

import type { Logger } from '../../base/log.js';
import type { MemberId } from '../../base/units.js';
import type { BackupOptions, MemberOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import { BackupError, type ObjectStore, type StoreDone } from '../../host/object-store.js';
import { Envelope, hexOf, type Sealing } from '../../storage/archive/envelope.js';
import type { Proposal } from '../requests/propose.js';
import type { ReadAnswer } from '../requests/read.js';
import type { Answer } from '../state/applied.js';
import type { State } from '../state/state.js';
import { ChangeBuffer } from './change-buffer.js';

export interface BackedUpMember {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: State;
  readonly clusterId: bigint;
  readonly localId: MemberId;
  readonly lead: MemberId;
  readonly appliedIndex: number;
  isLeader(): boolean;
  read(answer: ReadAnswer): void;
  write(request: Proposal, answer: Answer): void;
}

export class BackupTarget {
  readonly options: BackupOptions;
  readonly store: ObjectStore;
  readonly sealing: Sealing;
  readonly buffer: ChangeBuffer;

  /** Throws BackupError for an invalid URL or key file. */
  constructor({ backups, crypto }: Host, options: BackupOptions) {
    if (backups === undefined) throw new BackupError('this host does not support --backup-url');
    const key = options.keyFile === '' ? undefined : backups.readKeys(options.keyFile)[0];
    this.options = options;
    this.store = backups.openStore(options.url);
    this.sealing = { crypto, cipher: backups.cipher, key };
    this.buffer = new ChangeBuffer(this.sealing, options.bufferBytes);
  }

  /** Part of every name, so that no upload replaces an object. */
  nonce(): string {
    const bytes = new Uint8Array(4);
    this.sealing.crypto.secureRandom(bytes);
    return hexOf(bytes);
  }

  put(name: string, payload: Uint8Array, done: StoreDone): void {
    const chunks = new Envelope(this.sealing, name).seal(payload, true);
    this.store.create(name, payload.length).write(chunks, true, done);
  }
}

/** Succeeds once the member has applied everything that was committed before the call. */
export function catchUp(member: BackedUpMember, done: StoreDone): void {
  member.read((error) =>
    done(
      error && new BackupError(`cannot confirm that this member is up to date: ${error.message}`),
    ),
  );
}

export function wallMs({ host }: BackedUpMember): number {
  return Math.floor(host.clock.wallUs() / 1000);
}
