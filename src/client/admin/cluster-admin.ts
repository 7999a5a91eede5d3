// Members, alarms and snapshots: `client.members`, `client.alarms` and `client.snapshots`.

import { bytesEqual, EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { saveFile } from '../../host/node/save-file.js';
import { AlarmAction, type Member, newMember } from '../../wire/gen/etcdserverpb.js';
import type { clusterMethods, maintenanceMethods } from '../../wire/gen/methods.js';
import {
  asBoolean,
  asEndpoints,
  asId,
  asName,
  asReference,
  checkOptions,
  oneOf,
  REQUEST_CHECKS,
} from '../calls/arguments.js';
import type { Calls, RequestOptions } from '../calls/calls.js';
import { clientError } from '../calls/etcd-error.js';
import { withJson } from '../calls/printable.js';
import type { Bytes } from '../calls/ownership.js';

/** `AlarmType` numbers them from 1. */
const ALARM_TYPES = ['nospace', 'corrupt'] as const;

export type MemberRef = bigint | { readonly id: bigint };

export interface Alarm {
  readonly memberId: bigint;
  readonly type: 'nospace' | 'corrupt';
}

export class Members {
  private readonly rpc: Calls<typeof clusterMethods>;

  constructor(rpc: Calls<typeof clusterMethods>) {
    this.rpc = rpc;
  }

  async list(
    options?: RequestOptions & { readonly serializable?: boolean | undefined },
  ): Promise<Member[]> {
    const { serializable, ...rest } = checkOptions(options, {
      serializable: asBoolean,
      ...REQUEST_CHECKS,
    });
    return (await this.rpc.memberList({ linearizable: !serializable }, rest)).members.map(withJson);
  }

  async add(
    peerUrls: string | readonly string[],
    options?: RequestOptions & { readonly isLearner?: boolean | undefined },
  ): Promise<Member> {
    const { isLearner, ...rest } = checkOptions(options, {
      isLearner: asBoolean,
      ...REQUEST_CHECKS,
    });
    const request = { peerUrls: asEndpoints(peerUrls, 'peerUrls'), isLearner };
    return withJson((await this.rpc.memberAdd(request, rest)).member ?? newMember());
  }

  async update(
    member: MemberRef | string,
    peerUrls: string | readonly string[],
    options?: RequestOptions,
  ): Promise<void> {
    const request = {
      id: asReference(member, 'member'),
      peerUrls: asEndpoints(peerUrls, 'peerUrls'),
    };
    await this.rpc.memberUpdate(request, options);
  }

  async promote(member: MemberRef | string, options?: RequestOptions): Promise<void> {
    await this.rpc.memberPromote({ id: asReference(member, 'member') }, options);
  }

  async remove(member: MemberRef | string, options?: RequestOptions): Promise<void> {
    await this.rpc.memberRemove({ id: asReference(member, 'member') }, options);
  }
}

export class Alarms {
  private readonly rpc: Calls<typeof maintenanceMethods>;

  constructor(rpc: Calls<typeof maintenanceMethods>) {
    this.rpc = rpc;
  }

  async list(options?: RequestOptions): Promise<Alarm[]> {
    const { alarms } = await this.rpc.alarm({ action: AlarmAction.get }, options);
    return alarms.map(({ memberId, alarm }) =>
      withJson({ memberId, type: ALARM_TYPES[alarm - 1] }),
    );
  }

  async disarm(alarm: Alarm, options?: RequestOptions): Promise<void> {
    const request = {
      action: AlarmAction.deactivate,
      memberId: asId(alarm?.memberId, 'alarm.memberId'),
      alarm: ALARM_TYPES.indexOf(oneOf(ALARM_TYPES)(alarm.type, 'alarm.type')) + 1,
    };
    await this.rpc.alarm(request, options);
  }
}

export class Snapshots {
  private readonly rpc: Calls<typeof maintenanceMethods>;

  constructor(rpc: Calls<typeof maintenanceMethods>) {
    this.rpc = rpc;
  }

  /** The bytes of a snapshot file. The last chunk is its SHA-256 checksum, which is verified. */
  async *stream(options?: RequestOptions): AsyncGenerator<Bytes, void, undefined> {
    const hash = createNodeCrypto().sha256();
    let last: Bytes = EMPTY_BYTES;
    for await (const { blob } of this.rpc.snapshot({}, options)) {
      hash.update(last);
      if (last.length > 0) yield last;
      last = blob;
    }
    if (!bytesEqual(hash.digest(), last)) {
      throw clientError(Code.dataLoss, 'dataLoss', 'the snapshot does not match its checksum');
    }
    yield last;
  }

  /** Writes a file for `etcdutl snapshot restore`. A failure leaves an existing file untouched. */
  async save(path: string, options?: RequestOptions): Promise<void> {
    await saveFile(asName(path, 'path'), this.stream(checkOptions(options)));
  }
}
