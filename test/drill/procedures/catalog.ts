// The manual's procedures. Each returns its commands for the cluster as it is now.

import type { Prng } from '../../../src/host/prng.js';
import type { Commands } from '../operator/actions.js';
import type { World } from '../operator/world.js';
import type { Capability } from '../sites/site.js';
import * as configuration from './configuration.js';
import * as damage from './damage.js';
import * as membership from './membership.js';
import * as restore from './restore.js';
import * as tls from './tls.js';

interface Procedure {
  /** It may first prepare the situation, such as the damage that the commands repair. */
  readonly commands: (world: World, random: Prng) => Commands | Promise<Commands>;
  readonly needs?: Capability;
}

const TABLE = {
  restart: { commands: configuration.restartMembers },
  add: { commands: membership.addMember },
  join: { commands: membership.joinMember },
  replace: { commands: membership.replaceMember },
  remove: { commands: membership.removeMember },
  'change-address': { commands: membership.changeAddress },
  'snapshot-save': { commands: restore.saveSnapshot },
  'snapshot-restore': { commands: restore.restoreSnapshot },
  'backup-restore': { commands: restore.restoreBackup },
  'force-new-cluster': { commands: restore.forceNewCluster },
  defragment: { commands: configuration.defragment },
  'auto-reclaim': { commands: configuration.enableReclaim },
  repair: { commands: damage.repair },
  'accept-damage': { commands: damage.acceptDamage },
  salvage: { commands: damage.salvageMember },
  'enable-auth': { commands: configuration.enableAuth },
  'change-flag': { commands: configuration.changeFlag },
  'enable-tls': { commands: tls.enableTls, needs: 'tls' },
  'enable-certs-dir': { commands: tls.enableCertsDir, needs: 'tls' },
  'renew-certificates': { commands: tls.renewCertificates, needs: 'tls' },
  'revoke-client': { commands: tls.revokeClient, needs: 'tls' },
  'rotate-cas': { commands: tls.rotateCas, needs: 'tls' },
  upgrade: { commands: configuration.upgrade, needs: 'previous' },
  'roll-back': { commands: configuration.rollBack, needs: 'previous' },
  recover: { commands: restore.recover },
  'switch-to-go': { commands: configuration.switchToGo, needs: 'go' },
} as const;

export type ProcedureName = keyof typeof TABLE;
export const PROCEDURES: Readonly<Record<ProcedureName, Procedure>> = TABLE;
