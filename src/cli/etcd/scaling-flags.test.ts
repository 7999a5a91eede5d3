// The --join and --read-replica flags, from the command line, the environment and a file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tell } from '../../../test/doubles/told-server.js';

const JOIN = '--join=a:2379,b:2379 --initial-advertise-peer-urls=http://c:2380';

test('invalid combinations name their flags', async () => {
  for (const [flags, error] of [
    ['--join-replace', /--join-replace requires --join/],
    ['--join=a:2379', /requires --initial-advertise-peer-urls/],
    ['--join=a:2379,', /invalid endpoint: ""/],
    [`${JOIN} --initial-cluster=a=http://a:2380`, /combined with --initial-cluster/],
    [`${JOIN} --force-new-cluster`, /combined with --force-new-cluster/],
    [`${JOIN} --join-cert=c.pem`, /--join-cert and --join-key/],
    [`${JOIN} --join-password=p`, /requires --join-user/],
    [`${JOIN} --join-timeout=-1s`, /--join-timeout must not be negative/],
    ['--read-replica-max-lag=9s', /requires --read-replica/],
    ['--read-replica --read-replica-max-lag=1s', /at least 3 election timeouts/],
    ['--read-replica --read-replica-batch-interval=5s', /must not exceed the election timeout/],
  ] as const) {
    const { exitCode, words } = await tell(flags.split(' '));
    assert.equal(exitCode, 1, flags);
    assert.match(words, error);
  }
});

test('the password is used and not logged', async () => {
  for (const { settings, lines } of [
    await tell([...JOIN.split(' '), '--join-user', 'root:hunter2']),
    await tell(JOIN.split(' '), { ETCD_JOIN_USER: 'root:hunter2' }),
    await tell(JOIN.split(' '), { ETCD_JOIN_USER: 'root', ETCD_JOIN_PASSWORD: 'hunter2' }),
  ]) {
    assert.deepEqual(settings?.member.join?.account, { user: 'root', password: 'hunter2' });
    assert.doesNotMatch(lines.join(), /hunter2/);
  }
});

test('a configuration file sets the flags, and the lag follows the election timeout', async () => {
  const file =
    'join: a:1,b:1\ninitial-advertise-peer-urls: http://c:2\nread-replica: true\nelection-timeout: 3000';
  const { settings } = await tell(['--config-file=etcd.yaml'], {}, file);
  assert.deepEqual(settings?.member.join?.endpoints, ['a:1', 'b:1']);
  assert.equal(settings?.member.readReplica?.lagMsMax, 15_000);
});
