// Runs one case of the state search, and checks its four rules.

import { checkAgreement, type View } from '../checks/rules.js';
import type { SeedResult } from '../seed.js';
import { virtualSite } from '../sites/virtual/virtual-site.js';
import { type Host, play } from '../stories/stage.js';
import { enforce, Violated } from '../violation.js';
import { Operator } from './advice.js';
import { CASES, type Case, describeCase, hasOneHistory, isFirstWithItsFiles } from './cases.js';
import { type Directories, makeDirectories } from './directories.js';
import { DATABASE, type Ledger, Members, storedKeys, writeDirectory } from './members.js';
import { checkRecovery, collectSources, type SourceSet } from './recovery.js';
import { mustBeHarmless, startCopy, stopCopy } from './running-copy.js';

export interface CaseOptions {
  /** Runs the programs of this checkout instead, without `etcdutl recover`, which it may lack. */
  readonly checkout?: string | undefined;
  readonly trace?: ((line: string) => void) | undefined;
}

/** Request IDs come from the clock, which must not repeat the times of the stored directories. */
const CLOCK_OFFSET_MS = 600_000;
/** Enough for an election. */
const START_MS = 3000;
/** Enough for --force-new-cluster to look for a quorum twice, or for a join. */
const LONG_START_MS = 8000;
const ROUNDS_MAX = 6;

const made = new Map<string, Directories>();

export async function runCase(index: number, options: CaseOptions = {}): Promise<SeedResult> {
  const one = CASES[index];
  const { topology, wasReplaced, isCompacted } = one;
  const name = [topology, wasReplaced, isCompacted].join();
  const directories =
    made.get(name) ?? (await makeDirectories(await virtualSite(1, options.checkout), one));
  made.set(name, directories);
  options.trace?.(describeCase(one));
  let result: SeedResult = { counts: new Map() };
  await play(await virtualSite(index, options.checkout), async (stage) => {
    const run = new Run(new Members(stage, one, 'later'), one, directories, options);
    try {
      const outcomes = [`outcome: ${await run.run()}`];
      if (options.checkout === undefined) outcomes.push(...(await run.recover()));
      result = { counts: new Map(outcomes.map((outcome) => [outcome, 1])) };
    } catch (error) {
      if (!(error instanceof Violated)) throw error;
      result = { ...result, failure: `${error.message} [${describeCase(one)}]` };
    }
    for (const { name, process } of run.members.hosts)
      for (const line of process?.stderr.split('\n') ?? [])
        if (!line.includes('"level":"info"')) options.trace?.(`${name} log: ${line}`);
  });
  return result;
}

class Run {
  readonly members: Members;
  private readonly one: Case;
  private readonly directories: Directories;
  private readonly operator: Operator;
  private readonly spare: Host;
  /** The directories before the members start, and after they have met. */
  private readonly sourceSets = new Map<'before' | 'after', SourceSet>();

  constructor(members: Members, one: Case, directories: Directories, options: CaseOptions) {
    this.members = members;
    this.one = one;
    this.directories = directories;
    this.operator = new Operator(members, options.trace, options.checkout === undefined);
    [this.spare] = members.stage.hosts('y');
  }

  /** Returns how the cluster came to serve the newest data. */
  async run(): Promise<string> {
    const { members, one } = this;
    const { hosts, stage } = members;
    await stage.site.sleep(CLOCK_OFFSET_MS);
    const ledgers = await this.prepare();
    const existing = new Map(ledgers.flatMap((ledger) => [...ledger]));
    const newest = ledgers.reduce((best, ledger) => (ledger.size > best.size ? ledger : best));
    const keepers = hosts.filter((_, at) => ledgers[at] === newest);
    const late = one.late.map((at) => hosts[at]);
    if (isFirstWithItsFiles(one)) {
      const paths = collectSources(hosts, this.spare, 'before');
      this.sourceSets.set('before', { paths, ledger: existing, isOrdinary: hasOneHistory(one) });
    }

    await this.start(hosts.filter((host) => !late.includes(host)));
    const copy = one.copy && (await startCopy(members, one.copy, this.directories));
    if (late.length > 0) {
      const views = await this.observe();
      const writer = hosts.find(({ name }) => views.some((view) => view.host === name));
      if (writer) await members.writeMany(writer, one.isLonger ? 2 * existing.size + 20 : 2);
      await stage.site.sleep(300);
      await this.start(late);
    }
    let views = await this.observe();
    if (copy) await stopCopy(copy, one.copy);
    const isHarmless = mustBeHarmless(one);
    if (isHarmless && !members.isOneCluster(views))
      enforce(violation(4, 'disturbed', 'a member does not serve beside the copy'));
    const holders = copy && !isHarmless ? [...hosts, copy] : hosts;
    const ledger = new Map([...existing, ...members.ledger]);
    await this.checkKept(ledger, views, holders);
    const paths = collectSources(holders, this.spare, 'after');
    const isOrdinary = holders === hosts && members.isOneCluster(views);
    this.sourceSets.set('after', { paths, ledger, isOrdinary });

    for (let round = 0; ; round++) {
      const isWhole = (view: View): boolean => lacking(newest, view).length === 0;
      if (members.isOneCluster(views) && views.every(isWhole))
        return round === 0 ? 'served' : 'served after advice';
      if (round === ROUNDS_MAX) enforce(violation(4, 'stuck', this.operator.lastAdvice));
      await this.operator.follow({ views, keepers, isWhole });
      await this.settle(LONG_START_MS);
      views = await this.observe();
    }
  }

  async recover(): Promise<string[]> {
    await this.members.stage.stop(this.members.running);
    const outcomes = [];
    for (const [moment, sources] of this.sourceSets)
      outcomes.push(`recover ${moment} the start: ${await checkRecovery(this.spare, sources)}`);
    return outcomes;
  }

  /** Returns the acknowledged writes that each member's directory has. */
  private async prepare(): Promise<Ledger[]> {
    const { members, one } = this;
    const { hosts, stage } = members;
    const current = this.directories.get('current');
    if (current !== undefined && one.members.some(({ isRunning }) => isRunning)) {
      for (const [at, host] of hosts.entries()) writeDirectory(host, current.directories[at]);
      for (const host of hosts) host.start(members.flagsOf(host, 'usual'));
      await stage.serving(hosts);
      await stage.site.sleep(300);
      await stage.stop(hosts.filter((_, at) => !one.members[at].isRunning));
    }
    return one.members.map(({ files, database, isRunning }, at) => {
      const stored = files && this.directories.get(files);
      const directory = new Map(stored?.directories[at]);
      const replacement = database && this.directories.get(database)?.directories[at].get(DATABASE);
      if (replacement) directory.set(DATABASE, replacement);
      // A member that has run beside the running ones keeps what it has written since.
      const isInPlace = isRunning || (files === 'current' && !database && hosts[at].process);
      if (!isInPlace) writeDirectory(hosts[at], directory);
      return stored && !database ? stored.ledger : new Map();
    });
  }

  private async start(hosts: readonly Host[]): Promise<void> {
    const { members } = this;
    for (const host of hosts) {
      const { start, isRunning } = this.one.members[members.hosts.indexOf(host)];
      if (!isRunning) host.start(members.flagsOf(host, start));
    }
    const isLong = this.one.members.some(({ start }) => start === 'force' || start === 'join');
    await this.settle(isLong ? LONG_START_MS : START_MS);
  }

  /** A member that has just become ready may not have met the others yet. */
  private async settle(timeoutMs: number): Promise<void> {
    const { members } = this;
    const { site } = members.stage;
    const endMs = site.nowMs() + timeoutMs;
    while (site.nowMs() < endMs && members.running.some(({ isServing }) => !isServing))
      await site.sleep(100);
    await site.sleep(500);
  }

  /** Rule 1. */
  private async observe(): Promise<View[]> {
    const views = await this.members.views();
    const violated = checkAgreement(views);
    if (violated?.kind !== 'split' || !areUnacquainted(this.one)) enforce(violated);
    return views;
  }

  /** Rule 2: every write is served at its revision, or is still in a member's database. */
  private async checkKept(
    ledger: Ledger,
    views: readonly View[],
    holders: readonly Host[],
  ): Promise<void> {
    let missing = [...ledger].filter(([key, revision]) =>
      views.every(({ modRevisions }) => modRevisions.get(key) !== revision),
    );
    for (const host of holders) {
      if (missing.length === 0) return;
      const found = await storedKeys(host);
      missing = missing.filter(([key, revision]) => found.get(key) !== revision);
    }
    if (missing.length > 0)
      enforce(
        violation(2, 'lost', `no member has ${missing.length} writes, such as ${missing[0]}`),
      );
  }
}

/**
 * A forced member has removed the first one, which later starts alone without its data. Neither knows a URL
 * of the other, so only doctor can see both.
 */
function areUnacquainted({ topology, members, late }: Case): boolean {
  const [{ files, start }] = members;
  const isAlone = topology !== 'three' && (files?.endsWith('alone') ?? start === 'usual');
  return isAlone && late.includes(0) && members.some((one) => one.start === 'force');
}

function lacking(ledger: Ledger, { modRevisions }: View): string[] {
  return [...ledger.keys()].filter((key) => modRevisions.get(key) !== ledger.get(key));
}

function violation(rule: 2 | 4, kind: string, detail: string) {
  return { rule, kind, detail, hosts: [] };
}
