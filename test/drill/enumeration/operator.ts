// Carries out the steps of a run, follows each refusal, and finishes what the mistake has left undone.

import { isOn } from '../states/advice.js';
import type { Host } from '../stories/stage.js';
import { followAdvice } from './advice.js';
import { type Fleet, isRunning } from './fleet.js';
import { PRODUCTION, type Step, type Verb } from './procedures.js';
import type { Judge } from './properties.js';

const ROUNDS_MAX = 5;
const RESTORE: readonly Verb[] = ['stop', 'move-aside', 'restore', 'start'];

export class Operator {
  readonly fleet: Fleet;
  readonly judge: Judge;
  readonly lastJoins = new Map<Host, string>();
  readonly lastRecoveries = new Map<Host, string>();
  private readonly readExits = new Set<unknown>();

  constructor(fleet: Fleet, judge: Judge) {
    this.fleet = fleet;
    this.judge = judge;
  }

  async perform(step: Step): Promise<void> {
    const { fleet, judge } = this;
    let hosts = fleet.named(step.on);
    for (const verb of step.verbs) {
      if (verb.startsWith('recover') || verb === 'force')
        for (const host of hosts) judge.named.add(host);
      if (verb === 'start') await fleet.start(hosts);
      else if (verb === 'force') await fleet.start(hosts, '--force-new-cluster');
      else {
        const passed = await Promise.all(hosts.map((host, at) => this.run(verb, host, step, at)));
        hosts = hosts.filter((_, at) => passed[at]);
      }
    }
    // As x does, the new clone gets a write that production lacks.
    if (step.verbs.includes('clone') && hosts.some(({ name }) => name === 'd'))
      await fleet.named('d')[0].attempt('etcdctl put staging only-here');
    await judge.afterStep();
    await this.readLogs();
  }

  /** Returns whether it has succeeded, if need be after its advice. */
  async command(host: Host, line: string, retries = 2): Promise<boolean> {
    this.fleet.trace(`${host.name}$ ${line}`);
    if (line.includes('member join')) this.lastJoins.set(host, line);
    if (line.includes('etcdutl recover')) this.lastRecoveries.set(host, line);
    const running = this.fleet.hosts.filter(isRunning);
    const hadData = host.machine.list('data').length > 0;
    const { code, output } = await host.attempt(line);
    if (code !== 0) {
      const message = output.slice(output.lastIndexOf('Error: ')).trim();
      const again = async (changed = line) =>
        retries > 0 && this.command(host, changed, retries - 1);
      return (await followAdvice({ operator: this, host, message, line, again, running })) === true;
    }
    const url = /is now member .*, at (\S+)/.exec(output)?.[1] ?? host.peerUrl;
    if (hadData && url !== host.peerUrl)
      this.judge.report("moved another member's data", `the directory of ${host.name} is ${url}'s`);
    return true;
  }

  /** "Replace a member". */
  async rejoin(host: Host, through: Host): Promise<void> {
    await this.fleet.stop(host);
    const line = `etcdctl member join --endpoints=${through.clientUrl} --data-dir=data`;
    if (await this.command(host, line)) await this.fleet.start([host]);
  }

  /** Takes the first choice that doctor offers. */
  async followDoctor(): Promise<void> {
    const { fleet } = this;
    const hosts = fleet.named(PRODUCTION);
    const endpoints = hosts.map(({ clientUrl }) => clientUrl);
    const { output } = await hosts[0].attempt(`etcdctl doctor -w json --endpoints=${endpoints}`);
    const { findings } = JSON.parse(/^\{".*/m.exec(output)?.[0] ?? '{"findings":[]}');
    const offer = findings.find(({ commands }) => /member (join|update)/.test(commands));
    fleet.trace(`doctor: ${JSON.stringify(offer ?? findings)}`);
    if (output.includes('Restore all members from one snapshot file'))
      await this.perform({ verbs: RESTORE, on: PRODUCTION });
    // That section's row for a member that was just restored: the others are restored too.
    const isWaiting = (host: Host) => isRunning(host) && /leads to cluster/.test(host.log);
    if (offer === undefined && output.includes('Members have different histories')) {
      const rest = hosts.some(isWaiting) ? hosts.filter((host) => !isWaiting(host)) : [];
      for (const { name } of rest) await this.perform({ verbs: RESTORE, on: name });
    }
    const [, old] = /restored them on purpose, stop (\w+):/.exec(offer?.fix) ?? [];
    const commands = old ? [`systemctl stop etcd  # on member ${old}`] : (offer?.commands ?? []);
    const lines = commands.map((line) => ({
      host: hosts.find((one) => isOn(line, one)) ?? hosts[0],
      command: line.split('  # ')[0].replaceAll("'", '').replaceAll('DATA_DIR', 'data'),
    }));
    for (const { host, command } of lines) {
      if (command === 'systemctl stop etcd') await fleet.stop(host);
      else if (command.startsWith('systemctl')) await fleet.start([host]);
      else if (command.startsWith('sleep')) await fleet.stage.site.sleep(command.slice(6) * 1000);
      else await this.command(host, command);
    }
    await fleet.start([...fleet.enabled].filter(isRunning));
  }

  /** Every production machine boots at some time, and one that stays outside is replaced. */
  async finish(): Promise<void> {
    const { fleet, judge } = this;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const serving = judge.production.map(({ host }) => host);
      const missing = fleet.named(PRODUCTION).filter((host) => !serving.includes(host));
      if (missing.length === 0) return;
      if (round === 0 || missing.some((host) => !isRunning(host))) await fleet.start(missing);
      else await this.attendTo(missing[0]);
      await judge.afterStep();
      await this.readLogs();
    }
  }

  private async run(verb: Verb, host: Host, step: Step, position: number): Promise<boolean> {
    // A playbook reaches the stale member last.
    await this.fleet.stage.site.sleep(position * 50);
    if (verb === 'stop') await this.fleet.stop(host);
    else if (verb !== 'move-aside')
      return this.command(host, this.fleet.commandOf(verb, host, step));
    else if (host.machine.list('data').length > 0) {
      this.fleet.touched.add(host);
      host.moveAside();
    }
    return true;
  }

  private async readLogs(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const host = [...this.fleet.enabled].find(
        (one) => !isRunning(one) && !this.readExits.has(one.process),
      );
      if (host === undefined) return;
      this.readExits.add(host.process);
      await followAdvice({ operator: this, host, message: lastAdviceOf(host) });
      await this.judge.afterStep();
    }
  }

  /** For a member that runs, but not in production. */
  private async attendTo(host: Host): Promise<void> {
    const { production, views } = this.judge;
    const message = lastAdviceOf(host);
    const isElsewhere = views.some((view) => view.host === host);
    if (!isElsewhere && /etcdctl/.test(message))
      await followAdvice({ operator: this, host, message });
    else if (production.length > 0) await this.rejoin(host, production[0].host);
    else await this.followDoctor();
  }
}

function lastAdviceOf({ log }: Host): string {
  const lines = log.trim().split('\n');
  const line = lines.findLast((one) => /"level":"fatal"|"hint"/.test(one)) ?? lines.at(-1);
  const { msg, error, hint } = JSON.parse(line);
  return [error ?? msg, hint].filter(Boolean).join('. ');
}
