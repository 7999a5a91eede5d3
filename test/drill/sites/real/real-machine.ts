// A machine of a real site: two loopback addresses, a volume, and the programs started on it.

import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { outputOf } from '../../../harness/program-output.js';
import type { Address, Launch, Machine, Process } from '../site.js';
import { fingerprintOf, listFiles, unlessMissing } from './directory-contents.js';
import { FaultTracer, TRACED_ENVIRONMENT } from './fault-tracer.js';
import type { Program, Programs } from './programs.js';
import { assertOwnPorts, environmentFor, IS_ROOT, SERVICE_USER } from './programs.js';
import { RealProcess } from './real-process.js';
import type { SiteStorage, Volume } from './site-storage.js';

export interface MachineOptions {
  readonly name: string;
  readonly addresses: readonly [Address, Address];
  readonly programs: Programs;
  readonly storage: SiteStorage;
}

export class RealMachine implements Machine {
  readonly name: string;
  readonly home: string;
  readonly addresses: readonly [Address, Address];
  private readonly programs: Programs;
  private readonly storage: SiteStorage;
  private readonly volume: Volume;
  private readonly processes: RealProcess[] = [];
  private isShutDown = false;

  constructor({ name, addresses, programs, storage }: MachineOptions) {
    this.name = name;
    this.addresses = addresses;
    this.programs = programs;
    this.storage = storage;
    this.volume = storage.createVolume(name);
    this.home = join(this.volume.path, 'home');
    fs.mkdirSync(this.home);
    // Like /var/lib/etcd, so that both users can create a data directory in it.
    if (IS_ROOT) this.giveToServiceUser('.');
  }

  start(program: Program, args: readonly string[], how: Launch = {}): Process {
    assert.ok(!this.isShutDown, 'the site has ended');
    if (program === 'etcd') assertOwnPorts(args);
    const { release = 'current', fault, stdin } = how;
    const target = { release, args, home: this.home, shared: this.storage.shared };
    const tracer = fault && new FaultTracer(fault, target, this.createTraceFile());
    const environment = environmentFor(program, args, this.addresses[0]);
    const started = new RealProcess([...this.programs.command(release, program), ...args], {
      cwd: this.home,
      env: { ...environment, ...(tracer && TRACED_ENVIRONMENT) },
      ...(how.asServiceUser && SERVICE_USER),
      stdin,
      tracer,
    });
    this.processes.push(started);
    return started;
  }

  move(from: string, to: string): void {
    outputOf('mv', [this.locate(from), this.prepareNew(to)]);
  }

  copy(from: string, to: string, target: Machine = this): void {
    outputOf('cp', ['-a', this.locate(from), this.prepareNew(resolve(target.home, to))]);
  }

  remove(path: string): void {
    fs.rmSync(this.locate(path), { recursive: true, force: true, maxRetries: 3 });
  }

  list(directory: string): string[] {
    return listFiles(this.locate(directory));
  }

  read(path: string): Uint8Array | undefined {
    return unlessMissing(() => fs.readFileSync(this.locate(path)));
  }

  write(path: string, bytes: Uint8Array): void {
    fs.mkdirSync(dirname(this.locate(path)), { recursive: true });
    fs.writeFileSync(this.locate(path), bytes);
  }

  fingerprint(directory: string): string {
    return fingerprintOf(this.locate(directory));
  }

  giveToServiceUser(path: string): void {
    outputOf('chown', ['-R', `${SERVICE_USER.uid}:${SERVICE_USER.gid}`, this.locate(path)]);
  }

  setFull(isFull: boolean): void {
    if (isFull) this.volume.fill();
    else this.volume.free();
  }

  async shutDown(): Promise<void> {
    this.isShutDown = true;
    for (const started of this.processes) started.kill('SIGKILL');
    await Promise.allSettled(this.processes.map((started) => started.exited));
  }

  /** File operations may run as root, so they are confined to the site. */
  private locate(path: string): string {
    assert.ok(!this.isShutDown, 'the site has ended');
    const absolute = resolve(this.home, path);
    assert.ok(absolute.startsWith(`${this.storage.root}/`), `${path} is outside the site`);
    return absolute;
  }

  private prepareNew(path: string): string {
    const absolute = this.locate(path);
    assert.ok(!fs.existsSync(absolute), `${absolute} already exists`);
    fs.mkdirSync(dirname(absolute), { recursive: true });
    return absolute;
  }

  /** Beside the volume, which may be full, and writable by the service user. */
  private createTraceFile(): string {
    const path = join(
      this.storage.root,
      `trace-${this.addresses[0].host}-${this.processes.length}`,
    );
    fs.writeFileSync(path, '');
    fs.chmodSync(path, 0o666);
    return path;
  }
}
