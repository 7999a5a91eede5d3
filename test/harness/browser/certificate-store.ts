// Gives Chromium the test CA and the test client certificate, as a user's certificate store does.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { caPem, clientKeyPem, clientPem } from '../certificates.js';
import { writeFiles } from '../secure-server.js';

/** `folder` is the browser's home and its user data directory. It needs NSS's tools and OpenSSL. */
export function installCertificates(folder: string): void {
  const run = (line: string): void => {
    const [program, ...args] = line.split(' ');
    execFileSync(program, args, { cwd: folder, stdio: 'pipe' });
  };
  writeFiles(folder, { 'ca.pem': caPem, 'client.pem': clientPem + clientKeyPem });
  writeFiles(join(folder, '.pki', 'nssdb'), {});
  run('openssl pkcs12 -export -in client.pem -out client.p12 -passout pass:test');
  run('certutil -d sql:.pki/nssdb -N --empty-password');
  run('certutil -d sql:.pki/nssdb -A -n ca -t C,, -a -i ca.pem');
  run('pk12util -d sql:.pki/nssdb -i client.p12 -W test');
  // Stands for the user's choice in the certificate dialog.
  const exceptions = { auto_select_certificate: { '*,*': { setting: { filters: [{}] } } } };
  writeFiles(join(folder, 'Default'), {
    Preferences: JSON.stringify({ profile: { content_settings: { exceptions } } }),
  });
}
