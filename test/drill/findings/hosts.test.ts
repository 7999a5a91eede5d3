// Findings whose cause is outside etcd. The test runs the printed commands, which show the cause,
// and then does what the finding's text asks for.

import assert from 'node:assert/strict';
import { restart, stop } from '../operator/actions.js';
import type { Host } from '../operator/host.js';
import { scenario } from './cluster.js';

scenario('a member advertises a wrong client URL', { voters: 3 }, async (cluster) => {
  const [a, , c] = cluster.hosts;
  const wrong = c.url('client', 'http', 1);
  await cluster.run(...restart(c, { once: { 'advertise-client-urls': wrong } }));
  const flags = ['--endpoints', a.clientUrl];
  const finding = await cluster.finds(/Member m3 .* connected to its peers but did not/, ...flags);
  assert.ok((await cluster.follow(finding)).includes(wrong));
  await cluster.run(...restart(c));
  await cluster.untilHealthy(...flags);
  await cluster.assertRecovered();
});

scenario('all members advertise the same client URL', { voters: 3 }, async (cluster) => {
  const [a, b, c] = cluster.hosts;
  // On a member's host, its own member responds at a loopback URL. Elsewhere, none does.
  for (const shared of [a.clientUrl, a.url('client', 'http', 1)]) {
    const once = { 'advertise-client-urls': shared };
    for (const host of [a, b, c]) await cluster.run(...restart(host, { once }));
    const flags = ['--endpoints', a.clientUrl];
    await cluster.untilHealthy(...flags);
    await cluster.finds(
      /info quorum: Not checked: .* Member m3 .* several members advertise/,
      ...flags,
    );
    await cluster.kill(c);
    await cluster.finds(/warning quorum: Member m3 .* is unreachable/, ...flags);
    await cluster.start([c]);
  }
});

scenario(
  'wrong peer URLs cut a member off, so that it lags and cannot vote',
  { voters: 3 },
  async (cluster) => {
    const [a, b, c] = cluster.hosts;
    const [oldUrl, newUrl] = [0, 1].map((at) => (host: Host) => host.url('peer', 'http', at));
    const ids = new Map<Host, string>();
    for (const host of [a, b, c]) ids.set(host, await cluster.idOf(host));
    const update = (host: Host, url: string) =>
      cluster.etcdctl(
        `member update ${ids.get(host)} --peer-urls ${url} --endpoints ${a.clientUrl}`,
      );
    const listenAt = async (urlsOf: (host: Host) => string) => {
      await cluster.kill(a, b);
      await cluster.start([a, b], (host) => ({ 'listen-peer-urls': urlsOf(host) }));
    };
    // While c is frozen, a and b move, and c gets a URL at which it does not listen.
    c.run.process.kill('SIGSTOP');
    await listenAt((host) => `${oldUrl(host)},${newUrl(host)}`);
    for (const host of [c, b, a]) await update(host, newUrl(host));
    await listenAt(newUrl);
    c.run.process.kill('SIGCONT');
    await Promise.all(Array.from({ length: 120 }, () => cluster.client.kv.put('counter', '')));

    const { findings } = await cluster.finds(/Member m3 .* is cut off from the leader/);
    const outputOf = (pattern: RegExp) =>
      cluster.follow(findings.find(({ message }) => pattern.test(message)));
    assert.ok((await outputOf(/is cut off/)).includes(newUrl(c)));
    assert.ok((await outputOf(/next failure stops/)).includes(newUrl(c)));
    assert.match(await outputOf(/entries behind/), /no leader/);

    await cluster.kill(a);
    const leaderless = await cluster.finds(/critical quorum: No leader: 2 of 3/);
    assert.doesNotMatch(JSON.stringify(leaderless.findings), /etcdutl recover/);
    await cluster.start([a]);
    await update(c, oldUrl(c));
    await cluster.assertRecovered();
    await cluster.follow(leaderless);
  },
);

scenario('the only endpoint is down', { voters: 1 }, async (cluster) => {
  const [a] = cluster.hosts;
  await cluster.run(stop(a));
  const finding = await cluster.finds(/critical endpoints: .* is unreachable/);
  await cluster.start([a]);
  assert.match(await cluster.follow(finding), /started, m1,/);
  await cluster.assertRecovered();
});
