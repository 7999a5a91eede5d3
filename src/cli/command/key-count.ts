// A number of keys in a message.

export function keyCountText(count: number): string {
  return count === 1 ? '1 key' : `${count} keys`;
}
