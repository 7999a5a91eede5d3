// The deb on a machine that already has etcd: Debian's real packages, or an installation by hand.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { releaseFolder, run } from '../../harness/installed-package.js';
import { requireTool } from '../../harness/required-tools.js';
import { skipWithoutSystemd, UNITS } from '../../harness/systemd.js';
import { APT, assertStartRefused, bootMachine, DEB, manualCommand, property } from './machine.js';

const skip = skipWithoutSystemd() || requireTool('go') || requireTool('apt-get');
const INSTALL = `${APT} install /root/${DEB}`;
const INSTALL_DEBIAN = `${APT} install /root/etcd-server_* /root/etcd-client_*`;
const START = manualCommand('systemctl reenable');
const DEBIAN_DIRECTORY = 'ETCD_DATA_DIR=/var/lib/etcd/default';

const configure = (sh, line) => sh(`echo ${line} >> /etc/default/etcd`);
const assertHasKey = (sh) => assert.equal(sh('etcdctl get key'), 'key\nvalue');

async function bootWithDebianEtcd(t) {
  const folder = temporaryFolder(t, 'debian');
  run('apt-get', ['download', 'etcd-server', 'etcd-client'], folder);
  const debian = readdirSync(folder).map((name) => join(folder, name));
  const sh = await bootMachine(t, [join(releaseFolder(), DEB), ...debian]);
  sh(`${INSTALL_DEBIAN}; systemctl start etcd; etcdctl put key value`);
  return sh;
}

test("replacing Debian's packages", { skip }, async (t) => {
  const sh = await bootWithDebianEtcd(t);
  configure(sh, 'ETCD_NAME=kept');

  await t.test('dpkg alone overwrites nothing', () => {
    assert.throws(() => sh(`dpkg -i /root/${DEB}`), /etcd-ts conflicts with etcd-/);
    assert.match(sh('etcd --version'), /Version: 3\.4/);
    assertHasKey(sh);
  });

  await t.test('apt removes the server, keeps the configuration and starts nothing', () => {
    assert.match(sh(INSTALL), /Removing etcd-server.*ETCD_DATA_DIR=\/var\/lib\/etcd\/default/s);
    assert.equal(sh('tail -1 /etc/default/etcd'), 'ETCD_NAME=kept');
    assert.equal(property(sh, 'ActiveState'), 'inactive');
    assert.equal(property(sh, 'UnitFileState'), 'enabled');
  });

  await t.test('the member starts only on its data', async () => {
    await assertStartRefused(sh, /no data directory is configured; found data in .*etcd\/default/);
    configure(sh, 'ETCD_DATA_DIR=/var/lib/etcd');
    await assertStartRefused(sh, /has no data, but there is data in .*etcd\/default/);
    configure(sh, DEBIAN_DIRECTORY);
    sh(START);
    assertHasKey(sh);
  });

  await t.test(
    'a purge of etcd-server keeps the data, the user, the configuration and the unit',
    () => {
      sh('systemctl stop etcd');
      assert.match(sh(`${APT} purge etcd-server`), /Purging configuration files for etcd-server/);
      assert.equal(sh('systemctl is-enabled etcd'), 'enabled');
      sh('timeout 60 systemctl start etcd');
      assertHasKey(sh);
      assert.match(sh('etcdctl member list'), /kept/);
    },
  );

  await t.test('etcd-client comes and goes beside the member', () => {
    const state = () => [property(sh, 'MainPID'), sh('etcdctl version')];
    const before = state();
    sh(`${APT} purge etcd-client; ${APT} install /root/etcd-client_*`);
    assert.deepEqual(state(), before);
  });

  await t.test('a directory outside the sandbox gets advice', async () => {
    sh('install -d -o etcd /srv/etcd /srv/etcd/member');
    configure(sh, 'ETCD_DATA_DIR=/srv/etcd');
    await assertStartRefused(sh, /EROFS.*ReadWritePaths/);
  });

  await t.test('/var/lib/etcd can be a symbolic link', () => {
    configure(sh, DEBIAN_DIRECTORY);
    sh(`mv /var/lib/etcd /srv/moved; ln -s /srv/moved /var/lib/etcd; dpkg -i /root/${DEB}`);
    sh(START);
    assertHasKey(sh);
  });

  await t.test('an empty start needs the consent that the error names', () => {
    configure(sh, 'ETCD_DATA_DIR=/var/lib/etcd');
    sh(`install -d -o etcd /var/lib/etcd/member; ${START}`);
    assert.equal(sh('etcdctl get key'), '');
  });
});

test("a cluster of 3.4 is refused, and returns to Debian's package", { skip }, async (t) => {
  const sh = await bootWithDebianEtcd(t);
  await eventually(() => sh('etcdctl member add b --learner --peer-urls http://127.0.0.1:12380'));
  // This also purges etcd-server.
  sh(`${INSTALL} --purge`);
  configure(sh, DEBIAN_DIRECTORY);
  await assertStartRefused(sh, /the cluster version is 3\.4/);
  sh(`${INSTALL_DEBIAN}; ${APT} purge etcd-ts; timeout 60 systemctl restart etcd`);
  assertHasKey(sh);
  assert.equal(sh('systemctl is-enabled etcd'), 'enabled');
  assert.equal(sh('tail -1 /etc/default/etcd'), DEBIAN_DIRECTORY);
});

test("a removed package's mask is lifted, and an administrator's stays", { skip }, async (t) => {
  const sh = await bootMachine(t, [join(releaseFolder(), DEB)]);
  sh(`DPKG_MAINTSCRIPT_PACKAGE=etcd-server deb-systemd-helper mask etcd.service; ${INSTALL}`);
  assert.equal(property(sh, 'LoadState'), 'loaded');
  assert.match(sh(`systemctl mask etcd; dpkg -i /root/${DEB}`), /systemctl unmask etcd/);
  assert.equal(property(sh, 'LoadState'), 'masked');
});

test('replacing an installation by hand', { skip }, async (t) => {
  const programs = ['etcd', 'etcdctl', 'etcdutl'];
  const sh = await bootMachine(
    t,
    [DEB, ...programs].map((name) => join(releaseFolder(), name)),
  );
  sh(`cd /root; cp ${programs.join(' ')} /usr/local/bin; echo mine > /usr/bin/etcdutl
    useradd --system --user-group etcd; cp /opt/etcd/packaging/etcd.service ${UNITS}
    echo ETCD_NAME=a > /etc/default/etcd; systemctl enable --now etcd; etcdctl put key value`);
  const pid = property(sh, 'MainPID');

  const output = sh(INSTALL);
  assert.match(output, /replacing \/usr\/bin\/etcdutl; a copy is in/);
  assert.match(output, /overrides the package's unit.*\/usr\/local\/bin\/etcd precedes/s);
  assert.equal(sh('cat /var/lib/etcd-ts/replaced/* /etc/default/etcd'), 'mine\nETCD_NAME=a');
  sh(`${APT} remove etcd-ts; ${INSTALL}`);
  assert.equal(property(sh, 'MainPID'), pid);

  configure(sh, 'ETCD_DATA_DIR=/var/lib/etcd/a.etcd');
  sh(`${manualCommand('rm /etc')}; ${START}`);
  assert.equal(sh(`readlink /proc/${property(sh, 'MainPID')}/exe`), '/usr/bin/etcd');
  assert.match(sh(`readlink -e ${UNITS}/multi-user.target.wants/etcd.service`), /^\/usr\/lib\//);
  assertHasKey(sh);
});
