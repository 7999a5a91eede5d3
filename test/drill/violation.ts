// How a run of the drill ends early.

export interface Violation {
  readonly rule: 1 | 2 | 3 | 4 | 5;
  /** Names the check. Shrinking keeps the rule and the kind. */
  readonly kind: string;
  readonly detail: string;
  /** The members that misbehaved. */
  readonly hosts: readonly string[];
}

export class Violated extends Error {
  readonly violation: Violation;

  constructor(violation: Violation) {
    super(describeViolation(violation));
    this.violation = violation;
  }
}

/** The reference release has no such flag or command. */
export class NotPortable extends Error {}

export function enforce(violation: Violation | undefined): void {
  if (violation !== undefined) throw new Violated(violation);
}

export function describeViolation({ rule, kind, detail }: Violation): string {
  return `rule ${rule}, ${kind}: ${detail}`;
}
