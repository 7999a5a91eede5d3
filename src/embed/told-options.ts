// What an embedded member is told, and what it is where its program says nothing: alone, in memory,
// and listening for clients on a free port of this machine.
//
// Ports for other members are opened for who speaks of other members. Everything passes the checks
// of the command line, in its words.

import { consoleFiles } from '../host/node/inlined-files.js';
import { readManualPack } from '../host/node/assets/manual-file.js';
import type { Logger } from '../base/log.js';
import { initialClusterText } from '../cluster/initial-cluster.js';
import { FOLDER_IN_MEMORY } from './disk-in-memory.js';
import { complaint, optionTexts } from './option-texts.js';
import { bindComplaint } from '../config/listen-addresses.js';
import { certsDirDefaults } from '../config/certs-dir-settings.js';
import { OptionReader } from '../config/option-reader.js';
import { type Settings, settle } from '../config/settings.js';
import { absolutePath } from '../host/node/node-disk.js';
import { settingsComplaint, startComplaint } from '../config/validation.js';

const FREE_PORT = '127.0.0.1:0';
/** Of a log in memory, for what is behind the last snapshot takes up room of the program. */
const LOG_IN_MEMORY = {
  walSegmentBytes: 4_194_304,
  purgeIntervalMs: 1000,
  checkpointCostBytes: Number.POSITIVE_INFINITY,
};
const FILES_IN_MEMORY = { 'max-wals': '1', 'max-snapshots': '1' };
/**
 * Pages of the database that are kept, of its file and of one in memory: the memory is the
 * program's, and its collector works more the more there is.
 */
const PAGE_CACHE_BYTES = 16 * 1_048_576;
const PAGE_CACHE_BYTES_IN_MEMORY = 1_048_576;
/**
 * The program etcd waits for ever, and says so in its log. Here nobody may hear that; but the one
 * before may still be about to end.
 */
const LOCK_WAIT_MS = 3000;
const FLAGS_ABOUT_OTHERS = [
  ...[
    'advertise-address',
    'listen-peer-urls',
    'initial-advertise-peer-urls',
    'initial-cluster',
    'initial-cluster-state',
  ],
  ...['discovery', 'discovery-srv', 'discovery-endpoints'],
];
const FLAGS_OF_PORTS = [
  'listen-client-urls',
  'listen-client-http-urls',
  'listen-metrics-urls',
  'listen-peer-urls',
] as const;
/** Reached from anywhere, and by no name of its own. */
const WILDCARD = /\/\/(0\.0\.0\.0|\[::\]):/;

export class ToldOptions {
  readonly isInMemory: boolean;
  private readonly hasOthers: boolean;
  /** Only its own program can reach it. */
  private readonly isHidden: boolean;
  /** Absolute, because the application may change its working directory. */
  private readonly dataDir: string;
  private readonly texts: Map<string, string>;

  /** Throws an Error with one line for what cannot be. */
  constructor(options: object) {
    this.isInMemory = !('dataDir' in options);
    const standard = Object.entries(this.isInMemory ? FILES_IN_MEMORY : {});
    const texts = new Map([...standard, ...optionTexts(options)]);
    this.texts = texts;
    // A variable that is not set would otherwise mean that nothing is kept.
    if (!this.isInMemory && !texts.get('data-dir')) {
      throw new Error('dataDir must not be empty; omit it to start an in-memory member');
    }
    if (this.isInMemory && texts.has('wal-dir')) throw new Error('walDir requires dataDir');
    if (this.isInMemory) texts.set('data-dir', FOLDER_IN_MEMORY);
    const dataDir = texts.get('data-dir') ?? '';
    this.dataDir = this.isInMemory ? dataDir : absolutePath(dataDir);
    this.hasOthers = FLAGS_ABOUT_OTHERS.some((name) => texts.has(name));
    this.isHidden = texts.get('listen-client-urls') === '';
    if (texts.has('listen-client-urls') || texts.has('advertise-address')) return;
    const hasTls =
      Boolean(texts.get('cert-file') || texts.get('certs-dir')) || this.read.boolean('auto-tls');
    texts.set('listen-client-urls', `${hasTls ? 'https' : 'http'}://${FREE_PORT}`);
  }

  get read(): OptionReader {
    return new OptionReader(this.texts);
  }

  get clientUrls(): readonly string[] {
    return this.isHidden ? [] : this.read.urls('advertise-client-urls');
  }

  /** Puts a port in place of each 0. */
  async choosePorts(choose: (url: string) => Promise<string>): Promise<void> {
    const { read, texts } = this;
    for (const flag of FLAGS_OF_PORTS) {
      if (!texts.get(flag)) continue;
      const urls = read.urls(flag);
      const words = bindComplaint(urls);
      if (words !== undefined) throw complaint(words);
      texts.set(flag, (await Promise.all(urls.map(choose))).join(','));
    }
    this.follow('advertise-client-urls', 'listen-client-urls');
    this.follow('initial-advertise-peer-urls', 'listen-peer-urls');
    const defaults = certsDirDefaults(read);
    if (typeof defaults === 'string') throw complaint(defaults);
    for (const [name, value] of defaults) texts.set(name, value);
  }

  /** Where others are to find it; without a word it is where it listens. */
  private follow(told: string, listened: string): void {
    const urls = this.texts.get(listened);
    if (urls === undefined || this.texts.has(told) || this.texts.has('advertise-address')) return;
    if (WILDCARD.test(urls)) {
      throw complaint(`--${told} is required when --${listened} is set explicitly`);
    }
    this.texts.set(told, urls);
  }

  /** Who is told of no founders founds a cluster of itself. */
  found(founders: ReadonlyMap<string, readonly string[]> = this.itself()): void {
    const isTold = ['initial-cluster', 'discovery', 'discovery-srv', 'discovery-endpoints', 'join'];
    if (isTold.some((name) => this.texts.has(name))) return;
    this.texts.set('initial-cluster', initialClusterText(founders));
  }

  /** As a founder: its name, and where others reach it. */
  itself(): Map<string, readonly string[]> {
    const { read } = this;
    return new Map([[read.text('name'), read.urls('initial-advertise-peer-urls')]]);
  }

  /** Throws an Error with the line that the program would log. */
  settle(log: Logger): Settings {
    const { read, isHidden } = this;
    const words = settingsComplaint(read, log) ?? startComplaint(read, log);
    const settings = words ?? settle(read.with('data-dir', this.dataDir));
    if (typeof settings === 'string') throw complaint(settings);
    const { member, listener } = settings;
    return {
      ...settings,
      member: {
        ...member,
        ...(isHidden && { advertiseClientUrls: [] }),
        lockWaitMs: LOCK_WAIT_MS,
        // The application's memory is not the member's to size a cache by.
        valueCacheBytes: read.integerOr(
          'value-cache-bytes',
          this.isInMemory ? 0 : PAGE_CACHE_BYTES,
        ),
        pageCacheBytes: this.isInMemory ? PAGE_CACHE_BYTES_IN_MEMORY : PAGE_CACHE_BYTES,
        ...(this.isInMemory && LOG_IN_MEMORY),
      },
      listener: {
        ...listener,
        http: { ...listener.http, consoleFiles: consoleFiles(), readManualPack },
        ...(isHidden && { clientAddresses: [] }),
        ...(!this.hasOthers && { peerAddresses: [] }),
      },
    };
  }
}
