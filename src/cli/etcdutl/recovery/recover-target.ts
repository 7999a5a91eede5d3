// Where `recover` writes the new member, and which identity it gives it.

import type { Founding } from '../../../cluster/founding.js';
import type { MemberRecord } from '../../../cluster/member-record.js';
import { canonicalUrls, urlsComplaint } from '../../../cluster/peer-urls.js';
import type { Disk, Host } from '../../../host/host.js';
import { namesBelow } from '../../../host/node/node-paths.js';
import { isUnused } from '../../../storage/volume-entries.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import { newHost } from '../database-file.js';
import { InPlaceTarget } from './in-place-target.js';
import { isArchiveUrl, isSamePath, pathsOfSource } from './recover-sources.js';
import { foundingFor, placesOf } from '../snapshot-restore.js';

export type Places = ReturnType<typeof placesOf>;

/** --data-dir, or else the first source. */
export function inPlaceTargetOf(call: Call): InPlaceTarget {
  const { flags, operands } = call;
  const { disk } = newHost();
  const sources = operands
    .filter((name) => !isArchiveUrl(name))
    .map((name) => pathsOfSource(disk, name));
  const first = isArchiveUrl(operands[0]) ? '' : sources[0].dataDir;
  const dataDir = flags.isGiven('data-dir') ? flags.text('data-dir') : first;
  if (dataDir === '')
    throw badArguments('--in-place needs a data directory as the first source, or --data-dir');
  const own = sources.find((source) => isSamePath(source.dataDir, dataDir));
  const hasSeparateWal = own !== undefined && own.walDir !== `${own.memberDir}/wal`;
  const walDir = flags.text('wal-dir') || (hasSeparateWal ? own.walDir : '');
  return new InPlaceTarget(call, { dataDir, walDir });
}

/** Without --in-place. */
export function unusedPlaces(disk: Disk, { flags, operands }: Call): Places {
  const places = placesOf(flags);
  const { dataDir, walDir, walInData = '' } = places;
  if (!isUnused(disk, dataDir, ['member.tmp', walInData]))
    throw new Failure(
      ExitCode.error,
      `--data-dir ${dataDir} is not empty; choose another one. For --in-place, see "In place" in docs/internals/RESTORE.md`,
    );
  for (const name of operands.filter((each) => !isArchiveUrl(each))) {
    const source = pathsOfSource(disk, name);
    const read = [source.memberDir || source.dbPath, source.walDir].filter(Boolean);
    if (read.some((path) => overlaps(path, dataDir) || overlaps(path, walDir)))
      throw new Failure(
        ExitCode.error,
        `--data-dir and --wal-dir must be apart from the files of ${name}`,
      );
  }
  return places;
}

/** A random token gives IDs that no earlier cluster had. */
export function newIdentity(host: Host, { flags }: Call, stored?: MemberRecord): Founding {
  const text = flags.text('initial-advertise-peer-urls') || stored?.peerUrls.join();
  if (text === undefined)
    throw badArguments(
      'the data directory does not show which member it is; if its path is right, add --name and --initial-advertise-peer-urls',
    );
  const urls = canonicalUrls(text.split(','));
  if (urls === undefined)
    throw badArguments(`--initial-advertise-peer-urls: ${urlsComplaint(text.split(','))}`);
  // The member publishes the name of its configuration when it starts.
  const name = flags.text('name') || stored?.name || 'default';
  const random = new Uint8Array(16);
  host.crypto.secureRandom(random);
  return foundingFor(host, name, { initialCluster: new Map([[name, urls]]), token: random.join() });
}

function overlaps(one: string, other: string): boolean {
  return namesBelow(one, other) !== undefined || namesBelow(other, one) !== undefined;
}
