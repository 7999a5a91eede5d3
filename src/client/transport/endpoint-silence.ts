// Finds endpoints that fall silent without closing their connection, as after a power loss.
//
// A quiet connection gets a probe that the server's HTTP/2 layer acknowledges, and any received
// byte ends the silence. While the probe is overdue, new calls avoid the endpoint, and then
// repeatable calls leave it. Closing the connection fails its writes, so that needs more evidence:
// the kernel of a paused process accepts a new TCP connection, and a dead machine does not.
//
// Time counts in ticks, and only while another endpoint responds. A blocked event loop or an outage
// of the client's own network is therefore not held against any endpoint.

import { type Address, type Host, NetworkError, type TimerHandle } from '../../host/host.js';
import type { GrpcChannel } from '../../rpc/grpc/grpc-channel.js';

const TICK_MS = 250;
/** Counted from the probe, which follows the last received byte by up to two ticks. */
const DIAL_TICKS = 2;
const LEAVE_TICKS = 4;
/** Probes and dials may queue behind an upload. It is assumed to leave at 1 Mbit/s or more. */
const UPLOAD_BYTES_PER_TICK = 32_768;
const UPLOAD_TICKS_MAX = 40;
/** For so long after the start of a call, connections without calls are probed too. */
const IN_USE_TICKS = 120;
/** Any other error of a dial, such as EMFILE, says nothing about the endpoint. */
const UNREACHABLE = ['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ECONNREFUSED'];

export type ProbedChannel = Pick<
  GrpcChannel,
  'address' | 'remote' | 'readCount' | 'sentBytes' | 'roundTripMs' | 'hasCalls' | 'probe' | 'abort'
>;

export interface SilencePorts {
  readonly host: Pick<Host, 'timers' | 'network'>;
  /** Those that are ready. */
  readonly channels: () => readonly ProbedChannel[];
  readonly moveCalls: (address: Address) => void;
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
  private unusedTicks = 0;
  private isEnabled = false;

  constructor(ports: SilencePorts) {
    this.ports = ports;
  }

  setEnabled(isEnabled: boolean): void {
    this.isEnabled = isEnabled;
    if (isEnabled) this.schedule();
    else this.stop();
  }

  onCall(): void {
    this.unusedTicks = 0;
    this.schedule();
  }

  isSilent(channel: ProbedChannel): boolean {
    return (this.silenceOf(channel)?.overdueTicks ?? 0) > 0;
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

  private stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private tick(): void {
    this.timer = undefined;
    const channels = this.ports.channels();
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
