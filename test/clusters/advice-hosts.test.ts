// Findings whose cause is outside etcd. The test runs the printed commands, which show the cause
// or ease it, and then does what the finding's text asks for.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { delayCalls } from '../harness/disks/disk-fault.js';
import { freePort } from '../harness/member-process.js';
import { Authority } from '../harness/authority.js';
import { World } from '../harness/advice-world.js';
import { requireTool } from '../harness/required-tools.js';

const FAST = '--command-timeout=2s --dial-timeout=1s';

describe('advice on hosts', { concurrency: 3 }, () => {
  test('a member advertises a wrong client URL', async (t) => {
    const world = await World.start(t, 3);
    const { operator, members } = world;
    const wrong = `http://127.0.0.1:${await freePort()}`;
    await members[2].stop();
    await members[2].start([`--advertise-client-urls=${wrong}`]);
    const flags = `${FAST} --endpoints=${members[0].clientUrl}`;
    const finding = await operator.finds(/Member c .* connected to its peers but did not/, flags);
    assert.ok((await operator.follow(finding)).includes(wrong));
    await members[2].stop();
    await members[2].start();
    await operator.untilHealthy(flags);
    await world.assertRecovered();
  });

  test('wrong peer URLs cut a member off, so that it lags and cannot vote', async (t) => {
    const world = await World.start(t, 3);
    const { operator, members } = world;
    const [a, b, c] = members;
    const ids = await Promise.all(members.map((member) => world.idOf(member)));
    const urls = [];
    for (const _ of members) urls.push(`http://127.0.0.1:${await freePort()}`);
    const update = (at, url) =>
      operator.run(
        `etcdctl member update ${ids[at]} --peer-urls ${url} --endpoints ${a.clientUrl}`,
      );
    const restart = async (flagsOf) => {
      await Promise.all([a, b].map((member) => member.kill9()));
      await Promise.all([a, b].map((member, at) => member.start(flagsOf(at))));
    };
    // While c is frozen, a and b move, and c gets a URL at which it does not listen.
    process.kill(c.pid, 'SIGSTOP');
    await restart((at) => [`--listen-peer-urls=${members[at].peerUrl},${urls[at]}`]);
    for (const at of [2, 1, 0]) await update(at, urls[at]);
    const moved = (at) => [`--listen-peer-urls=${urls[at]}`];
    await restart(moved);
    process.kill(c.pid, 'SIGCONT');
    const client = world.clientOf();
    await Promise.all(Array.from({ length: 120 }, () => client.kv.put('counter', '')));

    const { findings } = await operator.finds(/Member c .* is cut off from the leader/);
    const outputOf = (pattern) =>
      operator.follow(findings.find(({ message }) => pattern.test(message)));
    assert.ok((await outputOf(/is cut off/)).includes(urls[2]));
    assert.ok((await outputOf(/next failure stops/)).includes(urls[2]));
    assert.match(await outputOf(/entries behind/), /no leader/);

    await a.kill9();
    const leaderless = await operator.finds(/critical quorum: No leader: 2 of 3/, FAST);
    assert.doesNotMatch(JSON.stringify(leaderless.findings), /force-new-cluster/);
    await a.start(moved(0));
    await update(2, c.peerUrl);
    await world.assertRecovered();
    await operator.follow(leaderless);
  });

  test('the only endpoint is down', async (t) => {
    const world = await World.start(t, 1);
    await world.members[0].stop();
    const finding = await world.operator.finds(/critical endpoints: .* is unreachable/, FAST);
    await world.members[0].start();
    assert.match(await world.operator.follow(finding), /started, a,/);
    await world.assertRecovered();
  });

  test('a certificate expires soon', async (t) => {
    const world = await World.start(t, 1);
    const { operator, members } = world;
    const authority = new Authority(operator.folder);
    const subject = { subject: '/CN=etcd', extensions: ['subjectAltName=IP:127.0.0.1'] };
    const { cert, key } = authority.issue('old', { ...subject, isDue: true });
    const url = `https://127.0.0.1:${await freePort()}`;
    await members[0].stop();
    await members[0].start([
      `--listen-client-urls=${members[0].clientUrl},${url}`,
      ...[`--cert-file=${cert}`, `--key-file=${key}`],
    ]);
    const flags = `--endpoints=${url} --insecure-skip-tls-verify`;
    const finding = await operator.finds(/certificates: The certificate of https.* expires/, flags);
    const renewed = join(operator.folder, 'renewed.pem');
    await operator.run(`openssl x509 -in ${cert} -signkey ${key} -days 90 -out ${renewed}`);
    operator.placeholders = { NEW_CERTIFICATE: renewed, FILE: cert };
    await operator.follow(finding);
    await operator.untilHealthy(flags);
    await world.assertRecovered();
  });

  test('a disk is slow', { skip: requireTool('strace') }, async (t) => {
    const world = await World.start(t, 1);
    const { operator, members } = world;
    const [{ pid, dataDir }] = members;
    const paths = [join(dataDir, 'member', 'snap', 'db')];
    await delayCalls(t, pid, { calls: 'fdatasync', paths }, 140);
    const client = world.clientOf();
    const writer = setInterval(() => client.kv.put('load', '').catch(() => undefined), 50);
    const finding = await operator.finds(/warning disk/).finally(() => clearInterval(writer));
    // A new process has a fast disk.
    await members[0].kill9();
    await members[0].start();
    operator.placeholders = { PROCESS_ID: String(members[0].pid) };
    await operator.follow(finding);
    assert.match(await operator.run(`ionice -p ${members[0].pid}`), /best-effort: prio 0/);
    await world.assertRecovered();
  });
});
