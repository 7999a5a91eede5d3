// The order in which waiting passwords are checked.
//
// A source is one user name from one host, and its requests are checked in order. Hosts are served
// round-robin, and so are the sources of a host. A flood therefore delays others by one password.
//
// After a few wrong guesses a source pauses, longer each time, whether its user exists or not.
// Each pause is followed by a round. It covers the requests that have arrived by then, and ends
// early after `GUESSES_PER_ROUND` wrong guesses. A right password from the same host waits behind
// the guesses. Other hosts are not affected.

import { FairQueue, type Place } from '../base/queues/fair-queue.js';
import { type Link, LinkedQueue } from '../base/queues/linked-queue.js';
import { RecentMap } from '../base/recent-map.js';
import type { Host, TimerHandle } from '../host/host.js';

const GUESSES_WITHOUT_PAUSE = 3;
const GUESSES_PER_ROUND = 10;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 3200;
const GUESSERS_KEPT = 10_000;

export interface Waiting<Work> {
  readonly work: Work;
  readonly source: Source<Work>;
  readonly ordinal: number;
  readonly onRemoved: (() => void) | undefined;
  link: Link<Waiting<Work>> | undefined;
}

export interface Source<Work> {
  readonly key: string;
  readonly from: string;
  readonly requests: LinkedQueue<Waiting<Work>>;
  /** The ordinal of the last request of the round. */
  roundEnd: number;
  guessesLeft: number;
  isInFlight: boolean;
  pause: TimerHandle | undefined;
  /** Its places among the ready sources of its host, and among the candidates. */
  readyPlace: Place | undefined;
  candidateLink: Link<Source<Work>> | undefined;
}

interface Guesses {
  readonly count: number;
  readonly pauseEndUs: number;
}

export class PasswordOrder<Work> {
  private readonly host: Pick<Host, 'clock' | 'timers'>;
  private readonly onReady: () => void;
  private readonly sources = new Map<string, Source<Work>>();
  /** By host. */
  private readonly ready = new FairQueue<Source<Work>>();
  /** The ready sources whose first request `takeCandidate` has not returned yet. */
  private readonly candidates = new LinkedQueue<Source<Work>>();
  private readonly guesses = new RecentMap<Guesses>(GUESSERS_KEPT);
  private lastOrdinal = 0;

  constructor(host: Pick<Host, 'clock' | 'timers'>, onReady: () => void) {
    this.host = host;
    this.onReady = onReady;
  }

  /** The request whose turn it is. The turn lasts until `rotate`. */
  get next(): Waiting<Work> | undefined {
    return this.ready.first?.requests.first;
  }

  add(
    work: Work,
    { from, key }: Record<'from' | 'key', string>,
    onRemoved?: () => void,
  ): Waiting<Work> {
    const source = this.sources.get(key) ?? newSource<Work>(key, from);
    this.sources.set(key, source);
    const ordinal = ++this.lastOrdinal;
    const request: Waiting<Work> = { work, source, ordinal, onRemoved, link: undefined };
    request.link = source.requests.push(request);
    if (source.requests.first === request) this.update(source);
    return request;
  }

  /** Does nothing if the request no longer waits. */
  remove(request: Waiting<Work>): void {
    const { source } = request;
    if (!source.requests.has(request.link)) return;
    const wasFirst = source.requests.first === request;
    source.requests.remove(request.link);
    request.onRemoved?.();
    if (wasFirst) this.update(source);
  }

  /** Returns each request once that is first in a ready source, without removing it. */
  takeCandidate(): Waiting<Work> | undefined {
    return this.candidates.shift()?.requests.first;
  }

  rotate(): void {
    this.ready.rotate();
  }

  /** Ends the turn of `next`. Its source waits until `finish`. */
  start(request: Waiting<Work>): void {
    this.rotate();
    request.source.isInFlight = true;
    this.remove(request);
  }

  finish({ source }: Waiting<Work>): void {
    source.isInFlight = false;
    this.update(source);
  }

  countGuess({ source }: Waiting<Work>): void {
    const count = (this.guesses.get(source.key)?.count ?? 0) + 1;
    const doublings = count - GUESSES_WITHOUT_PAUSE;
    const pauseMs = doublings < 0 ? 0 : Math.min(PAUSE_MS_MIN * 2 ** doublings, PAUSE_MS_MAX);
    const pauseEndUs = this.host.clock.monotonicUs() + pauseMs * 1000;
    this.guesses.set(source.key, { count, pauseEndUs });
    source.guessesLeft--;
  }

  forgetGuesses({ source }: Waiting<Work>): void {
    this.guesses.delete(source.key);
  }

  /** Runs when the first request of a source changes, or may have become ready. */
  private update(source: Source<Work>): void {
    source.pause?.cancel();
    source.pause = undefined;
    const { first } = source.requests;
    const isReady = first !== undefined && !source.isInFlight && this.enterRound(first);
    if (isReady) this.list(source);
    else this.unlist(source);
    if (first === undefined && !source.isInFlight) this.sources.delete(source.key);
  }

  /** Returns false if the request has to wait for a pause. */
  private enterRound({ source, ordinal }: Waiting<Work>): boolean {
    if (ordinal <= source.roundEnd && source.guessesLeft > 0) return true;
    const { clock, timers } = this.host;
    const pauseUs = (this.guesses.get(source.key)?.pauseEndUs ?? 0) - clock.monotonicUs();
    if (pauseUs > 0) {
      source.pause = timers.after(pauseUs / 1000, () => this.update(source));
      return false;
    }
    source.roundEnd = this.lastOrdinal;
    source.guessesLeft = GUESSES_PER_ROUND;
    return true;
  }

  private list(source: Source<Work>): void {
    source.readyPlace ??= this.ready.group(source.from).enter(source);
    this.candidates.remove(source.candidateLink);
    source.candidateLink = this.candidates.push(source);
    this.onReady();
  }

  private unlist(source: Source<Work>): void {
    this.candidates.remove(source.candidateLink);
    source.readyPlace?.cancel();
    source.readyPlace = undefined;
  }
}

function newSource<Work>(key: string, from: string): Source<Work> {
  return {
    key,
    from,
    requests: new LinkedQueue(),
    roundEnd: 0,
    guessesLeft: 0,
    isInFlight: false,
    pause: undefined,
    readyPlace: undefined,
    candidateLink: undefined,
  };
}
