// What the parts of continuous backup share: the opened target, and their view of the member.

import { utf8 } from '../base/bytes.js';
import type { Logger } from '../base/log.js';
import type { MemberId } from '../base/units.js';
import type { BackupOptions, MemberOptions } from '../config/member-options.js';
import type { Host } from '../host/host.js';
import { BackupError, type ObjectStore, type StoreDone } from '../host/object-store.js';
import { newNonce, putObject, type Sealing } from '../storage/archive/envelope.js';
import { markerName, type Point, type Statement } from '../storage/archive/names.js';
import type { Keyring } from '../storage/archive/object-decoder.js';
import type { Proposal } from '../server/requests/propose.js';
import type { ReadAnswer } from '../server/requests/read.js';
import type { Answer } from '../server/state/applied.js';
import type { State } from '../server/state/state.js';
import { ChangeBuffer } from './change-buffer.js';
import { SteadyClock } from './steady-clock.js';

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
  fileBytesMax(): number | undefined;
  whenLogged(run: () => void): void;
  read(answer: ReadAnswer): void;
  write(request: Proposal, answer: Answer): void;
}

export class BackupTarget {
  readonly options: BackupOptions;
  readonly store: ObjectStore;
  readonly sealing: Sealing;
  readonly keyring: Keyring;
  readonly buffer: ChangeBuffer;
  readonly clock: SteadyClock;

  /** Throws BackupError for an invalid URL or key file. */
  constructor({ backups, crypto, clock }: Host, options: BackupOptions) {
    if (backups === undefined) throw new BackupError('this host does not support --backup-url');
    const keys = options.keyFile === '' ? [] : backups.readKeys(options.keyFile);
    this.options = options;
    this.store = backups.openStore(options.url);
    this.sealing = { crypto, cipher: backups.cipher, key: keys.at(0) };
    this.keyring = { crypto, cipher: backups.cipher, compressor: backups.compressor, keys };
    this.clock = new SteadyClock(clock);
    this.buffer = new ChangeBuffer(this.sealing, options.bufferBytes);
  }

  nonce(): string {
    return newNonce(this.sealing.crypto);
  }

  put(name: string, payload: Uint8Array, done: StoreDone): void {
    putObject(this, name, payload, done);
  }

  mark(timelineId: string, point: Point, statement: Statement, done: StoreDone): void {
    this.put(markerName(timelineId, point, this.nonce(), statement), utf8(statement.kind), done);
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
