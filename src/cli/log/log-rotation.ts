// What becomes of a log file that is full (`--enable-log-rotation`): `etcd.log` is renamed to
// `etcd-2026-11-21T05-48-19.000.log`, compressed if that is wanted, and removed when it is too old or
// one too many. Names are those of the package that etcd uses: both servers clean up after each
// other.
//
// Compressing takes its time beside all else, into a file that gets its name when it is whole.

import { createReadStream, createWriteStream } from 'node:fs';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';

export interface RotationSettings {
  readonly mebibytesMax: number;
  /** Older ones are removed; 0: never. */
  readonly daysMax: number;
  /** Further ones are removed; 0: never. */
  readonly filesMax: number;
  /** Their names have the time of this machine's zone, not of UTC. */
  readonly isLocalTime: boolean;
  readonly isCompressed: boolean;
}

interface FormerFile {
  readonly path: string;
  readonly rotatedMs: number;
}

const MEBIBYTE = 1024 * 1024;
const DAY_MS = 86_400_000;
const COMPRESSED = '.gz';
const PARTIAL = '.tmp';
const TIME = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/;

export class LogRotation {
  readonly bytesMax: number;
  private readonly settings: RotationSettings;
  private readonly nowMs: () => number;
  private readonly path: string;
  private readonly folder: string;
  /** What former files begin with: `etcd-` */
  private readonly start: string;
  private isCompressing = false;

  /** Makes the folder where it is missing; throws where it cannot. */
  constructor(path: string, settings: RotationSettings, nowMs: () => number) {
    this.path = path;
    this.settings = settings;
    this.nowMs = nowMs;
    this.bytesMax = settings.mebibytesMax * MEBIBYTE;
    this.folder = dirname(path);
    this.start = `${basename(path, extname(path))}-`;
    makeFolder(this.folder);
    this.tidy();
  }

  /** Its path is free then. Somebody may have removed the file, or its folder. */
  moveAway(): void {
    const name = `${this.start}${this.timeText()}${extname(this.path)}`;
    makeFolder(this.folder);
    if (existsSync(this.path)) renameSync(this.path, join(this.folder, name));
    this.tidy();
  }

  /** `2026-11-21T05-48-19.000` */
  private timeText(): string {
    const ms = this.nowMs();
    const offsetMinutes = this.settings.isLocalTime ? new Date(ms).getTimezoneOffset() : 0;
    const text = new Date(ms - offsetMinutes * 60_000).toISOString();
    return text.slice(0, -1).replaceAll(':', '-');
  }

  /** Removes and compresses what the settings say. */
  private tidy(): void {
    const { daysMax, filesMax, isCompressed } = this.settings;
    const oldestMs = daysMax === 0 ? 0 : this.nowMs() - daysMax * DAY_MS;
    const kept = this.formerFiles().filter(({ path, rotatedMs }, position) => {
      const isKept = rotatedMs >= oldestMs && (filesMax === 0 || position < filesMax);
      if (!isKept) remove(path);
      return isKept;
    });
    const next = kept.find(({ path }) => !path.endsWith(COMPRESSED));
    if (isCompressed && next !== undefined && !this.isCompressing) this.compress(next.path);
  }

  /** The latest first. */
  private formerFiles(): FormerFile[] {
    const extension = extname(this.path);
    const files = readdirSync(this.folder).flatMap((name) => {
      const plain = name.endsWith(COMPRESSED) ? name.slice(0, -COMPRESSED.length) : name;
      if (!plain.startsWith(this.start) || !plain.endsWith(extension)) return [];
      const time = TIME.exec(plain.slice(this.start.length, plain.length - extension.length));
      if (time === null) return [];
      const [, day, hours, minutes, seconds] = time;
      const zone = this.settings.isLocalTime ? '' : 'Z';
      const rotatedMs = Date.parse(`${day}T${hours}:${minutes}:${seconds}${zone}`);
      return [{ path: join(this.folder, name), rotatedMs }];
    });
    return files.sort((a, b) => b.rotatedMs - a.rotatedMs);
  }

  private compress(path: string): void {
    this.isCompressing = true;
    const whole = path + COMPRESSED;
    const partial = whole + PARTIAL;
    const output = createWriteStream(partial, { mode: 0o600 });
    pipeline(createReadStream(path), createGzip(), output, (error) => {
      this.isCompressing = false;
      if (error || !existsSync(partial)) {
        remove(partial);
        return;
      }
      renameSync(partial, whole);
      // Another one may have been moved away meanwhile.
      if (remove(path)) this.tidy();
    });
  }
}

/** False: it resists, as the file of another user may. The log goes on without. */
function remove(path: string): boolean {
  try {
    rmSync(path, { force: true });
    return true;
  } catch {
    return false;
  }
}

/** Node's `recursive` option reports EROFS as ENOENT. */
function makeFolder(path: string): void {
  if (existsSync(path)) return;
  if (path !== dirname(path)) makeFolder(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  }
}
