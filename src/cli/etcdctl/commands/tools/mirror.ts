// `make-mirror` and `migrate`: the flags and output of replication to another cluster.
// Source: etcd etcdctl/ctlv3/command/make_mirror_command.go.

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { EtcdError } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import { bytesOf } from '../../../command/go-text.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';
import { RENEW_EACH_MS } from '../../../../transfer/lease-copies.js';
import { Migration } from '../../../../transfer/migration.js';
import { Mirror, type MirrorOptions } from '../../../../transfer/mirror.js';
import { Refusal } from '../../../../transfer/refusal.js';
import { InvalidTransfer, TransferError } from '../../../../transfer/transfer-error.js';
import { refusalText } from './migrate-choices.js';
import { remoteOf } from '../remotes.js';

const COUNT_EACH_MS = 30_000;
const POLL_EACH_MS = 5000;

export async function makeMirror(call: Invocation): Promise<void> {
  const mirror = new Mirror(await connectBoth(call));
  setInterval(() => call.say(String(mirror.written)), COUNT_EACH_MS).unref();
  const revision = call.flags.integer('rev');
  const follow = async (): Promise<never> =>
    mirror.follow(await (revision > 1 ? mirror.copyLeased(revision - 1) : mirror.copyAll()));
  try {
    await Promise.race([follow(), repeat(RENEW_EACH_MS, () => mirror.renewLeases())]);
  } catch (error) {
    throw error instanceof TransferError ? new Failure(ExitCode.error, error.message) : error;
  }
}

export async function migrate(call: Invocation): Promise<void> {
  const { flags } = call;
  const intervalMs = flags.durationMs('progress-interval');
  if (intervalMs <= 0) throw badArguments('--progress-interval must be positive');
  const options = await connectBoth(call);
  const migration = new Migration({
    ...options,
    stateKey: bytesOf(flags.text('state-key')),
    writer: randomUUID(),
    deletesExtra: flags.boolean('delete-extra'),
    leasesAtSource: !flags.boolean('no-source-lease'),
    resyncs: flags.boolean('resync'),
    deletesMax: flags.isGiven('max-deletes') ? flags.integer('max-deletes') : undefined,
    report: (message) => call.say(message),
  });
  try {
    const work = flags.boolean('once') ? migration.once() : migration.run();
    await Promise.race([
      work,
      reportProgress(call, migration, intervalMs),
      repeat(POLL_EACH_MS, () => migration.poll()),
      repeat(RENEW_EACH_MS, () => migration.mirror.renewLeases()),
    ]);
  } catch (error) {
    if (error instanceof Refusal) throw new Failure(ExitCode.error, await refusalText(call, error));
    if (error instanceof InvalidTransfer) throw badArguments(error.message);
    if (error instanceof TransferError) throw new Failure(ExitCode.error, error.message);
    if (!(error instanceof EtcdError)) throw error;
    const side = error === options.destination.lastError ? 'destination' : 'source';
    const needsState = side === 'destination' && error.reason === 'permissionDenied';
    const hint = needsState
      ? ' (the user needs readwrite on the destination prefix and on --state-key as a prefix, which is under __etcd-ts/migrate/ by default)'
      : '';
    throw new Failure(ExitCode.error, `${side}: ${explain(error, call)}${hint}`);
  }
}

async function repeat(pauseMs: number, work: () => Promise<void>): Promise<never> {
  for (;;) {
    await sleep(pauseMs);
    await work();
  }
}

async function reportProgress(
  call: Invocation,
  migration: Migration,
  intervalMs: number,
): Promise<never> {
  for (;;) {
    await sleep(intervalMs);
    const { phase, mirror } = migration;
    const { counts } = migration.inspector;
    if (phase === 'following') {
      const lag = await migration.lag();
      if (migration.phase !== 'following') continue;
      const text = lag === undefined ? 'unknown (the copy is not confirmed)' : `${lag} revisions`;
      call.say(
        `at source revision ${mirror.revision}, lag ${text}, ${mirror.written} changes written`,
      );
    } else if (phase !== 'connecting' && phase !== 'claiming')
      call.say(`${phase}: ${counts.compared} of ${counts.total} keys`);
  }
}

async function connectBoth(call: Invocation): Promise<MirrorOptions> {
  const destination = onlyOperand(call, `${call.command.name} takes one destination argument`);
  const { flags } = call;
  const prefix = bytesOf(flags.text('prefix'));
  const destinationPrefix = bytesOf(flags.text('dest-prefix'));
  if (flags.boolean('no-dest-prefix') && destinationPrefix !== '') {
    throw badArguments(
      '`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one',
    );
  }
  const isSame = !flags.boolean('no-dest-prefix') && destinationPrefix === '';
  const isEndless = !(flags.isDeclared('once') && flags.boolean('once'));
  return {
    destination: remoteOf(
      call,
      'destination',
      await call.connectDestination(destination),
      isEndless,
    ),
    source: remoteOf(call, 'source', await call.connect(undefined), isEndless),
    prefix,
    destinationPrefix: isSame ? prefix : destinationPrefix,
    operationsMax: Math.min(Math.max(1, flags.integer('max-txn-ops')), 2 ** 30),
    warn: (message) => call.warn(`Warning: ${message}`),
  };
}
