// Steps a world so that promises work, and knows which simulated process is running.
//
// An event belongs to one process or to the script. All microtasks that it causes run before the next
// event, so they and their unhandled rejections belong to the same process. Nothing else may resolve a
// promise of a process, and a process must not resolve a promise of the script.

import { promiseHooks } from 'node:v8';
import { World } from '../../../../src/sim/world/world.js';

const RUN_MINUTES_MAX = 60;

export interface Crashable {
  crash(error: unknown): void;
}

export class Scheduler {
  readonly world: World;
  /** Undefined while the script runs. */
  running: Crashable | undefined;
  private hasMicrotasks = false;
  private failure: { readonly error: unknown } | undefined;

  constructor(seed: number) {
    this.world = new World(seed);
  }

  /** Rejects `run`. */
  fail(error: unknown): void {
    this.failure ??= { error };
    this.hasMicrotasks = true;
  }

  /** Fails the run even if the program catches the error. */
  unsupported(what: string): never {
    const error = new Error(`the virtual site does not support ${what}`);
    this.fail(error);
    throw error;
  }

  /** `describe` lists what is still running, for the error of a script that does not finish. */
  async run<T>(script: () => Promise<T>, describe: () => string): Promise<T> {
    let outcome: { readonly value: T } | undefined;
    const stopObserving = this.observePromises();
    try {
      Promise.resolve()
        .then(script)
        .then(
          (value) => {
            outcome = { value };
          },
          (error) => this.fail(error),
        );
      for (;;) {
        // Node reports unhandled rejections only between event-loop iterations.
        await new Promise((resolve) => setImmediate(resolve));
        if (this.failure !== undefined) throw this.failure.error;
        if (outcome !== undefined) return outcome.value;
        this.stepUntilMicrotasks(describe);
      }
    } finally {
      this.running = undefined;
      stopObserving();
    }
  }

  private stepUntilMicrotasks(describe: () => string): void {
    const { world } = this;
    this.hasMicrotasks = false;
    while (!this.hasMicrotasks) {
      this.running = undefined;
      if (!world.step()) throw new Error(`the script waits, but no event is left; ${describe()}`);
      if (world.nowUs > RUN_MINUTES_MAX * 60e6) {
        throw new Error(
          `the script did not end in ${RUN_MINUTES_MAX} virtual minutes; ${describe()}`,
        );
      }
    }
  }

  private observePromises(): () => void {
    const note = (): void => {
      this.hasMicrotasks = true;
    };
    const stopHook = promiseHooks.createHook({ init: note, settled: note });
    const onRejection = (error: unknown): void =>
      this.running === undefined ? this.fail(error) : this.running.crash(error);
    // The test runner's listener would fail the test for a rejection in a simulated process.
    const listeners = process.listeners('unhandledRejection');
    process.removeAllListeners('unhandledRejection').on('unhandledRejection', onRejection);
    return () => {
      stopHook();
      process.off('unhandledRejection', onRejection);
      for (const listener of listeners) process.on('unhandledRejection', listener);
    };
  }
}
