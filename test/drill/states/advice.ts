// The operator of the state search, who wants the newest data on all members, and knows only what doctor,
// the members' logs and DISASTER_RECOVERY.md say.

import type { Finding } from '../../../src/client/admin/doctor/facts.js';
import type { View } from '../checks/rules.js';
import { IN_PLACE } from '../stories/recoveries.js';
import type { Host } from '../stories/stage.js';
import { enforce } from '../violation.js';
import type { Members } from './members.js';

export interface Situation {
  readonly views: readonly View[];
  /** The members whose directories had the newest data. */
  readonly keepers: readonly Host[];
  readonly isWhole: (view: View) => boolean;
}

const IGNORED_FORCE = /ignoring --force-new-cluster.*Remove the flag/;
const REPLACE =
  /member join|--join-replace|aside before it runs as a new member|aside and start with --join/;
const WARNS_OF_LOSS = /newer|writes that/;

export class Operator {
  lastAdvice = '';
  private readonly members: Members;
  private readonly trace: ((line: string) => void) | undefined;
  private readonly hasRecover: boolean;
  private readonly moved = new Set<Host>();

  constructor(members: Members, trace: ((line: string) => void) | undefined, hasRecover: boolean) {
    this.members = members;
    this.hasRecover = hasRecover;
    this.trace = trace;
  }

  /** Takes one step towards a healthy cluster. */
  async follow(situation: Situation): Promise<void> {
    const { hosts, running, voters } = this.members;
    // Forced without --read-replica, it is a healthy learner, which serves no clients.
    const learner = running.find((host) => !voters.includes(host) && IGNORED_FORCE.test(host.log));
    if (learner !== undefined) {
      await learner.stop();
      learner.start(this.members.flagsOf(learner, 'usual'));
      return;
    }
    const findings = await this.doctor();
    const exited = hosts.filter((host) => !running.includes(host));
    const keepers = situation.keepers.filter((host) => !this.moved.has(host));
    const leaders = hosts.filter(({ name }) =>
      situation.views.some((view) => view.host === name && view.marker && situation.isWhole(view)),
    );
    const offers = findings.filter(
      ({ check, commands }) => /consistency|recovery|endpoints/.test(check) && commands,
    );
    this.lastAdvice = [...findings.map(textOf), ...exited.map(lastWords)].join(' | ');
    this.trace?.(this.lastAdvice);
    const isSafe = (finding: Finding): boolean =>
      leaders.length > 0
        ? leaders.every((host) => !moves(finding, host))
        : keepers.some((host) => !moves(finding, host) && running.includes(host));
    const acting = offers.filter((finding) => hosts.some((host) => moves(finding, host)));
    for (const finding of acting.filter((one) => !isSafe(one)))
      if (keepers.some((host) => moves(finding, host))) this.expectWarning(textOf(finding));
    const chosen = acting.find(isSafe);
    const restartable = exited.filter((host) => /Remove the flag\. To/.test(lastWords(host)));
    if (restartable.length > 0) for (const host of restartable) host.start();
    else if (chosen !== undefined) await this.runCommands(chosen.commands ?? []);
    else if (leaders.length > 0) await this.replace(leaders, findings);
    else await this.continueFrom(keepers, findings);
  }

  /** Rule 3. */
  private async doctor(): Promise<Finding[]> {
    const { hosts } = this.members;
    const endpoints = hosts.map(({ clientUrl }) => clientUrl);
    const flags = `--endpoints=${endpoints} --dial-timeout=1s --command-timeout=1s`;
    const { code, output } = await hosts[0].attempt(`etcdctl doctor -w json ${flags}`);
    if (code === 0 && !this.members.isOneCluster(await this.members.views()))
      enforce({ rule: 3, kind: 'passed', detail: 'doctor exits with 0', hosts: [] });
    const report = output.split('\n').find((line) => line.startsWith('{"')) ?? '{"findings":[]}';
    return JSON.parse(report).findings.filter(
      ({ severity, check }: Finding) =>
        /warning|critical/.test(severity) || /recovery|consistency/.test(check),
    );
  }

  /** "Replace a member", for one that has exited or that doctor reports. */
  private async replace(leaders: readonly Host[], findings: readonly Finding[]): Promise<void> {
    const { members } = this;
    for (const host of members.hosts.filter((one) => !leaders.includes(one))) {
      const isReported = findings.some((finding) => isNamed(textOf(finding), host));
      if (members.running.includes(host) && !isReported) continue;
      await this.rejoin(host, leaders);
      return;
    }
  }

  /** "Recover from quorum loss", which some message must have offered, beside the loss of its alternative. */
  private async continueFrom(keepers: readonly Host[], findings: Finding[]): Promise<void> {
    const { hosts, running, stage } = this.members;
    const [best] = keepers;
    if (best === undefined) return;
    const exits = keepers.filter((host) => !running.includes(host)).map(lastWords);
    for (const text of exits) if (REPLACE.test(text)) this.expectWarning(text);
    const said = [...hosts.map(lastWords), ...findings.map(textOf)].join();
    if (!/--force-new-cluster|etcdutl recover|DISASTER_RECOVERY/.test(said)) return;
    this.trace?.(`continue from ${best.name}`);
    await stage.stop(running);
    if (this.hasRecover) {
      await best.run(IN_PLACE);
      best.start();
    } else {
      for (const file of ['forced', 'start-refused']) best.machine.remove(`data/member/${file}`);
      best.start('--force-new-cluster');
    }
    for (const host of hosts.filter((one) => one !== best)) await this.rejoin(host, [best]);
  }

  private async rejoin(host: Host, through: readonly Host[]): Promise<void> {
    const { members } = this;
    const urls = through.map(({ clientUrl }) => clientUrl);
    if (this.hasRecover) {
      if (members.running.includes(host)) await host.stop();
      await this.join(
        host,
        `etcdctl member join --endpoints=${urls} --data-dir=data --peer-urls=${host.peerUrl}`,
      );
      host.start(members.flagsOf(host, 'usual'));
    } else {
      await this.moveAside(host);
      host.start(
        `--join=${urls} --join-replace ${members.voters.includes(host) ? '' : '--read-replica'}`,
      );
    }
  }

  private async join(host: Host, command: string): Promise<void> {
    const { code, output } = await host.attempt(command);
    this.trace?.(output);
    if (code === 0) this.moved.add(host);
  }

  private async runCommands(lines: readonly string[]): Promise<void> {
    const { hosts, stage } = this.members;
    const places = lines.map((line) => hosts.find((one) => isOn(line, one)) ?? hosts[0]);
    for (const [at, line] of lines.entries()) {
      this.trace?.(`$ ${line}`);
      const host = places[at];
      const command = line.split('  # ')[0].replaceAll("'", '').replaceAll('DATA_DIR', 'data');
      const [program, ...args] = command.split(' ');
      if (command === 'systemctl stop etcd') await host.stop();
      else if (program === 'systemctl') host.start(this.members.flagsOf(host, 'usual'));
      else if (command.startsWith('etcdctl member join')) await this.join(host, command);
      else if (lines[at + 1]?.startsWith('etcdutl recover')) host.machine.move(args[0], args[1]);
      else if (program === 'mv') await this.moveAside(host);
      else if (program === 'etcdutl')
        await host.run(command.replace('NAME', host.name).replace('PEER_URL', host.peerUrl));
      else if (program === 'rm') host.machine.remove(args[1]);
      else if (program === 'etcd') host.start(args.slice(1).join(' '));
      else if (program === 'sleep') await stage.site.sleep(Number(args[0]) * 1000);
      else if (program === 'etcdctl') await host.attempt(command);
    }
  }

  private async moveAside(host: Host): Promise<void> {
    if (this.members.running.includes(host)) await host.stop();
    if (host.machine.list('data').length > 0) host.moveAside();
    this.moved.add(host);
  }

  /** The second half of rule 2. */
  private expectWarning(advice: string): void {
    if (!WARNS_OF_LOSS.test(advice))
      enforce({ rule: 2, kind: 'advice without a warning', detail: advice, hosts: [] });
  }
}

/** Without a member list, doctor names a member by its ID. */
export function isOn(command: string, { name, log }: Host): boolean {
  const id = /"local-member-id":"(\w+)"/.exec(log)?.[1];
  return [name, id].some((one) => command.endsWith(`# on member ${one}`));
}

function isNamed(text: string, { name, clientUrl }: Host): boolean {
  return text.includes(`ember ${name} `) || text.includes(clientUrl);
}

function moves({ commands = [] }: Finding, host: Host): boolean {
  const runs = (start: string): boolean =>
    commands.some((line) => line.startsWith(start) && isOn(line, host));
  return (runs('etcdctl member join') || runs('mv ')) && !runs('etcdutl recover');
}

function textOf({ message, fix = '' }: Finding): string {
  return `${message} ${fix}`;
}

function lastWords({ log }: Host): string {
  const lines = log.split('\n').filter((line) => /"level":"(fatal|error)"|"hint"/.test(line));
  return lines.slice(-3).join();
}
