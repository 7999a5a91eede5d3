// Somebody who cares for space: a database is defragmented while it is in use, alarms are looked
// at, and where one is raised old revisions go, the databases shrink, and it is disarmed. Now and
// then he raises the alarm NOSPACE himself: then only what frees space goes on.

import { Code } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import {
  AlarmAction,
  type AlarmMember,
  AlarmType,
  decodeAlarmResponse,
  encodeAlarmRequest,
  encodeDefragmentRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { ClientPort } from './client-port.js';
import type { DirectAnswer } from '../world/direct-call.js';
import type { World } from '../world/world.js';

/** A member, in the eyes of who cares for it. */
export interface Kept {
  readonly name: string;
  /** In the name of root. */
  readonly port: ClientPort;
  /** A good moment for something to happen. */
  readonly defragmenting: () => void;
}

export interface UpkeepOptions {
  readonly world: World;
  readonly prng: Prng;
  readonly members: () => readonly Kept[];
  /** Old revisions go. */
  readonly compact: (done: () => void) => void;
  readonly pauseMsMax: number;
  /** Clients ask without pause while a database is written anew; not given: as they like. */
  readonly rush?: ((durationUs: number) => void) | undefined;
  /** How long the cluster stays closed for nothing. */
  readonly closedMsMax: number;
  readonly trace: (line: string) => void;
}

const PAUSE_MS_MIN = 500;
const TIMEOUT_MS = 5000;
const RUSH_US = 30_000;
/** Nobody's; members raise their own. */
const BY_HAND: AlarmMember = { memberId: 1n, alarm: AlarmType.nospace };

export class Upkeep {
  count = 0;
  private readonly options: UpkeepOptions;
  private isCalm = false;

  constructor(options: UpkeepOptions) {
    this.options = options;
  }

  start(): void {
    const { world, prng, pauseMsMax } = this.options;
    world.after(prng.between(PAUSE_MS_MIN, pauseMsMax) * 1000, () => {
      if (!this.isCalm) this.work(() => this.start());
    });
  }

  /** No more than what was begun. */
  calm(): void {
    this.isCalm = true;
  }

  private work(done: () => void): void {
    const { prng, members } = this.options;
    const all = members();
    const member = all[prng.below(all.length)];
    if (member === undefined) done();
    else if (prng.chance(3, 5)) this.defragment(member, done);
    else if (prng.chance(3, 4)) this.lookAtAlarms(member, done);
    else this.close(member, done);
  }

  private defragment(member: Kept, done: () => void): void {
    this.note(`${member.name} is defragmented`);
    member.defragmenting();
    this.options.rush?.(RUSH_US);
    this.ask(member, 'Defragment', encodeDefragmentRequest({}), done);
  }

  private lookAtAlarms(member: Kept, done: () => void): void {
    this.alarm(member, AlarmAction.get, { memberId: 0n, alarm: AlarmType.none }, (answer) => {
      const isOk = answer.code === Code.ok;
      const raised = isOk ? decodeAlarmResponse(answer.bytes).alarms : [];
      if (raised.length === 0) done();
      else this.makeRoom(member, raised, done);
    });
  }

  private makeRoom(member: Kept, raised: AlarmMember[], done: () => void): void {
    const { compact, members } = this.options;
    const disarm = (): void => {
      const alarm = raised.pop();
      if (alarm === undefined) done();
      else this.alarm(member, AlarmAction.deactivate, alarm, disarm);
    };
    const left = [...members()];
    const shrink = (): void => {
      const next = left.pop();
      if (next === undefined) disarm();
      else this.defragment(next, shrink);
    };
    compact(shrink);
  }

  private close(member: Kept, done: () => void): void {
    const { world, prng, closedMsMax } = this.options;
    this.alarm(member, AlarmAction.activate, BY_HAND, () => {
      world.after(1 + prng.below(closedMsMax) * 1000, () =>
        this.alarm(member, AlarmAction.deactivate, BY_HAND, done),
      );
    });
  }

  private alarm(
    member: Kept,
    action: number,
    alarm: AlarmMember,
    done: (answer: DirectAnswer) => void,
  ): void {
    const verb = ['asked for', 'raised', 'disarmed'][action];
    this.note(`alarms are ${verb} at ${member.name}`);
    this.ask(member, 'Alarm', encodeAlarmRequest({ ...alarm, action }), done);
  }

  private ask(
    { port }: Kept,
    method: string,
    bytes: Uint8Array,
    done: (answer: DirectAnswer) => void,
  ): void {
    const path = `/etcdserverpb.Maintenance/${method}`;
    port.call({ path, bytes, timeoutMs: TIMEOUT_MS }, (answer) => {
      if (answer.code !== Code.ok) this.options.trace(`${method}: ${answer.message}`);
      done(answer);
    });
  }

  private note(line: string): void {
    this.count++;
    this.options.trace(`upkeep: ${line}`);
  }
}
