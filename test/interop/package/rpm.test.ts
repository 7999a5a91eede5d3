// The rpm in a scratch root, with rpm and dnf. A stand-in package declares what the base system provides.
// Another has Go etcd with the paths, unit settings and removal script of Fedora's and PGDG's packages.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { MANIFEST, releaseFolder, run } from '../../harness/installed-package.js';
import { findOracles } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';
import { skipWithoutSystemd } from '../../harness/systemd.js';
import { assertStartRefused, bootMachine, manualCommand, property, RPM } from './machine.js';

const skip =
  skipWithoutSystemd() || requireTool('go') || requireTool('rpmbuild') || requireTool('dnf');

const BASE = `Provides: /bin/sh coreutils glibc-common grep shadow-utils util-linux system-release
Provides: libc.so.6(GLIBC_2.28)(64bit) libstdc++.so.6()(64bit)
%description
%files`;

const GO_ETCD = String.raw`%description
%install
cd %{buildroot}
mkdir -p usr/bin usr/lib/systemd/system etc/etcd var/lib/etcd
cp /root/etcd /root/etcdctl usr/bin/
echo 'ETCD_DATA_DIR="/var/lib/etcd/default.etcd"' > etc/etcd/etcd.conf
printf '%%s\n' '[Service]' Type=notify User=etcd WorkingDirectory=/var/lib/etcd \
  EnvironmentFile=-/etc/etcd/etcd.conf ExecStart=/usr/bin/etcd \
  '[Install]' WantedBy=multi-user.target > usr/lib/systemd/system/etcd.service
%pre
useradd --system --user-group etcd
%preun
systemctl --no-reload disable --now etcd.service
%files
/usr/bin/*
/usr/lib/systemd/system/etcd.service
%config(noreplace) /etc/etcd
%dir %attr(750, etcd, etcd) /var/lib/etcd`;

function installStandIn(sh, name, body, action = '-i') {
  const head = `Name: ${name}\nVersion: 1\nRelease: 1\nSummary: Stand-in\nLicense: MIT\nAutoReqProv: no`;
  sh(`cat > /tmp/spec <<'END'\n${head}\n${body}\nEND
    rpmbuild -bb -D '_topdir /tmp/rpm' -D '_binary_payload w0.ufdio' -D '__os_install_post %nil' -D '_build_id_links none' /tmp/spec
    rpm ${action} /tmp/rpm/RPMS/*/${name}-1*`);
}

async function bootWithRpm(t, files = []) {
  const sh = await bootMachine(t, [join(releaseFolder(), RPM), ...files]);
  sh(`mkdir /etc/rpm /etc/dnf; echo '%_dbpath /var/lib/rpm' > /etc/rpm/macros
    printf '[main]\\nassumeyes=1\\n' > /etc/dnf/dnf.conf`);
  installStandIn(sh, 'base', BASE);
  return sh;
}

/** The findings of rpmlint that are intended, or that are due to its default settings. */
const ACCEPTED = [
  // Only the service may read its data, and only root its settings.
  /^non-standard-(uid|gid|dir-perm) \/var\/lib\/etcd /,
  /^non-readable \/etc\/default\/etcd /,
  // The scripts keep the files of an earlier etcd, and remove their own.
  /^dangerous-command-in-%(pre cp|post install|postun (rm|mv)|preun cp)$/,
  // The release workflow sets the URL, and attests the checksums.
  /^no-(url-tag|signature)$/,
  /^no-manual-page-for-binary /,
  // Fedora no longer uses it.
  /^no-group-tag$/,
  // It has no list of licenses, takes `-ts` for a language, and needs file types that nFPM omits.
  /^(invalid-license [\w.-]+|no-dependency-on locales-ts|no-binary|only-non-binary-in-usr-lib)$/,
];

test("the rpm follows Fedora's guidelines", { skip: skip || requireTool('rpmlint') }, () => {
  const query = (...args) => run('rpm', ['-qp', ...args, RPM], releaseFolder());
  assert.match(query('--licensefiles'), /^\/usr\/share\/licenses\/etcd-ts\/LICENSES.txt$/m);
  assert.match(query('--docfiles'), /README.md/);
  assert.match(query('--qf', '%{license}'), /^Apache-2.0 AND .*MIT AND Unicode-3.0/);
  for (const name of ['nodejs', 'openssl', 'nodejs-jose'])
    assert.match(query('--provides'), new RegExp(`^bundled\\(${name}\\) = [\\d.]+$`, 'm'));
  assert.match(query('--requires'), /^\/bin\/sh$/m);
  assert.match(query('-lv'), /^drwx------ .* etcd +etcd .* \/var\/lib\/etcd$/m);
  const { stdout } = spawnSync('rpmlint', [join(releaseFolder(), RPM)], { encoding: 'utf8' });
  assert.match(stdout, /1 packages and 0 specfiles checked/);
  const findings = Array.from(stdout.matchAll(/: [EW]: (.*)/g), ([, text]) => text);
  assert.deepEqual(
    findings.filter((text) => !ACCEPTED.some((one) => one.test(text))),
    [],
  );
});

test('the rpm on a new machine', { skip }, async (t) => {
  const sh = await bootWithRpm(t);

  await t.test('it installs the programs, completions and the manual, and starts nothing', () => {
    assert.doesNotMatch(sh(`rpm -i /root/${RPM} 2>&1; rpm --verify etcd-ts`), /warning/);
    assert.equal(property(sh, 'ActiveState'), 'inactive');
    assert.equal(property(sh, 'UnitFileState'), 'disabled');
    assert.equal(sh('etcd --version | tail -1'), `etcd-ts Release: ${MANIFEST.version}`);
    for (const name of ['etcdctl', 'etcdutl']) {
      sh(`cd /usr/share; ${name} completion bash | cmp - bash-completion/completions/${name}
        ${name} completion zsh | cmp - zsh/site-functions/_${name}
        ${name} completion fish | cmp - fish/vendor_completions.d/${name}.fish`);
    }
    sh('diff -r /opt/etcd/docs /usr/share/doc/etcd-ts/docs');
  });

  await t.test('the service runs without any setting', () => {
    sh(
      `${manualCommand('systemctl enable')}; etcdctl put key value; etcdctl snapshot save saved.db`,
    );
    assert.equal(JSON.parse(sh('etcdutl snapshot status /root/saved.db -w json')).revision, 2);
  });

  await t.test('a reinstallation, which runs the scripts of an upgrade, keeps the member', () => {
    const pid = property(sh, 'MainPID');
    sh(`echo ETCD_LOG_LEVEL=warn > /etc/default/etcd; rpm --reinstall /root/${RPM}`);
    assert.equal(property(sh, 'MainPID'), pid);
    assert.equal(
      sh('cat /etc/default/etcd; systemctl is-enabled etcd'),
      'ETCD_LOG_LEVEL=warn\nenabled',
    );
  });

  await t.test('a removal stops the member and keeps its data', () => {
    sh('rpm -e etcd-ts');
    assert.equal(sh('pgrep -x etcd || true'), '');
    const left = sh('find /etc /usr/bin /usr/share/doc -name "etcd*"');
    assert.equal(left, '/etc/default/etcd.rpmsave');
    assert.equal(sh('stat -c %U /var/lib/etcd/default.etcd/member/snap/db'), 'etcd');
  });
});

test('the rpm leaves a linked data directory as it is', { skip }, async (t) => {
  const sh = await bootWithRpm(t);
  sh('install -d -m 750 /srv/data/member; chmod 750 /srv/data; ln -s /srv/data /var/lib/etcd');
  sh(`rpm -i /root/${RPM}; rpm --reinstall /root/${RPM}; rpm -e etcd-ts; rpm -i /root/${RPM}`);
  // Like 1.0.0, it does not own the directory.
  installStandIn(sh, 'etcd-ts', '%description\n%files', '-U --oldpackage');
  assert.equal(sh('cd /var/lib; ls -d etcd etcd.rpm* 2> /dev/null || true'), 'etcd');
  assert.equal(sh('stat -c "%a %U" /var/lib/etcd/ /var/lib/etcd/member'), '750 root\n750 root');
});

test("replacing the distribution's rpm", { skip }, async (t) => {
  const { etcd, etcdctl } = findOracles();
  const sh = await bootWithRpm(t, [etcd, etcdctl]);
  installStandIn(sh, 'etcd', GO_ETCD);
  // A relative path, which a search of /var/lib/etcd does not find.
  sh(`echo 'ETCD_DATA_DIR="clusters/pg"' > /etc/etcd/etcd.conf
    systemctl enable --now etcd; etcdctl put key value`);
  assert.throws(() => sh(`rpm -U /root/${RPM}`), /etcd conflicts with etcd-ts/);

  sh(`${manualCommand('cp /etc/etcd')}; ${manualCommand('dnf install')}`);
  assert.equal(sh('rpm -qa --qf "%{name}" "etcd*"; pgrep -x etcd || true'), 'etcd-ts');
  sh(manualCommand('systemctl reenable'));
  assert.equal(sh('etcdctl get key'), 'key\nvalue');

  await t.test('without the earlier configuration, the member does not start empty', async () => {
    sh('mv /etc/default/etcd.rpmnew /etc/default/etcd');
    await assertStartRefused(sh, /no data directory is configured; found no data/);
    sh('cp /etc/etcd/etcd.conf.rpmsave /etc/default/etcd; timeout 60 systemctl start etcd');
    assert.equal(sh('etcdctl get key'), 'key\nvalue');
  });
});
