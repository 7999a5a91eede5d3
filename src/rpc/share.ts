// A tenant's part of the budgets that all clients of a member share.
//
// A tenant may hold a fixed part of what the other tenants leave, so a greedy tenant cannot exhaust
// a budget, and several cannot take the part that is kept for other users. A tenant that holds
// nothing is always admitted.

import {
  HTTP2_OUTPUT_BYTES_MAX,
  LONG_READS_OF_SERVER_MAX,
  REQUESTS_HELD_BYTES_MAX,
} from '../base/limits.js';

/**
 * Tenants together may use this part of each shared budget, and one tenant may use this part of what
 * the other tenants leave of it: a quarter of the budget at most.
 */
const TENANTS_BUDGET_PART = 3 / 4;
const TENANT_BUDGET_PART = 1 / 3;
/** The proposals in flight from which the tenants' part is taken. Others' writes wait for them. */
const PROPOSALS_SHARED = 1000;

/** What all tenants hold of one budget. */
export class SharedBudget {
  readonly max: number;
  held = 0;

  constructor(budgetMax: number) {
    this.max = budgetMax * TENANTS_BUDGET_PART;
  }
}

export class Share {
  held = 0;
  private readonly budget: SharedBudget;

  constructor(budget: SharedBudget) {
    this.budget = budget;
  }

  fits(amount: number): boolean {
    const { held } = this;
    const { max, held: heldByAll } = this.budget;
    return held === 0 || held + amount <= (max - heldByAll + held) * TENANT_BUDGET_PART;
  }

  /** A negative amount releases. Returns the change of the tenants' total, up to its maximum. */
  add(amount: number): number {
    const { budget } = this;
    const before = Math.min(budget.held, budget.max);
    this.held += amount;
    budget.held += amount;
    return Math.min(budget.held, budget.max) - before;
  }
}

/** What the calls of one tenant are charged to. */
export interface CallShare {
  /** Bytes of requests without a response. */
  readonly requests: Share;
  /** Unsent bytes of unary calls, and of streams. */
  readonly responses: Share;
  readonly streams: Share;
  readonly longReads: Share;
  /** Proposals without an outcome. Further writes wait in the write queue. */
  readonly proposals: Share;
}

export class CallBudgets {
  private readonly requests: SharedBudget;
  private readonly output: SharedBudget;
  private readonly longReads = new SharedBudget(LONG_READS_OF_SERVER_MAX);
  private readonly proposals = new SharedBudget(PROPOSALS_SHARED);

  constructor({
    heldRequestsBytes = REQUESTS_HELD_BYTES_MAX,
    unreadResponsesBytes = HTTP2_OUTPUT_BYTES_MAX,
  } = {}) {
    this.requests = new SharedBudget(heldRequestsBytes);
    this.output = new SharedBudget(unreadResponsesBytes);
  }

  newShare(): CallShare {
    return {
      requests: new Share(this.requests),
      responses: new Share(this.output),
      streams: new Share(this.output),
      longReads: new Share(this.longReads),
      proposals: new Share(this.proposals),
    };
  }
}
