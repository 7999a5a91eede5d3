// Network namespaces as machines, for the faults that act on packets. They need Linux.

import assert from 'node:assert/strict';
import { enterOwnNamespaces, run } from '../../test/harness/own-namespaces.js';
import { SeveredNetwork } from '../../test/harness/protocols/severed-network.js';

export class Machines {
  private subnets = 0;
  private readonly isIsolated: boolean;

  /** Restarts this program in namespaces of its own, where it can download nothing. */
  constructor() {
    this.isIsolated = enterOwnNamespaces();
    if (this.isIsolated) run('ip link set lo up');
  }

  plugThree(cables?: readonly (readonly string[])[]): Promise<SeveredNetwork> {
    assert.ok(this.isIsolated, 'this scenario needs network namespaces; run it as root on Linux');
    return SeveredNetwork.plugged(3, { subnet: this.subnets++, cables });
  }
}
