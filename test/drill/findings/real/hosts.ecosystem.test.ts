// Findings whose commands act on a host's files and processes, which virtual time does not have.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { Authority } from '../../../harness/authority.js';
import { delayCalls } from '../../../harness/disks/disk-fault.js';
import { outputOf } from '../../../harness/program-output.js';
import { requireTool } from '../../../harness/required-tools.js';
import { restart } from '../../operator/actions.js';
import { realSite } from '../../sites/real/real-site.js';
import { runOn } from '../cluster.js';

describe('advice on hosts', {
  concurrency: true,
  skip: process.platform !== 'linux' && 'needs Linux',
}, () => {
  test('a certificate expires soon', async () => {
    await runOn(await realSite(['current']), { voters: 1 }, async (cluster) => {
      const [a] = cluster.hosts;
      const url = a.url('client', 'https', 1);
      const extensions = [`subjectAltName=IP:${new URL(url).hostname}`];
      const authority = new Authority(a.machine.home);
      const { cert, key } = authority.issue('old', {
        subject: '/CN=etcd',
        extensions,
        isDue: true,
      });
      const listen = `${a.clientUrl},${url}`;
      const edit = { 'listen-client-urls': listen, 'cert-file': cert, 'key-file': key };
      await cluster.run(...restart(a, { edit }));
      const flags = ['--endpoints', url, '--insecure-skip-tls-verify'];
      const finding = await cluster.finds(
        /certificates: The certificate of https.* expires/,
        ...flags,
      );
      const renewed = join(a.machine.home, 'renewed.pem');
      outputOf('openssl', ['x509', '-in', cert, '-signkey', key, '-days', '90', '-out', renewed]);
      await cluster.follow(finding, { NEW_CERTIFICATE: renewed, FILE: cert });
      await cluster.untilHealthy(...flags);
      await cluster.assertRecovered();
    });
  });

  test('a disk is slow', { skip: requireTool('strace') }, async (t) => {
    await runOn(await realSite(['current']), { voters: 1 }, async (cluster) => {
      const [a] = cluster.hosts;
      const paths = [join(a.dataDir, 'member', 'snap', 'db')];
      await delayCalls(t, a.run.process.pid, { calls: 'fdatasync', paths }, 140);
      const { kv } = cluster.client;
      const writer = setInterval(() => kv.put('load', '').catch(() => undefined), 50);
      const finding = await cluster.finds(/warning disk/).finally(() => clearInterval(writer));
      // A new process has a fast disk.
      await cluster.kill(a);
      await cluster.start([a]);
      const pid = String(a.run.process.pid);
      await cluster.follow(finding, { PROCESS_ID: pid });
      assert.match(outputOf('ionice', ['-p', pid]), /best-effort: prio 0/);
      await cluster.assertRecovered();
    });
  });
});
