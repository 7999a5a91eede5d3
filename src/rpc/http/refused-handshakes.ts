// Places where TLS came to nothing a moment ago. A handshake costs both sides milliseconds of work,
// and members call each other ten times a second, for ever: so what the last attempt came to counts
// for a second. Then a file may have been replaced, on either side.
//
// With TLS 1.3 a client has done its part before the server judges its certificate: it hears of a
// refusal by an alert, or by a connection that is cut as soon as it is there. Only the server knows
// why, so the error says where to look. Whoever has let us in before may just have been stopped: of
// him only the second cut in a row says something.

import { HANDSHAKE_PAUSE_MS, HANDSHAKE_VERDICT_MS } from '../../base/limits.js';
import { NetworkError, type TimerHandle, type Timers } from '../../host/host.js';

/** How a connection ends when one side does not like the other's certificate. */
const REFUSED = ['EPROTO', 'ECONNRESET', 'EPIPE'];
const WHERE_TO_LOOK = 'the remote side probably rejected the local certificate; check its log';

/**
 * What to say of a side that has left without an alert, as ours does: Node cannot send any. These
 * are the words of the alert that Go sends, which people and scripts look for.
 */
export function refusedByOther(how: string): string {
  return `remote error: tls: bad certificate (${how}); ${WHERE_TO_LOOK}`;
}

/** What ended before anything was heard. */
export interface Unheard {
  readonly error: NetworkError;
  /** Since our part of the handshake was done; undefined: it never was. */
  readonly securedForMs: number | undefined;
  /** The reason from the server's rejection notice. */
  readonly rejection?: string | undefined;
}

export class RefusedHandshakes {
  private readonly timers: Timers;
  private readonly errors = new Map<string, NetworkError>();
  private readonly ends = new Map<string, TimerHandle>();
  /** Places that have let us in, and not cut us off since; as many as there are members. */
  private readonly letIn = new Set<string>();

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** Why nobody is called there now. */
  errorOf(place: string): NetworkError | undefined {
    return this.errors.get(place);
  }

  /** Somebody there has answered on a new connection. */
  noteAnswer(place: string): void {
    this.letIn.add(place);
  }

  /** The answer is the error as the caller should hear it; of several at once, the first. */
  note(place: string, unheard: Unheard): NetworkError {
    if (!REFUSED.includes(unheard.error.code)) return unheard.error;
    const former = this.errors.get(place);
    if (former !== undefined && unheard.rejection === undefined) return former;
    this.ends.get(place)?.cancel();
    const hasLetUsIn = this.letIn.delete(place);
    const words = refusalIn(unheard, hasLetUsIn);
    const error = words ? new NetworkError(unheard.error.code, words) : unheard.error;
    this.errors.set(place, error);
    this.ends.set(
      place,
      this.timers.after(HANDSHAKE_PAUSE_MS, () => this.forget(place)),
    );
    return error;
  }

  close(): void {
    for (const end of this.ends.values()) end.cancel();
  }

  private forget(place: string): void {
    this.errors.delete(place);
    this.ends.delete(place);
  }
}

/** What the other side says of our certificate, or would say; undefined: it is not about that. */
function refusalIn(unheard: Unheard, hasLetUsIn: boolean): string | undefined {
  const { message } = unheard.error;
  if (unheard.rejection !== undefined)
    return `remote error: tls: bad certificate; the remote member reports: ${unheard.rejection}`;
  if (isAlert(unheard)) return `${message}; ${WHERE_TO_LOOK}`;
  return !hasLetUsIn && isCut(unheard) ? refusedByOther(message) : undefined;
}

/** With TLS 1.2 it comes within the handshake, where other alerts have other reasons. */
function isAlert({ error, securedForMs }: Unheard): boolean {
  const about =
    securedForMs === undefined ? /^remote error: tls: .*certificate/ : /^remote error: /;
  return about.test(error.message);
}

function isCut({ securedForMs = Number.POSITIVE_INFINITY }: Unheard): boolean {
  return securedForMs <= HANDSHAKE_VERDICT_MS;
}
