// A question that only the leader can answer (about a lease, or whether a learner is ready), asked
// over HTTP at each of its peer URLs in turn, with a pause between two attempts, until somebody has
// an answer that ends it.
//
// Whoever leads is looked up before each attempt: a question outlives an election. All questions
// start at the URL that last worked.
// Source: etcd server/etcdserver/v3_server.go (LeaseRenew), cluster_util.go (promoteMemberHTTP).

import { PEER_QUESTION_PAUSE_MS } from '../../base/limits.js';
import type { Clock, Timers } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { UrlPicker } from '../../peer/peer-url.js';
import type { AskPeer, PeerAnswer, PeerQuestion } from '../../peer/ports.js';

export interface AskLeaderPorts {
  readonly clock: Pick<Clock, 'monotonicUs'>;
  readonly timers: Timers;
  readonly askPeer: AskPeer;
  /** None while nobody is known to lead. */
  readonly leaderUrls: () => readonly string[];
}

export interface LeaderQuestion extends Omit<PeerQuestion, 'url' | 'timeoutMs'> {
  /** On the running clock. */
  readonly latestUs: number;
  /** Once it returns true, the question ends instead of being repeated. */
  readonly isAbandoned?: () => boolean;
}

/** `take` gets each answer, and undefined when the time is over; true: that was it. */
export type AskLeader = (
  question: LeaderQuestion,
  take: (answer: PeerAnswer | undefined) => boolean,
) => { cancel(): void };

export function askLeaderWith(ports: AskLeaderPorts): AskLeader {
  const picker = new UrlPicker([]);
  return (question, take) => askLeader(ports, picker, question, take);
}

function askLeader(
  ports: AskLeaderPorts,
  picker: UrlPicker,
  question: LeaderQuestion,
  take: (answer: PeerAnswer | undefined) => boolean,
): { cancel(): void } {
  const { timers, askPeer, leaderUrls } = ports;
  const { latestUs, isAbandoned } = question;
  let step: { cancel(): void };
  let isOver = false;
  const attempt = (): void => {
    if (isOver) return;
    picker.update(leaderUrls());
    const url = picker.current();
    const leftUs = latestUs - runningClock(ports).monotonicUs();
    if (leftUs <= 0 || isAbandoned?.()) take(undefined);
    else if (url === '') later();
    else {
      step = askPeer({ ...question, url, timeoutMs: leftUs / 1000 }, (answer) => {
        if (isOver || (answer !== undefined && take(answer))) return;
        picker.failed(url);
        later();
      });
    }
  };
  const later = (): void => {
    step = timers.after(PEER_QUESTION_PAUSE_MS, attempt);
  };
  attempt();
  return {
    cancel: () => {
      isOver = true;
      step?.cancel();
    },
  };
}
