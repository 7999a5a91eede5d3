// Access: who may do what.

import { type Content, type Element, element } from './element.js';
import { isDenied } from '../data/gateway.js';
import { Loading, type Page, type Surroundings } from './page.js';
import { type Right, rangeText, rightsOfRole, rolesOfUser } from '../data/rights.js';

interface Access {
  readonly isEnabled: boolean;
  readonly users: readonly { readonly name: string; readonly roles: readonly string[] }[];
  readonly roles: readonly { readonly name: string; readonly rights: readonly Right[] }[];
  /** Only what concerns this user could be read. */
  readonly isOwn: boolean;
}

const NAMES_MAX = 200;

export class AccessPage implements Page {
  private readonly reading: Loading;
  private readonly surroundings: Surroundings;
  private access: Access | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.reading = new Loading(surroundings);
  }

  show(): void {
    this.reading.start(async (signal) => {
      this.access = await this.read(signal);
    });
  }

  leave(): void {
    this.reading.stop();
    this.access = undefined;
  }

  private async read(signal: AbortSignal): Promise<Access> {
    const { gateway } = this.surroundings.store;
    const { login } = gateway;
    const list = async (kind: 'user' | 'role'): Promise<readonly string[] | undefined> => {
      const path = `auth/${kind}/list`;
      const answer = gateway.call<{ users?: string[]; roles?: string[] }>(path, {}, signal);
      const names = await answer.catch((error: unknown) => {
        if (isDenied(error)) return undefined;
        throw error;
      });
      return names && (names.users ?? names.roles ?? []).slice(0, NAMES_MAX);
    };
    const names = await list('user');
    const users = [];
    for (const name of names ?? (login === undefined ? [] : [login.user])) {
      users.push({ name, roles: await rolesOfUser(gateway, name, signal) });
    }
    const roles = [];
    for (const name of (await list('role')) ?? users.flatMap((user) => user.roles)) {
      roles.push({ name, rights: await rightsOfRole(gateway, name, signal) });
    }
    const { enabled = false } = await gateway
      .call<{ enabled?: boolean }>('auth/status', {}, signal)
      .catch(() => ({ enabled: login !== undefined }));
    return { isEnabled: enabled, users, roles, isOwn: names === undefined };
  }

  view(): Content {
    const { access, reading } = this;
    const parts =
      access === undefined
        ? [element('p', {}, reading.complaint || 'Reading …')]
        : this.all(access);
    return element('section', { class: 'page', key: 'access' }, parts);
  }

  private all({ isEnabled, users, roles, isOwn }: Access): Content {
    const words = isEnabled
      ? 'Authentication is enabled.'
      : 'Authentication is disabled: any client that reaches this port has full access.';
    return [
      element('h2', {}, words),
      isOwn &&
        element(
          'p',
          { class: 'quiet' },
          'Only your own user and roles are shown; listing all requires the root role.',
        ),
      table(
        'Users',
        users.map(({ name, roles: own }) => [name, own.join(', ') || 'no role']),
      ),
      table(
        'Roles',
        roles.map(({ name, rights }) => [
          name,
          name === 'root' ? 'full access' : rights.map(rightText).join('\n') || 'no permissions',
        ]),
      ),
    ];
  }
}

function rightText(right: Right): string {
  const verb =
    right.mayRead && right.mayWrite ? 'read and write' : right.mayRead ? 'read' : 'write';
  return `${verb} ${rangeText(right)}`;
}

function table(title: string, rows: readonly (readonly [name: string, text: string])[]): Element {
  return element(
    'section',
    { key: title },
    element('h3', {}, title),
    rows.length === 0
      ? element('p', { class: 'quiet' }, 'None.')
      : element(
          'dl',
          { class: 'names' },
          rows.map(([name, text]) => [element('dt', {}, name), element('dd', {}, text)]),
        ),
  );
}
