// An operator who runs `etcdctl doctor` and then the commands that it prints, through bash.
//
// The operator adds only what docs/operating/OPERATIONS.md asks for: connection flags, and values for the
// placeholders. A line that ends in `# on member NAME` concerns that member's process and files.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { ROOT } from './oracles.js';
import type { MemberProcess } from './member-process.js';
import { until } from './eventually.js';

const TIMEOUT_MS = 90_000;
const LINE = /^(.*?)(?: +# on (?:member (\S+)|(a new host)))?$/;
const START = /^(systemctl start etcd|etcd FLAGS)\b/;
/** What the placeholder FLAGS leaves out. */
const BOOTSTRAP_FLAG = /^--(initial-cluster|discovery|join|read-replica)/;

export class Operator {
  /** Added to every etcdctl command, such as `--user=root:root`. */
  connectionFlags = '';
  /** Added to every --join, such as `--join-user=root`. */
  joinFlags = '';
  /** Values for placeholders other than DATA_DIR and FLAGS. */
  placeholders: Record<string, string> = {};
  /** Members that have not started yet, for lines that end in `# on a new host`. */
  readonly spares: MemberProcess[] = [];
  readonly members: MemberProcess[];
  /** The working directory of all commands. */
  readonly folder: string;

  constructor(members: readonly MemberProcess[]) {
    this.members = [...members];
    this.folder = dirname(members[0].dataDir);
  }

  /** Runs doctor once, against the members that are running. */
  async doctor(flags = '') {
    const { code, stdout, stderr } = await this.shell(`etcdctl doctor -w json ${flags}`);
    assert.match(stdout, /^\{/, stderr);
    const { healthy, findings } = JSON.parse(stdout);
    assert.equal(code, healthy ? 0 : 1);
    return findings;
  }

  /** Repeats doctor until a finding matches, as `severity check: message`. */
  async finds(pattern: RegExp, flags = '') {
    const matches = (finding) => pattern.test(textOf(finding));
    const findings = await this.doctorUntil((all) => all.some(matches), flags);
    return { ...findings.find(matches), findings };
  }

  /** Repeats doctor until it reports no problem. */
  untilHealthy(flags = '') {
    const isFine = ({ severity }) => severity === 'ok' || severity === 'info';
    return this.doctorUntil((all) => all.every(isFine), flags);
  }

  /** Runs the commands of a finding in order. Each must succeed. Returns their output. */
  async follow({ commands }: { commands: readonly string[] }): Promise<string> {
    assert.ok(commands?.length > 0, 'the finding has no commands');
    let output = '';
    let starting: Promise<void>[] = [];
    for (const line of commands) {
      const [, command, name, isNew] = LINE.exec(line);
      if (isNew) this.members.push(this.spares.shift() ?? assert.fail('no spare host'));
      const member = isNew ? this.members.at(-1) : name && this.memberCalled(name);
      // Members that start one after another may need each other for a quorum.
      if (START.test(command)) {
        const fromBytes = member.logBytes;
        await this.start(member, command);
        starting.push(member.untilLogged(/ready to serve client requests/, TIMEOUT_MS, fromBytes));
        continue;
      }
      await Promise.all(starting);
      starting = [];
      if (command === 'systemctl stop etcd') await member.stop();
      else output += await this.run(command, member);
    }
    await Promise.all(starting);
    return output;
  }

  /** Runs one command, which must succeed. */
  async run(command: string, member?: MemberProcess): Promise<string> {
    const values = { ...this.placeholders, ...(member && { DATA_DIR: member.dataDir }) };
    const filled = command.replace(/\b[A-Z_]{3,}\b/g, (word) => values[word] ?? word);
    const { code, stdout, stderr } = await this.shell(filled);
    assert.equal(code, 0, `${filled}\n${stdout}${stderr}`);
    return stdout;
  }

  private async start(member: MemberProcess, command: string): Promise<void> {
    if (command === 'systemctl start etcd') return member.spawn();
    const line = command.includes('--join ') ? `${command} ${this.joinFlags}` : command;
    const words = await this.run(line.replace('etcd FLAGS', "printf '%s\\n'"), member);
    member.spawn(words.split('\n').filter(Boolean), BOOTSTRAP_FLAG);
  }

  private memberCalled(name: string): MemberProcess {
    const id = `"local-member-id":"${name}"`;
    const member = this.members.find((one) => one.name === name || one.logText.includes(id));
    return member ?? assert.fail(`no member ${name}`);
  }

  private async doctorUntil(isDone, flags: string) {
    let findings = [];
    await until(async () => {
      findings = await this.doctor(flags);
      return isDone(findings);
    }).catch((error) => assert.fail(`${error}\n${findings.map(textOf).join('\n')}`));
    return findings;
  }

  private shell(command: string): Promise<{ code: unknown; stdout: string; stderr: string }> {
    const running = this.members.filter(({ isRunning }) => isRunning);
    const urls = (running.length > 0 ? running : this.members).map(({ clientUrl }) => clientUrl);
    const endpoints = command.includes('--endpoints') ? '' : `--endpoints=${urls.join()}`;
    const line = command.replace(
      /^etcdctl /,
      () => `etcdctl ${endpoints} ${this.connectionFlags} `,
    );
    const env = { PATH: `${join(ROOT, 'bin')}:${process.env.PATH}` };
    return new Promise((resolve) => {
      const options = { cwd: this.folder, env, timeout: TIMEOUT_MS };
      execFile('bash', ['--norc', '-c', line], options, (error, stdout, stderr) =>
        resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
      );
    });
  }
}

function textOf({ severity, check, message }): string {
  return `${severity} ${check}: ${message}`;
}
