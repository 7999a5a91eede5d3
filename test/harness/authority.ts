// An authority for tests, by OpenSSL: it signs certificates of any kind, also of times gone by, and
// revokes them.

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Subject {
  /** `/CN=alice` */
  readonly subject: string;
  readonly extensions?: readonly string[];
  /** It began years ago, so its 30 days are the end of its lifetime. */
  readonly isDue?: boolean;
  readonly hasExpired?: boolean;
}

export interface KeptPair {
  readonly cert: string;
  readonly key: string;
}

/** By default, LibreSSL writes the curve's parameters instead of its name, which TLS rejects. */
const CURVE = ['-pkeyopt', 'ec_paramgen_curve:P-256', '-pkeyopt', 'ec_param_enc:named_curve'];
const NEW_KEY = ['-newkey', 'ec', ...CURVE, '-nodes'];
const OLD_START = ['-startdate', '20200101000000Z'];
const PAST = [...OLD_START, '-enddate', '20200102000000Z'];
const CONFIG = `[ca]
default_ca = own
[own]
database = index.txt
crlnumber = crlnumber
default_md = sha256
default_days = 30
default_crl_days = 30
copy_extensions = copy
policy = any
new_certs_dir = .
serial = serial
unique_subject = no
[any]
commonName = optional
organizationName = optional
`;

export class Authority {
  readonly folder: string;
  /** Its own certificate. */
  readonly cert: string;

  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.folder = folder;
    this.cert = join(folder, 'ca.pem');
    for (const [name, text] of [
      ['ca.cnf', CONFIG],
      ['index.txt', ''],
      // LibreSSL, the openssl of macOS, has no rand_serial.
      ['serial', `01${randomBytes(16).toString('hex')}\n`],
      ['crlnumber', '01\n'],
    ] as const) {
      writeFileSync(join(folder, name), text);
    }
    const subject = ['-subj', '/CN=authority', '-days', '30'];
    this.run('req', '-x509', ...NEW_KEY, ...subject, '-keyout', 'ca.key', '-out', 'ca.pem');
  }

  /** Signs `name.pem` with `name.key`. */
  issue(
    name: string,
    { subject, extensions = [], hasExpired = false, isDue = false }: Subject,
  ): KeptPair {
    const [cert, key] = [`${name}.pem`, `${name}.key`];
    const added = extensions.flatMap((extension) => ['-addext', extension]);
    const request = `${name}.csr`;
    this.run(
      'req',
      '-new',
      ...NEW_KEY,
      '-subj',
      subject,
      ...added,
      '-keyout',
      key,
      '-out',
      request,
    );
    const dates = hasExpired ? PAST : isDue ? OLD_START : [];
    this.ca('-batch', '-notext', ...dates, '-in', request, '-out', cert);
    return { cert: join(this.folder, cert), key: join(this.folder, key) };
  }

  /** The path of the list, in the form that etcd reads. */
  revoke(names: readonly string[]): string {
    for (const name of names) this.ca('-revoke', `${name}.pem`);
    this.ca('-gencrl', '-out', 'crl.pem');
    this.run('crl', '-in', 'crl.pem', '-outform', 'DER', '-out', 'crl.der');
    return join(this.folder, 'crl.der');
  }

  private ca(...args: readonly string[]): void {
    this.run('ca', '-config', 'ca.cnf', '-cert', 'ca.pem', '-keyfile', 'ca.key', ...args);
  }

  private run(...args: readonly string[]): void {
    execFileSync('openssl', args, { cwd: this.folder, stdio: ['ignore', 'ignore', 'pipe'] });
  }
}
