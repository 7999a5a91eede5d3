// A question to one member over plain HTTP, at each of its peer URLs until one has an answer.

import type { Logger } from '../../base/log.js';
import type { AskPeer, PeerAnswer, PeerQuestion } from '../../peer/ports.js';

export interface Asking {
  readonly askPeer: AskPeer;
  readonly log: Logger;
  /** For each URL. */
  readonly timeoutMs: number;
}

export interface Question {
  cancel(): void;
}

/** What is asked of each URL. */
interface MemberQuestion {
  readonly urls: readonly string[];
  readonly path: string;
  readonly headers?: PeerQuestion['headers'];
  readonly body?: Uint8Array;
}

/** The first answer that `parse` takes; undefined: there was none, and why not at the last URL. */
export function askMember<Answer>(
  asking: Asking,
  { urls, path, ...more }: MemberQuestion,
  parse: (answer: PeerAnswer) => Answer | undefined,
  done: (answer: Answer | undefined, reason: string) => void,
): Question {
  let pending: Question = { cancel: () => undefined };
  const askNext = (position: number, lastReason: string): void => {
    const url = urls[position];
    if (url === undefined) {
      done(undefined, lastReason);
      return;
    }
    const { timeoutMs } = asking;
    pending = asking.askPeer({ url, method: 'GET', path, timeoutMs, ...more }, (answer, reason) => {
      const parsed = answer === undefined ? undefined : parse(answer);
      if (parsed !== undefined) {
        done(parsed, '');
        return;
      }
      const error = answer ? `status ${answer.status}` : (reason ?? 'no response');
      asking.log.debug('failed to get a response from a peer', { address: url + path, error });
      askNext(position + 1, error);
    });
  };
  askNext(0, 'the member has no peer URL');
  return { cancel: () => pending.cancel() };
}
