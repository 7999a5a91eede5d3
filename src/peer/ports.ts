// What the server and the way to the other members promise each other.
//
// The server looks down at `PeerTransport` and `AskPeer`; what comes in reaches it through the
// `PeerHost` that it hands over. Two ways exist: the real one of this room (HTTP/1.1 between
// processes, as etcd's rafthttp), and the simulator's, which drops, delays and repeats. Raft lives
// with every loss, so nothing here is ever repeated on behalf of raft.

import type { ClusterId, MemberId } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';

export interface PeerAddress {
  readonly id: MemberId;
  /** Sorted; each may be tried. */
  readonly peerUrls: readonly string[];
}

export interface PeerTransport {
  /** The other members as they are now: who is missing is not talked to any more. */
  setPeers(peers: readonly PeerAddress[]): void;
  /**
   * HOT. In order for each member; any may be lost. Those to nobody known are dropped. Never holds
   * a MsgSnap.
   */
  send(messages: readonly Message[]): void;
  /** A MsgSnap and the database behind it. `done` once, later, if it was not stopped before. */
  sendSnapshot(message: Message, database: SnapshotSource, done: (arrived: boolean) => void): void;
  /** Since when the member answers without a break, on the monotonic clock; undefined: not now. */
  activeSinceUs(id: MemberId): number | undefined;
  /** Whether the member has a stream open that it has dialed. */
  isDialedBy?(id: MemberId): boolean;
  /** When much data last arrived on the member's message stream. Its responses may wait behind that. */
  bulkReceivedUs?(id: MemberId): number | undefined;
  /** How much longer the member's open append stream has been silent than its message stream. */
  appendSilenceUs?(id: MemberId): number;
  /** When data last arrived from the member. Undefined unless its message stream is open. */
  heardUs?(id: MemberId): number | undefined;
  /** Changes with each packet of the member's streams, also within a TLS record. */
  receivedBytes?(id: MemberId): number | undefined;
  /** Undefined without a TCP connection to the member. */
  machineProbe?(id: MemberId): MachineProbe | undefined;
  stop(): void;
}

/** Dials a member's machine, the first time at its peer port. `onResponse` is not called if the machine stays silent. */
export type MachineProbe = (timeoutMs: number, onResponse: (isAccepted: boolean) => void) => void;

/** A whole bbolt file, read bit by bit; whoever gets it releases it. */
export interface SnapshotSource {
  readonly sizeBytes: number;
  /** `bytes` is `target`, cut at the end of the file. One read at a time. */
  read(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void;
  release(): void;
}

/** The peer has accepted or rejected a stream that this member has dialed, or a request has its ID. */
export type GreetingSource = 'stream' | 'rejection' | 'request';

/** What a member does with what the others send. */
export interface PeerHost {
  readonly localId: MemberId;
  readonly clusterId: ClusterId;
  /** A text says why it must not have been sent: the way that it came by is to be closed. */
  receive(message: Message): string | undefined;
  /** A MsgSnap whose database follows; a text refuses it. */
  receiveSnapshot(message: Message): SnapshotTarget | string;
  /** What was sent to it last did not arrive. */
  reportUnreachable(id: MemberId): void;
  /** Its streams in both directions have just closed, and its port refuses new ones. */
  reportExit?(id: MemberId): void;
  /** Was it a member once? Then it may never be one again. */
  isRemoved(id: MemberId): boolean;
  /** Whether a recovery has put this member in the place of that one's cluster. `greeting` is the sender's. */
  succeeds?(id: MemberId, greeting: string | undefined): boolean;
  /** The others say that this member is none of them any more. `successorUrl`: a recovered cluster says so. */
  onRemoved(from?: MemberId, successorUrl?: string): void;
  /** The value of HISTORY_HEADER. */
  greeting?(): string | undefined;
  /** Receives that of a peer, before anything else of its request or stream. False refuses those. */
  onGreeting?(
    id: MemberId,
    greeting: string | undefined,
    source: GreetingSource,
    url?: string,
  ): boolean;
  /** No message may be sent to it. */
  blocks?(id: MemberId): boolean;
}

/** Where the database of a received snapshot goes. */
export interface SnapshotTarget {
  /** One write at a time; the bytes must not change until `done`. */
  write(bytes: Uint8Array, done: (refusal: string | undefined) => void): void;
  /** The file is complete: `done` when it is durable and raft has the message. */
  end(done: (refusal: string | undefined) => void): void;
  /** The sender went away: nothing is left behind. */
  abort(): void;
}

/** A question to another member over plain HTTP, by one of its peer URLs. */
export interface PeerQuestion {
  /** `http://host:port`; the path comes behind it. */
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers?: readonly (readonly [name: string, value: string])[];
  readonly body?: Uint8Array;
  readonly timeoutMs: number;
  /** As in HttpRequest. */
  readonly staleAfterMs?: number;
}

/** The body of the 503 from a member that has no data and waits for the other initial members. */
export const BOOTSTRAPPING = 'the member has no data and waits for the other initial members\n';

export const HISTORY_HEADER = 'X-Etcd-History';

/** The body of the 412 for a peer that `onGreeting` has refused. */
export const OTHER_HISTORY = 'the two members have different histories';

/** The body of the 412 for a process that runs beside the member whose ID it has. */
export const SECOND_PROCESS =
  'another process runs as this member at its peer URL, so this one may run on a copy of its data directory';

export interface PeerAnswer {
  readonly status: number;
  /** By its lower-case name. */
  header(name: string): string | undefined;
  readonly body: Uint8Array;
}

/**
 * `done` once, later; undefined: no answer in time, perhaps with the reason. Redirects are not
 * followed.
 */
export type AskPeer = (
  question: PeerQuestion,
  done: (answer: PeerAnswer | undefined, reason?: string) => void,
) => { cancel(): void };

/** The body of the 410 with which a recovered cluster stops a member of the old one. */
export const RECOVERED = 'the cluster was recovered without this member';
