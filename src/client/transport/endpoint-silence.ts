// Finds endpoints that fall silent without closing their connection, as after a power loss.
//
// A quiet connection gets a probe that the server's HTTP/2 layer acknowledges, and any received
// byte ends the silence. While the probe is overdue, new calls avoid the endpoint, and then
// repeatable calls leave it. Closing the connection fails its writes, so that needs more evidence:
// the kernel of a paused process accepts a new TCP connection, and a dead machine does not.
//
// Time counts in ticks, and only while another endpoint responds. A blocked event loop or an outage
// of the client's own network is therefore not held against any endpoint.
//
// If none responds, the connections may be dead while the servers are fine, as after a NAT timeout.
// A connection is then drained if it stays silent although its server greets a new one.

import { type Address, type Host, NetworkError, type TimerHandle } from '../../host/host.js';
import type { GrpcChannel } from '../../rpc/grpc/grpc-channel.js';

const TICK_MS = 250;
/** Counted from the probe, which follows the last received byte by up to two ticks. */
const DIAL_TICKS = 2;
const LEAVE_TICKS = 4;
/** While all endpoints are silent. A server that pauses for less gets no new connections. */
const GREET_TICKS = 5;
/** A server that resumes from a pause may serve the new connection first. */
const GREETED_WAIT_MS = 100;
/** Probes and dials may queue behind an upload. It is assumed to leave at 1 Mbit/s or more. */
const UPLOAD_BYTES_PER_TICK = 32_768;
const UPLOAD_TICKS_MAX = 40;
/** For so long after the start of a call, connections without calls are probed too. */
const IN_USE_TICKS = 120;
/** Any other error of a dial, such as EMFILE, says nothing about the endpoint. */
const UNREACHABLE = ['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ECONNREFUSED'];

export type ProbedChannel = Pick<
  GrpcChannel,
  | 'address'
  | 'remote'
  | 'readCount'
  | 'sentBytes'
  | 'roundTripMs'
  | 'hasCalls'
  | 'probe'
  | 'abort'
  | 'drain'
>;

export interface SilencePorts {
  readonly host: Pick<Host, 'timers' | 'network'>;
  /** Those that are ready. */
  readonly channels: () => readonly ProbedChannel[];
  readonly moveCalls: (address: Address) => void;
  /** Connects to the channel's endpoint once more, and reports whether the server has greeted. */
  readonly greet: (channel: ProbedChannel, done: (isGreeted: boolean) => void) => TimerHandle;
}

/** The time since a channel last received something. */
interface Silence {
  readonly channel: ProbedChannel;
  readonly readCount: number;
  /** Since the probe; undefined before it. */
  probedTicks: number | undefined;
  /** Consecutive ticks at which the probe was overdue and another endpoint's was not. */
  overdueTicks: number;
  mayBeReachable: boolean;
}

export class EndpointSilence {
  private readonly ports: SilencePorts;
  private silences: Silence[] = [];
  private timer: TimerHandle | undefined = undefined;
  private readonly uploads = new WeakMap<ProbedChannel, { sentBytes: number; ticks: number }>();
  /** A channel's counters at the first call after its last received byte. */
  private readonly calls = new WeakMap<ProbedChannel, { readCount: number; sentBytes: number }>();
  private readonly greetings = new Map<ProbedChannel, TimerHandle>();
  private hasSeveralEndpoints = false;
  private unusedTicks = 0;
  private isEnabled = false;

  constructor(ports: SilencePorts) {
    this.ports = ports;
  }

  start(endpointCount: number): void {
    this.isEnabled = true;
    this.hasSeveralEndpoints = endpointCount > 1;
    this.schedule();
  }

  close(): void {
    this.isEnabled = false;
    this.timer?.cancel();
    for (const step of this.greetings.values()) step.cancel();
  }

  // HOT: bench -- client.
  onCall(channel: ProbedChannel): void {
    const { readCount, sentBytes } = channel;
    if (!this.isAwaited(channel)) this.calls.set(channel, { readCount, sentBytes });
    this.unusedTicks = 0;
    this.schedule();
  }

  isSilent(channel: ProbedChannel): boolean {
    return (this.silenceOf(channel)?.overdueTicks ?? 0) > 0;
  }

  private isAwaited(channel: ProbedChannel): boolean {
    return this.calls.get(channel)?.readCount === channel.readCount;
  }

  private silenceOf(channel: ProbedChannel): Silence | undefined {
    for (const silence of this.silences) {
      if (silence.channel === channel && silence.readCount === channel.readCount) return silence;
    }
    return undefined;
  }

  private schedule(): void {
    if (this.isEnabled) this.timer ??= this.ports.host.timers.after(TICK_MS, () => this.tick());
  }

  private tick(): void {
    this.timer = undefined;
    const channels = this.ports.channels();
    // With one endpoint, only a call without a response is worth a probe.
    if (!this.hasSeveralEndpoints && !channels.some((channel) => this.isAwaited(channel))) return;
    const isInUse = ++this.unusedTicks < IN_USE_TICKS;
    if (isInUse || channels.some((channel) => channel.hasCalls)) this.schedule();
    for (const channel of channels) this.estimateUpload(channel);
    const quiet = channels.flatMap((channel) => this.silenceOf(channel) ?? []);
    this.silences = channels.map((channel) => this.silenceOf(channel) ?? newSilence(channel));
    for (const silence of quiet) if (silence.probedTicks !== undefined) silence.probedTicks++;
    // The handshake of a starting member is slow, so a long round trip is measured again.
    for (const channel of channels) if (distanceTicks(channel) > 0) channel.probe();
    const overdue = quiet.filter(isOverdue);
    for (const silence of quiet) {
      if (!isInUse && overdue.length === 0 && !silence.channel.hasCalls) continue;
      silence.probedTicks ??= 0;
      silence.channel.probe();
    }
    for (const silence of overdue) {
      if (overdue.length < channels.length) this.escalate(silence);
      else silence.overdueTicks = 0;
    }
    if (overdue.length === channels.length && overdue.some((silence) => this.blocksCall(silence)))
      for (const silence of overdue) this.replaceIfDead(silence);
  }

  private blocksCall({ channel, readCount, probedTicks = 0 }: Silence): boolean {
    const call = this.calls.get(channel);
    if (call?.readCount !== readCount) return false;
    const uploadTicks = Math.floor((channel.sentBytes - call.sentBytes) / UPLOAD_BYTES_PER_TICK);
    return probedTicks >= GREET_TICKS + distanceTicks(channel) + uploadTicks;
  }

  private replaceIfDead({ channel, readCount }: Silence): void {
    const { greetings, ports } = this;
    const decide = (isGreeted: boolean): void => {
      greetings.delete(channel);
      if (!isGreeted || channel.readCount !== readCount || !ports.channels().includes(channel))
        return;
      channel.drain();
      ports.moveCalls(channel.address);
    };
    const onDialed = (isGreeted: boolean): void => {
      const waitMs = isGreeted ? GREETED_WAIT_MS : GREET_TICKS * TICK_MS;
      const timer = ports.host.timers.after(waitMs, () => decide(isGreeted));
      greetings.set(channel, timer);
    };
    if (!greetings.has(channel)) greetings.set(channel, ports.greet(channel, onDialed));
  }

  private estimateUpload(channel: ProbedChannel): void {
    const { sentBytes } = channel;
    const before = this.uploads.get(channel) ?? { sentBytes: 0, ticks: 0 };
    const ticks = before.ticks - 1 + (sentBytes - before.sentBytes) / UPLOAD_BYTES_PER_TICK;
    this.uploads.set(channel, { sentBytes, ticks: Math.min(UPLOAD_TICKS_MAX, Math.max(0, ticks)) });
  }

  private escalate(silence: Silence): void {
    const { channel, mayBeReachable } = silence;
    const ticks = ++silence.overdueTicks;
    const leaveTicks = LEAVE_TICKS + distanceTicks(channel);
    if (mayBeReachable || (ticks >= leaveTicks && this.uploads.get(channel)?.ticks)) {
      if (ticks === leaveTicks) this.ports.moveCalls(channel.address);
    } else if (ticks >= leaveTicks) {
      channel.abort(new NetworkError('ETIMEDOUT', 'the endpoint stopped responding'));
    } else if (ticks >= DIAL_TICKS) this.dial(silence, (leaveTicks - ticks + 1) * TICK_MS);
  }

  /** Runs at each tick, because TCP repeats a lost SYN only after a second. */
  private dial(silence: Silence, timeoutMs: number): void {
    this.ports.host.network.connect(silence.channel.remote, { timeoutMs }, (error, connection) => {
      connection?.reset();
      if (error === undefined || !UNREACHABLE.includes(error.code)) silence.mayBeReachable = true;
    });
  }
}

function newSilence(channel: ProbedChannel): Silence {
  const { readCount } = channel;
  return { channel, readCount, probedTicks: undefined, overdueTicks: 0, mayBeReachable: false };
}

function isOverdue({ channel, probedTicks = 0 }: Silence): boolean {
  return probedTicks > distanceTicks(channel);
}

/** A round trip, with half as much for jitter. */
function distanceTicks(channel: ProbedChannel): number {
  return Math.floor((1.5 * channel.roundTripMs) / TICK_MS);
}
