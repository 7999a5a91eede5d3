// The recovery and the replacement of DISASTER_RECOVERY.md under a real systemd, with TLS and authentication.
// Each data directory is a mount point. m1 has variables, m2 a configuration file, and m3 flags and a WAL volume.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../harness/eventually.js';
import { ROOT } from '../../harness/oracles.js';
import { bootSystemd, skipWithoutSystemd, UNITS } from '../../harness/systemd.js';

const UNIT = readFileSync(join(ROOT, 'packaging', 'etcd.service'), 'utf8');
const ALL = [1, 2, 3];
const endpointOf = (n) => `127.0.0.1:${n}2379`;
const walOf = (n) => (n === 3 ? '--wal-dir /var/lib/wal' : '');

function configurationOf(n) {
  const settings = Object.entries({
    name: `m${n}`,
    'data-dir': `/var/lib/m${n}`,
    'advertise-address': endpointOf(n),
    'certs-dir': `/etc/pki/members/m${n}`,
    'initial-cluster': ALL.map((one) => `m${one}=https://127.0.0.1:${one}2380`).join(),
  });
  const lines = (format) => settings.map(([key, value]) => format(key, value));
  const variable = (key, value) => `ETCD_${key.toUpperCase().replaceAll('-', '_')}=${value}`;
  return [
    { m1: lines(variable) },
    {
      m2: ['ETCD_CONFIG_FILE=/etc/default/m2.yml'],
      'm2.yml': lines((key, value) => `${key}: ${value}`),
    },
    { m3: [`DAEMON_ARGS=${lines((key, value) => `--${key}=${value}`).join(' ')} ${walOf(3)}`] },
  ][n - 1];
}

test('recovery and replacement under systemd', { skip: skipWithoutSystemd() }, async (t) => {
  const sh = await bootSystemd(t);
  const write = (path, text) => sh(`cat > ${path} <<'END'\n${text}\nEND`);
  const etcdctl = (n, line) =>
    sh(`etcdctl --certs-dir /etc/pki/clients/root --endpoints ${endpointOf(n)} ${line}`);
  const joinLine = (n, through, flags = '') =>
    `echo secret | etcdctl member join --endpoints ${endpointOf(through)} --data-dir /var/lib/m${n} ${walOf(n)} --certs-dir /etc/pki/members/m${n} --user root ${flags}`;
  const recoverLine = (n) => `etcdutl recover --in-place /var/lib/m${n} ${walOf(n)}`;
  const whileStopped = (n, line) =>
    sh(`systemctl stop m${n}; ${line}; timeout 90 systemctl start m${n}`);

  sh(`echo etcd:x:500:500::/:/bin/false >> /etc/passwd; echo etcd:x:500: >> /etc/group
    ln -sf /opt/etcd/bin/etcdutl /usr/local/bin/
    cd /etc; etcdutl certs init m1=127.0.0.1 m2=127.0.0.1 m3=127.0.0.1; chown -R etcd: pki
    for name in m1 m2 m3 wal; do
      mkdir /var/lib/$name; mount -t tmpfs -o uid=500,gid=500,mode=700 tmpfs /var/lib/$name
      mkdir -m 700 /var/lib/$name/lost+found
    done`);
  for (const n of ALL) {
    const unit = UNIT.replace('=-/etc/default/etcd', `=/etc/default/m${n}`);
    write(
      `${UNITS}/m${n}.service`,
      unit.replace('StateDirectory=etcd', `StateDirectory=m${n} wal`),
    );
    for (const [name, lines] of Object.entries(configurationOf(n)))
      write(`/etc/default/${name}`, lines.join('\n'));
  }
  sh('systemctl daemon-reload; timeout 90 systemctl start m1 m2 m3');
  for (const line of ['user add root:secret', 'auth enable']) etcdctl(1, line);

  for (const [round, survivor] of [1, 1, 2, 2, 3, 3].entries()) {
    await t.test(`round ${round + 1}: m${survivor} survives`, async () => {
      const others = ALL.filter((n) => n !== survivor);
      const units = others.map((n) => `m${n}`).join(' ');
      etcdctl(survivor, `put round ${round}`);
      sh(`systemctl kill --signal KILL ${units}; systemctl stop ${units}; : > /log`);
      whileStopped(survivor, recoverLine(survivor));
      sh(`systemctl reset-failed; timeout 60 systemctl start ${units} || true`);
      await eventually(() => assert.ok(sh('grep -c "continues this cluster after" /log') >= 2));
      sh('sleep 3');
      assert.doesNotMatch(sh(`systemctl is-active ${units} || true`), /^activ/m);
      for (const n of others) whileStopped(n, joinLine(n, survivor));
      assert.doesNotMatch(whileStopped(survivor, joinLine(survivor, others[0], '2>&1')), /Warning/);
      for (const n of ALL) assert.equal(etcdctl(n, 'get round --print-value-only'), `${round}`);
      assert.equal(etcdctl(1, 'member list').match(/, started, m.*false$/gm).length, 3);
      assert.equal(sh('find /var/lib/m? /var/lib/wal ! -user etcd ! -name lost+found'), '');
    });
  }

  await t.test(
    'a running member is recognized at its TLS port, and a lost volume is replaced',
    () => {
      assert.throws(
        () => sh(joinLine(2, 1, '--data-dir /var/lib/typo --name m2')),
        /still running/,
      );
      whileStopped(2, `rm -r /var/lib/m2/member; ${joinLine(2, 1, '--name m2')}`);
      assert.equal(etcdctl(2, 'get round --print-value-only'), '5');
    },
  );

  await t.test('the service can write a directory that member join has created as root', () => {
    sh("sed -i 's|/var/lib/m2|&/new/data|' /etc/default/m2.yml");
    whileStopped(2, joinLine(2, 1, '--data-dir /var/lib/m2/new/data --name m2'));
    assert.equal(etcdctl(2, 'get round --print-value-only'), '5');
  });

  await t.test('too little space is found before anything moves', () => {
    sh('systemctl stop m3');
    const files = () => sh('find /var/lib/m3 /var/lib/wal | sort');
    const before = files();
    for (const volume of ['/var/lib/m3', '/var/lib/wal']) {
      sh(`mount -o remount,size=$(($(du -sm ${volume} | cut -f1) + 20))m ${volume}`);
      for (const line of [recoverLine(3), joinLine(3, 1)])
        assert.throws(() => sh(line), new RegExp(`does not fit .* disk space in ${volume}`));
      sh(`mount -o remount,size=4g ${volume}`);
    }
    assert.equal(files(), before);
    sh('timeout 90 systemctl start m3');
  });

  await t.test('on a full volume, defrag names the old data, which can be moved', () => {
    const advice = /move unused files .*member\/replaced-\*/;
    sh('mount -o remount,size=$(($(du -sm /var/lib/m1 | cut -f1) + 1))m /var/lib/m1');
    sh('cat /dev/zero > /var/lib/m1/other || true');
    assert.throws(() => etcdctl(1, 'defrag'), advice);
    sh('mv /var/lib/m1/member/replaced-* /root');
    etcdctl(1, 'defrag');
  });
});
