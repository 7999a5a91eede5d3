// Decides whether a client keeps its process alive. After `unref()`, only its calls and streams do, and
// the timers of the code above the transport, which run between the attempts of an operation.

import type { TimerHandle, Timers } from '../../host/host.js';
import type { ClientPort } from '../calls/call-port.js';

export class ProcessHold {
  private readonly keepAlive: (isOn: boolean) => void;
  private isReferenced = true;
  private pending = 0;

  constructor(keepAlive: (isOn: boolean) => void) {
    this.keepAlive = keepAlive;
  }

  setReferenced(isReferenced: boolean): void {
    this.isReferenced = isReferenced;
    this.keepAlive(isReferenced || this.pending > 0);
  }

  /** The same port, with its calls, streams and timers counted. */
  track(port: ClientPort): ClientPort {
    const { host } = port;
    const timers: Timers = {
      after: (delayMs, run) => this.after(host.timers, delayMs, run),
      endOfTurn: (run) => host.timers.endOfTurn(run),
    };
    return {
      host: {
        clock: host.clock,
        timers,
        get random() {
          return host.random;
        },
      },
      get endpointCount() {
        return port.endpointCount;
      },
      unary: (target, request, options, done) => {
        this.acquire();
        return port.unary(target, request, options, (status, message) => {
          this.release();
          done(status, message);
        });
      },
      stream: (path, options, events) => {
        this.acquire();
        return port.stream(path, options, {
          ...events,
          onStatus: (status) => {
            this.release();
            events.onStatus(status);
          },
        });
      },
      renewsToken: (status, isRepeated) => port.renewsToken(status, isRepeated),
      errorOf: (status) => port.errorOf(status),
      setEndpoints: (endpoints) => port.setEndpoints(endpoints),
      close: () => port.close(),
    };
  }

  /** Counts as pending work until the result is called. */
  hold(): () => void {
    let isPending = true;
    this.acquire();
    return () => {
      if (isPending) this.release();
      isPending = false;
    };
  }

  private after(timers: Timers, delayMs: number, run: () => void): TimerHandle {
    const end = this.hold();
    const timer = timers.after(delayMs, () => {
      end();
      run();
    });
    return {
      cancel: () => {
        timer.cancel();
        end();
      },
    };
  }

  private acquire(): void {
    if (++this.pending === 1 && !this.isReferenced) this.keepAlive(true);
  }

  private release(): void {
    if (--this.pending === 0 && !this.isReferenced) this.keepAlive(false);
  }
}
