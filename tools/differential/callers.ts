// Who asks while authentication is on: users whose rights are drawn from the seed and change while
// they ask, a stranger, and root, by whom most of what is read gets written.
//
// Nobody says beforehand who may do what: that is for the real server.

import { isDeepStrictEqual } from 'node:util';
import type { Generator } from './generator.js';
import type { Judge } from './judge.js';
import type { Literal } from './literal.js';
import type { Prng } from './prng.js';
import type { RowOptions } from './rows.js';

const USERS = ['ann', 'bob', 'cat', 'dan', 'eve', 'fay'];
const PASSWORD = 'pw';
const STRANGER: RowOptions = {};
const ROOT = as('root');

function as(name: string): RowOptions {
  return { metadata: { token: `$(${name}RandomToken)` } };
}

const roleOf = (user: string): string => `random-${user}`;

export class Callers {
  /** Who may ask all. */
  readonly root = ROOT;
  private readonly judge: Judge;
  private readonly random: Prng;
  private readonly generator: Generator;
  /** Given, and perhaps taken back since. */
  private readonly given: Literal[] = [];

  constructor(judge: Judge, random: Prng, generator: Generator) {
    this.judge = judge;
    this.random = random;
    this.generator = generator;
  }

  /** Users with some rights each; from then on it is asked who asks. */
  async begin(): Promise<void> {
    for (const name of ['root', ...USERS]) {
      await this.ask('Auth.UserAdd', { name, password: PASSWORD }, {});
    }
    await this.ask('Auth.UserGrantRole', { user: 'root', role: 'root' }, {});
    for (const user of USERS) {
      await this.ask('Auth.RoleAdd', { name: roleOf(user) }, {});
      await this.ask('Auth.UserGrantRole', { user, role: roleOf(user) }, {});
    }
    await this.ask('Auth.AuthEnable', {}, {});
    for (const name of ['root', ...USERS]) {
      const save = { [`${name}RandomToken`]: 'token' };
      await this.ask('Auth.Authenticate', { name, password: PASSWORD }, { save });
    }
    for (let i = 0; i < 2 * USERS.length; i++) await this.grant();
  }

  next(): RowOptions {
    const { random } = this;
    if (random.chance(30)) return ROOT;
    return random.chance(3) ? STRANGER : as(random.pick(USERS));
  }

  /** One right more, or one less. */
  async change(): Promise<void> {
    const { random } = this;
    const [user, other] = [random.pick(USERS), random.pick(USERS)];
    switch (random.below(6)) {
      case 0:
        return this.ask('Auth.UserGrantRole', { user, role: roleOf(other) });
      case 1:
        if (user === other) return;
        return this.ask('Auth.UserRevokeRole', { name: user, role: roleOf(other) });
      case 2:
      case 3:
        return this.ask('Auth.RoleRevokePermission', random.pick(this.given));
      default:
        return this.grant();
    }
  }

  /** Leaves nobody, and the door open, as it was. */
  async end(): Promise<void> {
    await this.ask('Auth.AuthDisable', {});
    for (const user of USERS) await this.ask('Auth.RoleDelete', { role: roleOf(user) }, {});
    for (const name of ['root', ...USERS]) await this.ask('Auth.UserDelete', { name }, {});
  }

  private async grant(): Promise<void> {
    const role = roleOf(this.random.pick(USERS));
    const range = this.generator.permitted();
    const perm = { ...range, permType: this.random.below(3) };
    const granted = { role, ...range };
    // Go etcd may keep the old type of a range that is granted again; see DIFFERENCES.md.
    if (this.given.some((one) => isDeepStrictEqual(one, granted)))
      await this.ask('Auth.RoleRevokePermission', granted);
    this.given.push(granted);
    await this.ask('Auth.RoleGrantPermission', { name: role, perm });
  }

  private async ask(method: string, request: Literal, options: RowOptions = ROOT): Promise<void> {
    await this.judge.call('random callers', method, request, options);
  }
}
