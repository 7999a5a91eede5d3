// Random pairs of states on the real auth store, which applies each request as Go etcd does. Every
// plan is interrupted after each of its steps, and two runs are interleaved.
// Tenants: test/simulation/tenants/access-file.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import {
  guaranteeOf,
  passwordsOf,
  permissionOf,
  randomDocument,
  renamed,
} from '../../../../test/doubles/access-states.js';
import { VirtualTime } from '../../../../test/doubles/virtual-time.js';
import { memoryBackends } from '../../../../test/harness/memory-backend.js';
import { countFrom, SEED } from '../../../../test/harness/run-settings.js';
import { AuthStore } from '../../../auth/auth-store.js';
import { SimpleTokens } from '../../../auth/simple-tokens.js';
import { utf8 } from '../../../base/bytes.js';
import { silentLogger } from '../../../base/log.js';
import { EtcdError } from '../../../client/calls/etcd-error.js';
import { createNodeCrypto } from '../../../host/node/node-crypto.js';
import { createPrng } from '../../../host/prng.js';
import { clusterAccessOf } from './cluster-reader.js';
import { executeStep } from './execution.js';
import { parseAccessFile } from './parser.js';
import { runPlan } from './plan-run.js';
import { planAccess } from './planner.js';

const PAIRS = countFrom('ACCESS_PAIRS', 60, { deep: 3000 });

function storeOf({ roles, users }) {
  const time = new VirtualTime();
  const tokens = new SimpleTokens({ clock: time, crypto: createNodeCrypto() }, 300);
  const auth = new AuthStore({ backend: memoryBackends.open(time), tokens, log: silentLogger });
  for (const [name, permissions] of Object.entries(roles)) {
    auth.addRole(name);
    for (const one of permissions) auth.grantPermission(name, permissionOf(one));
  }
  for (const [name, user] of Object.entries({ ...users, root: { roles: ['root'] } })) {
    auth.addUser(name, undefined, utf8(user['password-env'] ?? ''));
    for (const role of user.roles) auth.grantRole(name, role);
  }
  assert.equal(auth.enable(), undefined);
  return auth;
}

/** The Auth service without Raft and bcrypt. */
function serviceOf(auth) {
  return {
    roleAdd: ({ name }) => auth.addRole(name),
    roleDelete: ({ role }) => auth.deleteRole(role),
    roleGrantPermission: ({ name, perm }) => auth.grantPermission(name, perm),
    roleRevokePermission: ({ role, key, rangeEnd }) => auth.revokePermission(role, key, rangeEnd),
    userAdd: ({ name, options, password }) => auth.addUser(name, options, utf8(password)),
    userDelete: ({ name }) => auth.deleteUser(name),
    userChangePassword: ({ name, password }) => auth.changePassword(name, utf8(password)),
    userGrantRole: ({ user, role }) => auth.grantRole(user, role),
    userRevokeRole: ({ name, role }) => auth.revokeRole(name, role),
  };
}

const fileOf = (document) => parseAccessFile(JSON.stringify(document));
const isTemporary = (role) => role?.startsWith('__auth-apply/');

function optionsOf(auth, document, prunes) {
  const passwords = passwordsOf(document);
  const differs = (name) => auth.hasUser(name) && auth.login(name).hash !== passwords.get(name);
  return { prunes, newPasswords: new Set([...passwords.keys()].filter(differs)) };
}

function planOf(auth, { after, file, prunes = false }) {
  const cluster = clusterAccessOf(
    new Map(auth.roleNames().map((name) => [name, auth.permissionsOf(name)])),
    new Map(auth.userNames().map((name) => [name, auth.rolesOf(name)])),
  );
  const options = optionsOf(auth, after, prunes);
  const input = { cluster, authRevision: auth.revision, file, caller: 'root', ...options };
  return { input, steps: planAccess(input), passwords: passwordsOf(after) };
}

function runnerOf(auth, change, checkStep = () => undefined) {
  const passwords = passwordsOf(change.after);
  const run = (steps) => {
    for (const step of steps) {
      const { revision } = auth;
      assert.equal(executeStep({ rpc: { auth: serviceOf(auth) } }, step, passwords), undefined);
      assert.equal(auth.revision, revision + 1);
      checkStep();
    }
  };
  return { plan: () => planOf(auth, change).steps, run };
}

function start(pair) {
  const auth = storeOf(pair.before);
  const options = optionsOf(auth, pair.after, pair.prunes);
  const { checkStep, checkEnd } = guaranteeOf(auth, pair.after, options);
  return { ...runnerOf(auth, pair, checkStep), checkEnd };
}

function checkPair(pair) {
  const steps = start(pair).plan();
  for (let count = 0; count <= steps.length; count++) {
    const { plan, run, checkEnd } = start(pair);
    run(steps.slice(0, count));
    run(plan());
    checkEnd();
    assert.deepEqual(plan(), []);
  }
  // Runs that each make only one step finish too.
  const { plan, run, checkEnd } = start(pair);
  for (let count = 0; count < 2 * steps.length; count++) run(plan().slice(0, 1));
  checkEnd();
  return steps;
}

test('shared access never lapses and other access never appears, wherever a run is interrupted', () => {
  const random = createPrng(SEED);
  let temporaryCount = 0;
  for (let index = 0; index < PAIRS; index++) {
    const [before, after] = [randomDocument(random), randomDocument(random)];
    const pair = { before, after, prunes: random.below(2) === 0 };
    try {
      const steps = checkPair({ ...pair, file: fileOf(after) });
      if (steps.some(({ role }) => isTemporary(role))) temporaryCount++;
    } catch (cause) {
      throw new Error(`SEED=${SEED}, pair ${index}: ${JSON.stringify(pair)}`, { cause });
    }
  }
  assert.ok(temporaryCount > 0);
});

function merged(one, other) {
  const [roles, users] = ['roles', 'users'].map((part) => ({ ...one[part], ...other[part] }));
  return { roles, users, tenants: {} };
}

/** The user "shared" is in neither file, and has all roles of both teams. */
function startTeams(teams) {
  const before = merged(teams[0].before, teams[1].before);
  before.users.shared = { roles: Object.keys(before.roles) };
  const after = merged(teams[0].after, teams[1].after);
  const auth = storeOf(before);
  const options = { ...optionsOf(auth, after, false), sharedUser: 'shared' };
  const { checkStep, checkEnd } = guaranteeOf(auth, after, options);
  const [a, b] = teams.map((team) => runnerOf(auth, team, checkStep));
  return { auth, a, b, checkEnd };
}

/** Counts the interruptions after which the first team's temporary roles have outlasted the second's run. */
function checkTeams(teams, random) {
  const { length } = startTeams(teams).a.plan();
  let keptCount = 0;
  for (let count = 1; count < length; count++) {
    const { auth, a, b, checkEnd } = startTeams(teams);
    a.run(a.plan().slice(0, count));
    const steps = b.plan();
    const isInterrupted = random.below(2) === 0;
    b.run(isInterrupted ? steps.slice(0, random.below(steps.length + 1)) : steps);
    if (!isInterrupted) {
      assert.deepEqual(b.plan(), []);
      if (auth.roleNames().some(isTemporary)) keptCount++;
    }
    a.run(a.plan());
    b.run(b.plan());
    checkEnd();
  }
  return keptCount;
}

test('a file that names other users does not disturb an interrupted run', () => {
  const random = createPrng(SEED);
  const teamOf = ([before, after]) => ({ before, after, file: fileOf(after) });
  const randomPair = () => [randomDocument(random), randomDocument(random)];
  let keptCount = 0;
  for (let index = 0; index < PAIRS / 3; ) {
    const pair = randomPair();
    // Equal changes need the same temporary roles.
    const otherPair = (random.below(2) === 0 ? pair : randomPair()).map(renamed);
    const teams = [teamOf(pair), teamOf(otherPair)];
    const steps = startTeams(teams).a.plan();
    if (!steps.some(({ role }) => isTemporary(role))) continue;
    try {
      keptCount += checkTeams(teams, random);
    } catch (cause) {
      const input = JSON.stringify([pair, otherPair]);
      throw new Error(`SEED=${SEED}, teams ${index}: ${input}`, { cause });
    }
    index++;
  }
  assert.ok(keptCount > 0);
});

/** A run whose requests each wait for `advance`. It reads the store at its first one. */
function pausedRun(auth, change) {
  const run = { outcome: undefined, staleCount: 0, unseenCount: 0, advance: undefined };
  const pause = () => new Promise((resolve) => Object.assign(run, { advance: resolve }));
  let ownRevision = 0;
  const request = (send) => async (message) => {
    await pause();
    const { revision } = auth;
    const error = send(message);
    run.unseenCount += revision - ownRevision;
    ownRevision = auth.revision;
    if (error?.code) throw new EtcdError(error);
    if (error !== undefined) return error;
    // The other run has made this very change, so the state is the planned one.
    if (auth.revision === revision) run.unseenCount--;
    else if (run.unseenCount > 0) run.staleCount++;
  };
  const service = { ...serviceOf(auth), authStatus: () => ({ authRevision: auth.revision }) };
  const methods = Object.entries(service).map(([name, send]) => [name, request(send)]);
  run.end = pause().then(async () => {
    ownRevision = auth.revision;
    const connection = { rpc: { auth: Object.fromEntries(methods) } };
    run.outcome = await runPlan(connection, planOf(auth, change), () => undefined);
  });
  return run;
}

async function checkOverlap(before, changes, random) {
  const auth = storeOf(before);
  const runs = changes.map((change) => pausedRun(auth, change));
  const switchOdds = [2, 8, 60][random.below(3)];
  for (let index = 0; runs.some(({ outcome }) => outcome === undefined); ) {
    if (runs[index].outcome !== undefined || random.below(switchOdds) === 0) index = 1 - index;
    const run = runs[index];
    if (run.outcome !== undefined) continue;
    run.advance();
    await Promise.race([run.end, setImmediate()]);
    if (run.outcome === undefined) continue;
    assert.equal(run.outcome.kind, run.unseenCount > 0 ? 'overlapped' : 'applied');
    assert.ok(run.staleCount <= 1, `${run.staleCount} changes followed another run's`);
    if (run.outcome.kind === 'applied') assert.deepEqual(planOf(auth, changes[index]).steps, []);
  }
  // Following the message's advice repairs everything.
  for (const change of changes) {
    const { plan, run } = runnerOf(auth, change);
    run(plan());
    assert.deepEqual(plan(), []);
  }
  return runs.map(({ outcome }) => outcome.kind).join();
}

test('a run that another overlaps fails, after at most one more change', async () => {
  const random = createPrng(SEED);
  const outcomes = new Set();
  for (let index = 0; index < 3 * PAIRS; index++) {
    const [before, first, other] = [0, 1, 2].map(() => randomDocument(random));
    const second = [first, other, renamed(other)][index % 3];
    const changes = [first, second].map((after) => ({ after, prunes: random.below(4) === 0 }));
    try {
      const withFiles = changes.map((change) => ({ ...change, file: fileOf(change.after) }));
      outcomes.add(await checkOverlap(before, withFiles, random));
    } catch (cause) {
      const input = JSON.stringify({ before, changes });
      throw new Error(`SEED=${SEED}, overlap ${index}: ${input}`, { cause });
    }
  }
  assert.equal(outcomes.size, 4);
});

test('a grant of a role and its widening do not both succeed, in any order', async () => {
  const state = (keys, roles) => ({
    roles: { r: keys.map((key) => ({ type: 'read', key })) },
    users: { u: { roles, 'password-env': 'x' } },
  });
  const documents = [state(['a'], ['r']), state(['a', 'c'], [])];
  // A run has four parts: the reading, a check, its step and a check.
  for (let order = 0; order < 2 ** 8; order++) {
    const auth = storeOf(state(['a'], []));
    const runs = documents.map((after) => pausedRun(auth, { after, file: fileOf(after) }));
    for (let turn = 0; runs.some(({ outcome }) => outcome === undefined); turn++) {
      runs[turn < 8 ? (order >> turn) & 1 : turn % 2].advance();
      await setImmediate();
    }
    const who = { username: 'u', authRevision: auth.revision };
    if (auth.keyRefusal(who, 'read', 'c', '') === undefined)
      assert.ok(runs.some(({ outcome }) => outcome.kind === 'overlapped'));
  }
});
