// A running member's decision to stop, as opposed to a failed disk or a bug.

/** Its message names the cause first, and then what the operator can do. */
export class Refusal extends Error {}
