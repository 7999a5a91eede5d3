// Replaces connections that died unnoticed while their servers are fine, as when a serverless function
// thaws or a NAT has dropped its entries. endpoint-silence.ts needs another endpoint that responds; this
// covers the case that none does.
//
// The evidence is that a server greets a new connection, but leaves an earlier probe on the old one
// unanswered. The old connection is then only drained, so a write on it can still succeed.

import type { TimerHandle, Timers } from '../../host/host.js';
import type { GrpcChannel } from '../../rpc/grpc/grpc-channel.js';

/** From a call to the probe, from the probe to the new connection, and from its greeting to the verdict. */
const STEP_MS = 400;

type Checked = Pick<GrpcChannel, 'readCount' | 'hasCalls' | 'probe'>;

export interface DeadConnectionPorts<Channel> {
  readonly timers: Timers;
  /** Those that are ready. */
  channels(): readonly Channel[];
  /** Connects to the channel's endpoint once more, and reports whether the server has greeted. */
  dial(channel: Channel, done: (isGreeted: boolean) => void): TimerHandle;
  replace(channel: Channel): void;
}

export class DeadConnections<Channel extends Checked> {
  private readonly ports: DeadConnectionPorts<Channel>;
  /** The channel of the latest call, and what it had received by then. */
  private used: Channel | undefined;
  private usedReadCount = 0;
  /** The timers and dials of the check in progress. */
  private readonly steps = new Set<TimerHandle>();

  constructor(ports: DeadConnectionPorts<Channel>) {
    this.ports = ports;
  }

  // HOT: bench -- client.
  onCall(channel: Channel): void {
    this.used = channel;
    this.usedReadCount = channel.readCount;
    if (this.steps.size === 0) this.schedule();
  }

  close(): void {
    for (const step of this.steps) step.cancel();
  }

  private get isAnswered(): boolean {
    return !this.ports
      .channels()
      .some((channel) => channel === this.used && channel.readCount === this.usedReadCount);
  }

  private schedule(): void {
    this.later(() => {
      if (!this.isAnswered) this.probe();
    });
  }

  private probe(): void {
    const probes = this.ports.channels().map((channel) => {
      const { readCount } = channel;
      channel.probe();
      return { channel, isSilent: () => channel.readCount === readCount };
    });
    this.later(() => {
      if (!probes.every(({ isSilent }) => isSilent())) return;
      for (const { channel, isSilent } of probes) this.dial(channel, isSilent);
    });
  }

  private dial(channel: Channel, isSilent: () => boolean): void {
    const step = this.ports.dial(channel, (isGreeted) => {
      // A server that resumes from a pause may serve the new connection first.
      this.later(() => {
        if (isGreeted && isSilent()) this.ports.replace(channel);
      });
      this.steps.delete(step);
    });
    this.steps.add(step);
  }

  /** After the last step, the check restarts if a call still has no response. */
  private later(run: () => void): void {
    const step = this.ports.timers.after(STEP_MS, () => {
      run();
      this.steps.delete(step);
      if (this.steps.size === 0 && this.used?.hasCalls && !this.isAnswered) this.schedule();
    });
    this.steps.add(step);
  }
}
