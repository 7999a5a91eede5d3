// The logged-in user and its permissions. They only decide what is offered: the server enforces them.

import type { SessionMessage } from '../../wire/console-messages.js';
import { type Gateway, isUnsupported } from './gateway.js';
import { KeySet } from './key-set.js';
import { parseRight, type Right, rightsOfRole, rolesOfUser } from './rights.js';

export interface Session extends Omit<SessionMessage, 'permissions'> {
  readonly rights: readonly Right[];
  readonly readable: KeySet;
  readonly writable: KeySet;
}

type Account = Omit<Session, 'readable' | 'writable'>;

export async function readSession(gateway: Gateway, signal: AbortSignal): Promise<Session> {
  const account = await gateway.fetch<SessionMessage>('session', signal).then(
    (message): Account => {
      gateway.setConsoleRoutes(true);
      return { ...message, rights: message.permissions.map(parseRight) };
    },
    (error) => (isUnsupported(error) ? readFromGateway(gateway, signal) : Promise.reject(error)),
  );
  const keysOf = (may: 'mayRead' | 'mayWrite'): KeySet =>
    new KeySet(
      account.rights.filter((right) => right[may]).map(({ key, end }) => ({ from: key, end })),
    );
  return { ...account, readable: keysOf('mayRead'), writable: keysOf('mayWrite') };
}

/** For a proxy that serves the console's files in front of Go etcd. */
async function readFromGateway(gateway: Gateway, signal: AbortSignal): Promise<Account> {
  gateway.setConsoleRoutes(false);
  const { leader } = await gateway.call<{ leader?: string }>('maintenance/status', {}, signal);
  const user = gateway.login?.user ?? '';
  const roles = user === '' ? [] : await rolesOfUser(gateway, user, signal);
  const isRoot = user === '' || roles.includes('root');
  const rights = isRoot
    ? [{ mayRead: true, mayWrite: true, key: '\0', end: '\0' }]
    : (await Promise.all(roles.map((role) => rightsOfRole(gateway, role, signal)))).flat();
  return { authEnabled: user !== '', hasLeader: leader !== undefined, user, isRoot, roles, rights };
}
