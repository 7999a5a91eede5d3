// What members may do for whom, judged against the log: users, roles and alarms follow from its
// entries alone (auth-model.ts), so the state behind each entry is known, whoever has applied it.
//
//   entries    one whose author had no right to it, or that needs space under the alarm NOSPACE,
//              changes no key
//   answers    leave a member only for who had the right by the entry that it has applied last; who
//              had it is not refused
//   events     leave a member only for a user that has the permission and the password of its login,
//              whether the member applied a removal or received it in a snapshot; only a watcher
//              without the permission is cancelled, and it gets no progress
//   logins     succeed with the password of that moment, and with no other one; a token ends with
//              its password, its user, and when authentication is turned off
//   databases  hold the users, roles and alarms of their entry at each start
//
// Where a member need not look again before it answers, one of the entries from the arrival of the
// request to its answer must do.

import { Errors } from '../../base/errors.js';
import { fromLatin1, latin1, readU64BigEndian } from '../../base/bytes.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { isPasswordOf } from '../world/memory-passwords.js';
import type { Raft } from '../../raft/raft.js';
import type { Backend } from '../../storage/backend/backend.js';
import { decodeRole, decodeUser, type Permission } from '../../wire/gen/authpb.js';
import {
  AlarmAction,
  type AlarmRequest,
  AlarmType,
  decodeAlarmMember,
  decodeAlarmRequest,
  decodeAlarmResponse,
  decodeAuthenticateRequest,
  decodeAuthenticateResponse,
  decodeDeleteRangeRequest,
  decodeInternalRaftRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  decodeWatchRequest,
  decodeWatchResponse,
  newRangeRequest,
  type RequestOp,
} from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import {
  type AuthState,
  type AuthUser,
  authAfter,
  hasRights,
  isRoot,
  type KeyNeed,
  keyNeeds,
  NO_USERS,
} from './auth-model.js';
import type { MemberView } from './checkers.js';
import type { AskedCall, DirectAnswer } from '../world/direct-call.js';
import { violation } from '../violation.js';

/** What holds behind an entry, until the next one of these. */
interface Moment {
  readonly index: number;
  readonly auth: AuthState;
  /** `member type`, ascending. */
  readonly alarms: readonly string[];
}

interface Login {
  readonly username: string;
  readonly index: number;
}

const ALARM = '/etcdserverpb.Maintenance/Alarm';
const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';

/** Who calls these needs rights on keys; all others are root's. */
const KEY_METHODS: Readonly<Record<string, (bytes: Uint8Array) => Partial<RequestOp>>> = {
  '/etcdserverpb.KV/Range': (bytes) => ({ requestRange: decodeRangeRequest(bytes) }),
  '/etcdserverpb.KV/Put': (bytes) => ({ requestPut: decodePutRequest(bytes) }),
  '/etcdserverpb.KV/DeleteRange': (bytes) => ({
    requestDeleteRange: decodeDeleteRangeRequest(bytes),
  }),
  '/etcdserverpb.KV/Txn': (bytes) => ({ requestTxn: decodeTxnRequest(bytes) }),
  '/etcdserverpb.Watch/Watch': (bytes) => ({
    requestRange: newRangeRequest(decodeWatchRequest(bytes).createRequest),
  }),
};
/** Anybody who is somebody may look at these. */
const OPEN_METHODS: readonly string[] = ['/etcdserverpb.Cluster/MemberList'];

export class AccessRules {
  private readonly moments: Moment[] = [{ index: 0, auth: NO_USERS, alarms: [] }];
  private readonly crypto = createNodeCrypto();
  private lastIndex = 0;
  /** Entries that change no key, and why. */
  private readonly barred = new Map<number, string>();
  private readonly logins = new Map<string, Login>();
  /** Members may run out of space; otherwise only an alarm may say that there is none. */
  private readonly isBounded: boolean;

  constructor(options: { readonly isBounded: boolean }) {
    this.isBounded = options.isBounded;
  }

  /** Learns what is committed from what a member's core hands out to be applied. */
  observe(raft: Raft): void {
    const ready = raft.ready.bind(raft);
    raft.ready = () => {
      const output = ready();
      for (const entry of output.apply?.entries ?? []) this.committed(entry);
      return output;
    };
  }

  private committed({ index, type, data }: Entry): void {
    if (index <= this.lastIndex) return;
    this.lastIndex = index;
    if (type === EntryType.confChange || data === undefined || data.length === 0) return;
    const request = decodeInternalRaftRequest(data);
    const { put, deleteRange, txn, alarm, header } = request;
    const { auth, alarms } = this.now;
    if (put !== undefined || deleteRange !== undefined || txn !== undefined) {
      const operation = { requestPut: put, requestDeleteRange: deleteRange, requestTxn: txn };
      const isFull = alarms.some((each) => each.endsWith(` ${AlarmType.nospace}`));
      const { username = '', authRevision = 0 } = header ?? {};
      if (isFull && needsSpace(operation)) this.barred.set(index, 'there is no space');
      else if (!auth.isEnabled) return;
      else if (authRevision < auth.revision) {
        this.barred.set(index, `revision ${auth.revision} of the users is newer than its author`);
      } else if (!hasRights(auth, username, keyNeeds(operation))) {
        this.barred.set(index, `${username} may not do that`);
      }
      return;
    }
    const authNow = authAfter(auth, request, index);
    const alarmsNow = alarm === undefined ? alarms : alarmsAfter(alarms, alarm);
    if (authNow === auth && alarmsNow === alarms) return;
    this.moments.push({ index, auth: authNow, alarms: alarmsNow });
  }

  // ------------------------------------------------------------------------------- the members

  /** A revision becomes readable. */
  published(view: MemberView): void {
    const index = view.appliedIndex() + 1;
    const reason = this.barred.get(index);
    if (reason !== undefined) violation(`entry ${index} changes keys, and ${reason}`);
  }

  /** The drive was read. */
  restored(view: MemberView): void {
    const index = view.consistentIndex();
    const { auth, alarms } = this.at(index);
    const expected = textOf(auth, alarms);
    const found = textOfDatabase(view.backend());
    if (found === expected) return;
    violation(`the users or alarms behind entry ${index} are ${found}, not ${expected}`);
  }

  /** HOT: an answer leaves. */
  answered(call: AskedCall, answer: DirectAnswer, view: MemberView): void {
    const index = view.appliedIndex();
    const last = this.at(index);
    if (view.authRevision() !== last.auth.revision) {
      violation(
        `revision ${view.authRevision()} of the users behind entry ${index}, ` +
          `not ${last.auth.revision}`,
      );
    }
    const meanwhile = this.between(call.arrivedIndex, last);
    if (answer.message === Errors.noSpace.message) this.checkFull(meanwhile, index);
    if (call.path === AUTHENTICATE) this.checkLogin(call, answer, index, meanwhile);
    else if (meanwhile.every(({ auth }) => auth.isEnabled)) {
      this.checkRights(call, answer, meanwhile);
    } else if (answer.message === Errors.permissionDenied.message && !last.auth.isEnabled) {
      violation(`${call.path} is refused behind entry ${index}, where everybody may do all`);
    }
    if (call.path === ALARM && answer.message === '') this.checkAlarms(call, answer, last);
  }

  /** A message of an established watch leaves. Its token need not be valid any more. */
  streamed(call: AskedCall, message: Uint8Array, view: MemberView): void {
    const { auth, index } = this.at(view.appliedIndex());
    const login = this.logins.get(call.token ?? '');
    const { username = 'nobody', index: loginIndex = 0 } = login ?? {};
    const hasPassword =
      auth.users.get(username)?.hash === this.at(loginIndex).auth.users.get(username)?.hash;
    const needs = keyNeeds(KEY_METHODS[call.path](call.bytes));
    const mayRead = !auth.isEnabled || (hasPassword && hasRights(auth, username, needs));
    const { events, canceled, cancelReason } = decodeWatchResponse(message);
    if (!mayRead && events.length > 0)
      violation(`${username} receives events without access after entry ${index}`);
    // A client that has to log in again first learns the revision from which it resumes.
    const isLoggedIn = (): boolean =>
      hasPassword &&
      this.between(call.arrivedIndex, this.at(index)).every((one) => one.auth.isEnabled);
    if (!mayRead && !canceled && isLoggedIn())
      violation(`${username} receives progress without access after entry ${index}`);
    if (mayRead && cancelReason !== '')
      violation(
        `${username} has access after entry ${index}, and loses a watcher: ${cancelReason}`,
      );
  }

  private checkRights(call: AskedCall, answer: DirectAnswer, meanwhile: readonly Moment[]): void {
    const isAnswered = answer.message === '';
    if (!isAnswered && answer.message !== Errors.permissionDenied.message) return;
    const needs = KEY_METHODS[call.path]?.(call.bytes);
    const keys = needs && keyNeeds(needs);
    // Who reads is looked at when the answer is there. A write was judged by its entry, and others
    // may be applied before a long one is answered.
    const isRead = keys?.every(({ right }) => right === 'read') === true;
    const moments = isRead ? meanwhile.slice(-1) : meanwhile;
    const may = moments.map((moment) => this.mayCall(call, keys, moment.auth));
    const who = this.logins.get(call.token ?? '')?.username ?? 'nobody';
    const { index = 0 } = moments.at(-1) ?? {};
    const what = `${call.path} ${JSON.stringify(keys ?? [])} behind entry ${index}`;
    if (isAnswered && !may.includes(true)) violation(`${who} may not, and does: ${what}`);
    if (!isAnswered && !may.includes(false)) violation(`${who} may, and is refused: ${what}`);
  }

  private mayCall(
    { path, token }: AskedCall,
    keys: readonly KeyNeed[] | undefined,
    auth: AuthState,
  ): boolean {
    const login = this.logins.get(token ?? '');
    if (login === undefined || login.index < auth.offIndex) return false;
    const user = auth.users.get(login.username);
    if (user === undefined || login.index < user.sinceIndex) return false;
    if (keys !== undefined) return hasRights(auth, login.username, keys);
    return OPEN_METHODS.includes(path) || isRoot(auth, login.username);
  }

  private checkLogin(
    { bytes }: AskedCall,
    answer: DirectAnswer,
    index: number,
    meanwhile: readonly Moment[],
  ): void {
    const { name, password } = decodeAuthenticateRequest(bytes);
    const isRight = ({ auth }: Moment): boolean =>
      isPasswordOf(this.crypto, password, auth.users.get(name)?.hash ?? '');
    if (answer.message === '') {
      if (!isRight(this.at(index))) {
        violation(`${name} logs in at entry ${index} with ${password}, which is wrong`);
      }
      const { token } = decodeAuthenticateResponse(answer.bytes);
      this.logins.set(token, { username: name, index });
    } else if (answer.message === Errors.authFailed.message && meanwhile.every(isRight)) {
      violation(`${name} cannot log in at entry ${index} with ${password}, which is right`);
    }
  }

  private checkFull(meanwhile: readonly Moment[], index: number): void {
    if (this.isBounded || meanwhile.some(({ alarms }) => alarms.length > 0)) return;
    violation(`a member has no space behind entry ${index}, and nobody has raised an alarm`);
  }

  private checkAlarms({ bytes }: AskedCall, answer: DirectAnswer, { index, alarms }: Moment): void {
    if (decodeAlarmRequest(bytes).action !== AlarmAction.get) return;
    const told = decodeAlarmResponse(answer.bytes).alarms.map(alarmName).sort();
    if (told.join() === alarms.join()) return;
    violation(`the alarms behind entry ${index} are ${alarms.join()}, and not ${told.join()}`);
  }

  // ------------------------------------------------------------------------------------ the log

  private get now(): Moment {
    return this.moments.at(-1) as Moment;
  }

  private at(index: number): Moment {
    return this.moments.findLast((moment) => moment.index <= index) as Moment;
  }

  /** Everything that held between an entry and the last one. */
  private between(index: number, last: Moment): readonly Moment[] {
    const first = this.at(index);
    if (first === last) return [last];
    return this.moments.slice(this.moments.indexOf(first), this.moments.indexOf(last) + 1);
  }
}

function needsSpace({ requestPut, requestTxn }: Partial<RequestOp>): boolean {
  if (requestTxn === undefined) return requestPut !== undefined;
  return [...requestTxn.success, ...requestTxn.failure].some(needsSpace);
}

function alarmName({ memberId, alarm }: Pick<AlarmRequest, 'memberId' | 'alarm'>): string {
  return `${memberId.toString(16)} ${alarm}`;
}

function alarmsAfter(alarms: readonly string[], request: AlarmRequest): readonly string[] {
  const name = alarmName(request);
  const isRaised = alarms.includes(name);
  if (request.action === AlarmAction.activate && !isRaised) return [...alarms, name].sort();
  if (request.action !== AlarmAction.deactivate || !isRaised) return alarms;
  return alarms.filter((each) => each !== name);
}

/** Both sides of a comparison: what the log says, and what a database holds. */
function textOf(
  { isEnabled, revision, users, roles }: Omit<AuthState, 'offIndex'>,
  alarms: readonly string[],
): string {
  const usersText = [...users].map(([name, { hash, roles: his }]) => [name, hash, his]).sort();
  const rolesText = [...roles].map(([name, given]) => [name, given.map(permissionText).sort()]);
  return JSON.stringify([isEnabled, revision, usersText, rolesText.sort(), alarms]);
}

function permissionText({ key, rangeEnd, permType }: Permission): string {
  return JSON.stringify([key, rangeEnd, permType]);
}

function textOfDatabase(backend: Pick<Backend, 'get' | 'scan'>): string {
  const users = new Map<string, AuthUser>();
  const roles = new Map<string, readonly Permission[]>();
  const alarms: string[] = [];
  backend.scan('authUsers', '', undefined, (key, value) => {
    const user = decodeUser(value.slice());
    users.set(key, { hash: latin1(user.password), roles: user.roles, sinceIndex: 0 });
    return true;
  });
  backend.scan('authRoles', '', undefined, (key, value) => {
    roles.set(key, decodeRole(value.slice()).keyPermission);
    return true;
  });
  backend.scan('alarm', '', undefined, (key) => {
    alarms.push(alarmName(decodeAlarmMember(fromLatin1(key))));
    return true;
  });
  const revision = backend.get('auth', 'authRevision');
  const state = {
    isEnabled: backend.get('auth', 'authEnabled')?.[0] === 1,
    revision: revision === undefined ? 1 : readU64BigEndian(revision, 0),
  };
  return textOf({ ...state, users, roles }, alarms.sort());
}
