// Questions of simulated members to each other (`AskPeer`): they go along the same lines as raft's
// messages, are answered by the handler of the other member's peer port, and end with their time
// when either way is cut or the other member is gone.

import type { AskPeer, PeerAnswer, PeerQuestion } from '../peer/ports.js';
import { DirectExchange } from './world/direct-exchange.js';
import type { PeerLinks } from './world/peer-links.js';
import type { SimHost } from './world/sim-host.js';
import type { SimulatedMember } from './simulated-member.js';
import { EventKind, type World } from './world/world.js';

interface Place {
  readonly number: number;
  readonly member: SimulatedMember;
}

export class PeerQuestions {
  private readonly world: World;
  private readonly links: PeerLinks;
  /** By peer URL. */
  private readonly places = new Map<string, Place>();

  constructor(world: World, links: PeerLinks) {
    this.world = world;
    this.links = links;
  }

  /** Who answers at this URL from now on. */
  place(url: string, place: Place): void {
    this.places.set(url, place);
  }

  /** How the member on this host asks. */
  portOf(host: SimHost): AskPeer {
    return (question, done) => this.ask(host, question, done);
  }

  private ask(
    host: SimHost,
    question: PeerQuestion,
    done: (answer: PeerAnswer | undefined) => void,
  ): { cancel(): void } {
    let isOver = false;
    const end = (answer: PeerAnswer | undefined): void => {
      if (isOver) return;
      isOver = true;
      late.isCancelled = true;
      done(answer);
    };
    const late = host.schedule(EventKind.network, question.timeoutMs * 1000, () => end(undefined));
    const asked = this.places.get(question.url);
    if (asked !== undefined) {
      this.carry(host.number, asked.number, () => {
        const exchange = new DirectExchange(question, (answer) => {
          this.carry(asked.number, host.number, () => {
            host.deliver(EventKind.network, () => end(answer));
          });
        });
        asked.member.answerPeer(exchange);
      });
    }
    return {
      cancel: () => {
        isOver = true;
        late.isCancelled = true;
      },
    };
  }

  private carry(from: number, to: number, arrived: () => void): void {
    const { nowUs } = this.world;
    const [arrivesUs] = this.links.arrivals(from, to, { nowUs, mayRepeat: false });
    if (arrivesUs !== undefined) this.world.after(arrivesUs - nowUs, arrived);
  }
}
