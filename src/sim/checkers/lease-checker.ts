// The promises about the time of leases, judged from a recorded history. Times are the world's; the
// member under test has its own clocks.
//
//   never early    a lease lives on for its whole time after each grant or renewal that was
//                  answered, counted from the moment in which it was asked for; and after the
//                  start of a life of the member in which it was still there
//   never late     it is gone a second after the last moment from which its time can count, plus
//                  what the rate of revocations takes for those that are due with it
//   gone is gone   no renewal after that is answered with a time
//
// What the wall clock says, and how often the member dies, changes nothing of this.

import { violation } from '../violation.js';

/** A grant, or a renewal. */
export interface LeaseCall {
  readonly askedUs: number;
  /** undefined: no answer came. */
  answeredUs: number | undefined;
  /** The answer was a time to live. */
  isAlive: boolean;
}

/** One lease with one key on it. */
export interface LeaseStory {
  readonly id: bigint;
  readonly ttlUs: number;
  readonly calls: LeaseCall[];
  /** The client was told that the key is there. */
  isAttached: boolean;
  /** When the holder asked for its end; expiry is not judged then. */
  revokeAskedUs: number | undefined;
  /** When the key's deletion became visible first. */
  goneUs: number | undefined;
}

/** From a boot to its end. */
export interface MemberLife {
  readonly startedUs: number;
  /** undefined: it never served. */
  servedUs: number | undefined;
  endedUs: number | undefined;
}

export interface LeaseHistory {
  readonly leases: readonly LeaseStory[];
  readonly lives: readonly MemberLife[];
  /** What is due after this moment is not judged. */
  readonly endUs: number;
  /** What is left of a lease is written down: a new life need not give it the whole time again. */
  readonly hasCheckpoints: boolean;
  /** More than a second where a majority must be found first. */
  readonly lateUsMax?: number;
  /**
   * A leader that was replaced may not know it for so long, and renews leases that its successor
   * has renewed before: its word is short by that much at most, as with etcd.
   */
  readonly staleUsMax?: number;
}

const SECOND_US = 1_000_000;
/** What a new leader adds for the holders to find it: one election timeout. */
const GRACE_US = SECOND_US;
/** Looked for twice a second, committed, and a timer may be late. */
const LATE_US_MAX = SECOND_US;

export function judgeLeases(history: LeaseHistory): void {
  for (const lease of history.leases) {
    judgeSurvivors(lease);
    if (lease.revokeAskedUs !== undefined) continue;
    judgeEarly(lease, history);
    judgeLate(lease, history);
  }
}

function judgeSurvivors({ id, calls, goneUs }: LeaseStory): void {
  for (const { askedUs, isAlive } of calls) {
    if (isAlive && goneUs !== undefined && askedUs > goneUs) {
      violation(`lease ${id} was renewed at ${askedUs}, and gone at ${goneUs}`);
    }
  }
}

function judgeEarly(lease: LeaseStory, history: LeaseHistory): void {
  const { lives, hasCheckpoints, staleUsMax = 0 } = history;
  const { id, calls, ttlUs, goneUs } = lease;
  if (goneUs === undefined) return;
  for (const { askedUs, answeredUs = askedUs, isAlive } of calls) {
    const isStale = lives.some(
      ({ startedUs }) => startedUs < answeredUs && answeredUs < startedUs + staleUsMax,
    );
    if (isAlive && goneUs < askedUs + ttlUs - (isStale ? staleUsMax : 0)) {
      violation(`lease ${id} was told ${ttlUs} us at ${askedUs}, and gone at ${goneUs}: early`);
    }
  }
  if (hasCheckpoints) return;
  for (const { startedUs, servedUs } of lives) {
    const isOlder = (calls[0]?.askedUs ?? startedUs) < startedUs;
    // What goes before a member serves was in its log: the life before has decided it.
    const isDecidedHere = servedUs !== undefined && servedUs < goneUs;
    if (isOlder && isDecidedHere && goneUs < startedUs + ttlUs) {
      violation(`lease ${id} was gone at ${goneUs}, in a life that began at ${startedUs}: early`);
    }
  }
}

/** The last moment from which a time to live may count: a call that may have worked, or a life. */
function latestStartUs({ calls }: LeaseStory, { lives }: LeaseHistory): number {
  let latestUs = 0;
  for (const { askedUs, answeredUs, isAlive } of calls) {
    if (isAlive || answeredUs === undefined) latestUs = Math.max(latestUs, answeredUs ?? askedUs);
  }
  for (const { servedUs } of lives) {
    if (servedUs !== undefined) latestUs = Math.max(latestUs, servedUs + GRACE_US);
  }
  return latestUs;
}

function judgeLate(lease: LeaseStory, history: LeaseHistory): void {
  const { id, ttlUs, goneUs, isAttached } = lease;
  // A life that began after its end says nothing about it.
  const lives = history.lives.filter((life) => goneUs === undefined || life.startedUs < goneUs);
  const dueUs = latestStartUs(lease, { ...history, lives }) + ttlUs;
  const latestUs = dueUs + (history.lateUsMax ?? LATE_US_MAX);
  const isDown = lives.at(-1)?.endedUs !== undefined && goneUs === undefined;
  if (!isAttached || latestUs > history.endUs || isDown) return;
  if (goneUs === undefined) violation(`lease ${id} was due at ${dueUs}, and is still there`);
  if (goneUs > latestUs) violation(`lease ${id} was due at ${dueUs}, and gone at ${goneUs}: late`);
}
