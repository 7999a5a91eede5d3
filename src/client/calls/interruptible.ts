// An async generator queues `return()` and `throw()` behind a pending `next()`, which may never settle.

/** Makes both call `interrupt` first, which must end whatever the generator waits for. */
export function interruptible<Item>(
  generator: AsyncGenerator<Item, void, undefined>,
  interrupt: () => void,
): AsyncGenerator<Item, void, undefined> {
  for (const name of ['return', 'throw'] as const) {
    const end = generator[name].bind(generator);
    generator[name] = (value: undefined) => {
      interrupt();
      return end(value);
    };
  }
  return generator;
}
