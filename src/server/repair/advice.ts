// The message with which a damaged member stops: the damage, and the operator's next commands.

import { shellWord } from '../../client/admin/doctor/wording.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Damage } from '../../storage/data-damage.js';

/** `refusal`: why --auto-repair did not act. */
export function damageAdvice(
  { part, detail }: Damage,
  member: MemberOptions,
  refusal?: string,
): string {
  const walDir = member.walDir === undefined ? '' : ` --wal-dir ${shellWord(member.walDir)}`;
  const place = `--data-dir ${shellWord(member.dataDir)}${walDir}`;
  const accept =
    part === 'database'
      ? `, or start on the damaged values after \`etcdutl accept-damage ${place}\``
      : '';
  return [
    detail,
    refusal === undefined
      ? 'If the other members are healthy, start this one with --auto-repair'
      : `--auto-repair cannot proceed: ${refusal}`,
    `\`etcdutl check ${place}\` lists all damage`,
    `Without a healthy copy, restore a backup or run \`etcdutl salvage ${place} OUT.db\`${accept}`,
  ].join('. ');
}
