// A page, done as its reader would: block for block, in a folder that looks like the repository and
// is new, with etcd's own programs on the path as `etcd`, `etcdctl` and `etcdutl`. Ours are in bin/.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ROOT } from '../harness/oracles.js';
import { type Block, blocksOf, scriptText } from './blocks.js';
import { complaintsAbout } from './command-words.js';
import { ROOT_PAGES } from './pages.js';
import { isProgram, writeProgram } from './program.js';
import { MARK, Shell, shows } from './shell.js';

const READY = ['…ready to serve client requests'];
const BASH = ['bash', '-e', '-o', 'pipefail'];
/** Whatever was left to go on in the shell itself. */
const END_JOBS = `{ kill -KILL $(jobs -p); wait; } 2> /dev/null || true; echo '${MARK}'`;

/** Those of a built clone, without what a user has left there, such as `default.etcd`. */
const CLONE_ENTRIES = [
  ...ROOT_PAGES,
  ...['LICENSE', 'package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.package.json'],
  ...['bench', 'bin', 'docs', 'examples', 'interop', 'packaging', 'proto', 'src', 'test', 'tools'],
  ...['dist', 'node_modules'],
];

type PageBlock = Block & { readonly page: string };

export class PageRun {
  private readonly name: string;
  private readonly blocks: readonly PageBlock[];
  private readonly room = mkdtempSync(join(tmpdir(), 'etcd-page-'));
  private readonly folder = join(this.room, 'etcd-ts');
  private readonly surroundings: { cwd: string; env: NodeJS.ProcessEnv };
  private readonly shell: Shell;
  private terminals: { readonly block: PageBlock; readonly shell: Shell }[] = [];
  private program: Shell | undefined;

  constructor(pages: readonly string[]) {
    this.name = pages.join(', ');
    this.blocks = pages.flatMap((page) =>
      blocksOf(readFileSync(join(ROOT, page), 'utf8')).map((block) => ({ ...block, page })),
    );
    mkdirSync(this.folder);
    for (const entry of CLONE_ENTRIES) symlinkSync(join(ROOT, entry), join(this.folder, entry));
    // What a reader installs for all users is installed here.
    const prefix = join(this.room, 'prefix');
    const path = [join(prefix, 'bin'), join(ROOT, 'interop', 'bin'), process.env.PATH].join(':');
    const env = { ...process.env, PATH: path, npm_config_prefix: prefix };
    this.surroundings = { cwd: this.folder, env };
    this.shell = new Shell(BASH, this.surroundings);
  }

  /** Gives a line about it. */
  async run(): Promise<string> {
    const { blocks, folder, name } = this;
    for (const { way, word, text } of blocks) {
      if (way === 'file') writeFileSync(join(folder, word), text, { flag: 'wx' });
    }
    for (const block of blocks) await this.do(block);
    await this.endTerminals();
    const commands = blocks.filter(({ way }) => way !== 'file' && way !== 'end');
    const unrun = commands.filter(({ way }) => way === 'words');
    const why = unrun.map(({ line, word }) => `; line ${line} is only read: ${word}`).join('');
    return `${name}: ran ${commands.length - unrun.length} of ${commands.length} blocks${why}`;
  }

  async close(): Promise<void> {
    const terminals = this.terminals.map((each) => each.shell);
    const shells = [this.shell, ...terminals, ...(this.program ? [this.program] : [])];
    await Promise.all(shells.map((shell) => shell.end()));
    rmSync(this.room, { recursive: true, force: true, maxRetries: 5 });
  }

  private async do(block: PageBlock): Promise<void> {
    const place = this.placeOf(block);
    if (block.way === 'end') await this.endTerminals();
    else if (block.way === 'words') assert.deepEqual(complaintsAbout(block), [], place);
    else if (block.way === 'each') await this.startEach(block);
    else if (isProgram(block)) await this.runProgram(block);
    else if (block.way === 'terminal') await this.openTerminal(block, block.printed.slice(0, 1));
    else if (block.way === 'run') {
      const line = `. ${this.scriptOf(block)} < /dev/null; echo; echo '${MARK}'`;
      this.judge(block, await this.shell.do(line, place));
    }
  }

  private judge(block: PageBlock, output: string): void {
    const isRight = block.printed.length === 0 || shows(block.printed, output, true);
    assert.ok(isRight, `${this.placeOf(block)} prints something else:\n${output}`);
  }

  private async runProgram(block: PageBlock): Promise<void> {
    const parts = this.blocks.filter(isProgram);
    const start = (): Shell => {
      const command = [process.execPath, writeProgram(parts, this.folder)];
      return new Shell(command, this.surroundings);
    };
    this.program ??= start();
    const { program } = this;
    const place = this.placeOf(block);
    if (block.way === 'terminal') {
      program.output = '';
      program.say('');
      this.terminals.push({ block, shell: program });
      const first = block.printed.slice(0, 1);
      await program.until(
        () => program.hasSaid(first),
        () => `${place} does not begin`,
      );
      return;
    }
    this.judge(block, await program.do('', place));
    if (block === parts.at(-1)) await program.finish(place);
  }

  /** The page goes on once this is there. */
  private async openTerminal(block: PageBlock, first: readonly string[]): Promise<void> {
    const shell = new Shell(BASH, this.surroundings);
    this.terminals.push({ block, shell });
    shell.say(`. ${this.scriptOf(block)}`);
    const place = this.placeOf(block);
    await shell.until(
      () => shell.hasSaid(first),
      () => `${place} does not begin`,
    );
  }

  private async startEach(block: PageBlock): Promise<void> {
    for (const line of block.text.trimEnd().split('\n')) {
      await this.openTerminal({ ...block, text: line }, READY);
      await this.endTerminals();
    }
  }

  /** What goes on has said all that the page promises. */
  private async endTerminals(): Promise<void> {
    for (const { block, shell } of this.terminals) {
      await shell.until(
        () => shell.hasSaid(block.printed),
        () => `${this.placeOf(block)} does not say all that it should`,
      );
      assert.ok(!shell.exitCode, `${this.placeOf(block)} has failed:\n${shell.complaints}`);
    }
    await Promise.all(this.terminals.map(({ shell }) => shell.end()));
    this.terminals = [];
    await this.shell.do(END_JOBS, this.name);
  }

  private scriptOf({ page, line, text }: PageBlock): string {
    const path = join(this.room, `${basename(page)}-${line}`);
    writeFileSync(path, scriptText(text));
    return path;
  }

  private placeOf({ page, line }: PageBlock): string {
    return `${page}:${line}`;
  }
}
