// Loads the key tree of the current place, and keeps it live while that takes little work.

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { KeyTree } from '../../data/key-tree.js';
import { Previews } from '../../data/previews.js';
import { type KeyValue, rangeOfPrefix } from '../../data/store.js';
import { useApp } from '../../ui/context.js';
import { type LiveState, useFollow, useLoad, useVersion } from '../../ui/hooks.js';

type Step = (signal: AbortSignal) => Promise<void> | void;

export interface Listing {
  /** That of the previous revision, until the same prefix has loaded at the current one. */
  readonly tree: KeyTree;
  readonly previews: Previews;
  readonly error: string;
  readonly state: LiveState;
  /** Changes the tree. Steps run one at a time, so that a refresh cannot undo a click. */
  update(step: Step): void;
}

const LIVE_KEYS_MAX = 500;
const LIVE_RANGES_MAX = 8;
const REFRESH_MS = 500;

function listedKeys(tree: KeyTree): KeyValue[] {
  return tree.rows().flatMap((row) => (row.kind === 'key' ? [row.keyValue] : []));
}

export function useKeyTree(): Listing {
  const { store, gateway, place, session, monitor } = useApp();
  const { prefix, at, key } = place;
  const tree = useMemo(() => new KeyTree(store, prefix, at), [prefix, at]);
  const previews = useMemo(() => new Previews(store, at), [tree]);
  const queue = useMemo(
    () => ({
      controller: new AbortController(),
      tail: Promise.resolve(),
      isRefreshDue: false,
      awaitedSteps: 0,
    }),
    [tree, monitor.epoch],
  );
  const [version, onUpdated] = useVersion();
  const [, redraw] = useVersion();
  const [error, setError] = useState('');
  const [firstRead, setFirstRead] = useState<{ revision: number } | undefined>(undefined);

  const { signal } = queue.controller;
  const enqueue = (step: Step): void => {
    queue.tail = queue.tail.then(async () => {
      try {
        await step(signal);
        signal.throwIfAborted();
        setError('');
        onUpdated();
      } catch (cause) {
        if (!signal.aborted) setError(monitor.handle(cause));
      }
    });
  };

  const update = (step: Step): void => {
    queue.awaitedSteps++;
    gateway.pacer.release(signal);
    enqueue(() => {
      queue.awaitedSteps--;
      return step(signal);
    });
  };

  /** Its requests are paced, unless a step of the user waits behind it. */
  const updateInBackground = (step: Step): void =>
    enqueue(async () => {
      if (queue.awaitedSteps === 0) gateway.pacer.pace(signal);
      await step(signal);
      await previews.load(listedKeys(tree), { signal, onMore: redraw });
    });

  useLayoutEffect(() => {
    if (
      key === undefined ||
      !key.startsWith(prefix) ||
      listedKeys(tree).some((one) => one.key === key)
    )
      return;
    tree.reveal(key);
    if (tree.top !== undefined) update((signal) => tree.load(signal));
  }, [tree, key]);

  const restart: Step = async (signal) => {
    await tree.load(signal);
    if (!signal.aborted) setFirstRead({ revision: tree.revision });
  };

  useLayoutEffect(() => {
    setFirstRead(undefined);
    update(restart);
    return () => queue.controller.abort();
  }, [queue]);

  useLoad((signal) => previews.load(listedKeys(tree), { signal, onMore: redraw }), [version]);

  const ranges = session.readable.clip(rangeOfPrefix(prefix));
  const isLive =
    at === undefined && (tree.top?.count ?? 0) <= LIVE_KEYS_MAX && ranges.length <= LIVE_RANGES_MAX;
  const state = useFollow(ranges, isLive ? firstRead : undefined, {
    reload: () => update(restart),
    onChanges: () => {
      if (queue.isRefreshDue) return;
      queue.isRefreshDue = true;
      const refresh: Step = (signal) => {
        queue.isRefreshDue = false;
        return tree.load(signal);
      };
      setTimeout(() => updateInBackground(refresh), REFRESH_MS);
    },
  });

  const shown = useRef(tree);
  if (tree.top !== undefined || error !== '' || shown.current.prefix !== prefix)
    shown.current = tree;
  return {
    tree: shown.current,
    previews,
    error,
    state: isLive && state === 'Not live' ? 'Connecting' : state,
    update,
  };
}
