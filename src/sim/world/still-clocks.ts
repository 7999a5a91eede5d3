// Wall clocks that help nobody: they stand still, show the same on all machines, and go on only
// from one life of a member to its next.
//
// Members name their requests by their wall clock and count on. Here the names of different members
// are as alike as they can be, and whoever takes one for the other answers the wrong client.

const HOUR_US = 3_600_000_000;

export class StillClocks {
  private hour = 0;
  /** Of each member's present life. */
  private readonly hours = new Map<number, number>();

  /** How far the member's clock is in the life that begins. */
  begin(member: number): number {
    if (this.hours.get(member) === this.hour) this.hour++;
    this.hours.set(member, this.hour);
    return this.hour * HOUR_US;
  }
}
