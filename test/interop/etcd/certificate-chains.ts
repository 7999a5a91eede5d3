// Certificate chains that Go accepts, and the same recipes with one defect each, made with OpenSSL.

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodePem } from '../../../src/base/pem.js';
import { Authority, type KeptPair } from '../../harness/authority.js';

const HERE = 'subjectAltName=DNS:localhost,IP:127.0.0.1';
const CA = 'basicConstraints=critical,CA:TRUE';
const NO_SIGNING = 'keyUsage=keyEncipherment,dataEncipherment';
const RECIPES = {
  encipherment: [NO_SIGNING, 'extendedKeyUsage=serverAuth,clientAuth'],
  anyUsage: ['extendedKeyUsage=anyExtendedKeyUsage'],
};
const PAST = ['-startdate', '20200101000000Z', '-enddate', '20200102000000Z'];
const FUTURE = ['-startdate', '21000101000000Z', '-enddate', '21000102000000Z'];

export interface Chain extends KeptPair {
  readonly name: string;
  readonly validAs: 'both' | 'client' | 'server' | 'neither';
}

export class Chains {
  readonly all: Chain[] = [];
  readonly ca: string;
  readonly crl: string;
  private readonly folder: string;
  private count = 0;

  constructor(folder: string) {
    const authority = new Authority(folder);
    this.folder = folder;
    this.ca = authority.cert;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(join(folder, 'rsa.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    this.openssl('req', '-new', '-key', 'rsa.key', '-subj', '/CN=x', '-out', 'rsa.csr');
    this.addIssuers();
    this.addLeaves();
    const revoked = this.issue([HERE, ...RECIPES.encipherment]);
    const revokedCa = this.issue([CA]);
    // etcd checks the CRL for incoming connections only.
    this.add('revoked', 'server', revoked);
    this.add('revoked CA', 'server', this.issue([HERE, ...RECIPES.anyUsage], revokedCa));
    const deep = this.issue([HERE], this.issue([CA], revokedCa));
    this.add('revoked CA, out of order', 'server', reorder(deep));
    this.crl = authority.revoke([revoked, revokedCa].map(({ cert }) => cert.slice(0, -4)));
  }

  named(name: string): Chain {
    const chain = this.all.find((each) => each.name === name);
    if (chain === undefined) throw new Error(`no chain named ${name}`);
    return chain;
  }

  private addIssuers(): void {
    const other = new Authority(join(this.folder, 'other'));
    const last = this.issue([`${CA},pathlen:0`]);
    const constrained = (names: string): KeptPair =>
      this.issue([CA, `nameConstraints=critical,${names}`]);
    const issuers: readonly [string, Chain['validAs'], KeptPair | undefined][] = [
      ['root', 'both', undefined],
      ['intermediate', 'both', last],
      ['two intermediates', 'both', this.issue([CA, ...RECIPES.anyUsage], this.issue([CA]))],
      [
        'permitted',
        'both',
        constrained('permitted;DNS:localhost,permitted;IP:127.0.0.0/255.0.0.0'),
      ],
      ['CA for clients', 'client', this.issue([CA, 'extendedKeyUsage=clientAuth'])],
      ['untrusted root', 'neither', { cert: other.cert, key: join(other.folder, 'ca.key') }],
      ['non-CA', 'neither', this.issue(['basicConstraints=CA:FALSE'])],
      ['no basic constraints', 'neither', this.issue(['keyUsage=keyCertSign'])],
      ['version 1', 'neither', this.issue([])],
      ['no keyCertSign', 'neither', this.issue([CA, 'keyUsage=digitalSignature'])],
      ['expired CA', 'neither', this.issue([CA], undefined, PAST)],
      ['wrongly signed CA', 'neither', corrupt(this.issue([CA]))],
      ['path too long', 'neither', this.issue([CA], last)],
      ['name not permitted', 'neither', constrained('permitted;DNS:host')],
      ['name excluded above', 'neither', this.issue([CA], constrained('excluded;DNS:LOCALHOST'))],
      ['address not permitted', 'neither', constrained('permitted;IP:10.0.0.0/255.0.0.0')],
      ['no policy', 'neither', this.issue([CA, 'policyConstraints=requireExplicitPolicy:0'])],
    ];
    for (const [name, validAs, issuer] of issuers) {
      for (const [recipe, usage] of Object.entries(RECIPES)) {
        this.add(`${recipe}, ${name}`, validAs, this.issue([HERE, ...usage], issuer));
      }
    }
    const strict = constrained(
      'excluded;DNS:db.a.test,permitted;URI:a.test,permitted;email:a.test',
    );
    for (const [names, validAs] of [
      ['DNS:web.a.test,URI:spiffe://a.test/x,email:x@a.test', 'both'],
      ['DNS:*.a.test', 'neither'],
      ['URI:spiffe://b.test/a.test', 'neither'],
      ['email:x@b.test', 'neither'],
    ] as const) {
      this.add(names, validAs, this.issue([`${HERE},${names}`, NO_SIGNING], strict));
    }
    this.add(
      'RSA-PSS',
      'both',
      this.issue([HERE], last, [
        '-sigopt',
        'rsa_padding_mode:pss',
        '-sigopt',
        'rsa_pss_saltlen:digest',
      ]),
    );
    const deep = this.issue([HERE], this.issue([CA], this.issue([CA])));
    this.add('intermediates out of order', 'both', reorder(deep));
  }

  private addLeaves(): void {
    for (const [recipe, usage] of Object.entries(RECIPES)) {
      const leaf = [HERE, ...usage];
      const defects = {
        expired: this.issue(leaf, undefined, PAST),
        'not yet valid': this.issue(leaf, undefined, FUTURE),
        'SHA-1': this.issue(leaf, undefined, ['-md', 'sha1']),
        'wrongly signed': corrupt(this.issue(leaf)),
        'critical extension': this.issue([...leaf, '1.2.3.4=critical,ASN1:NULL']),
      };
      for (const [name, pair] of Object.entries(defects)) {
        this.add(`${recipe}, ${name}`, 'neither', pair);
      }
      this.add(`${recipe}, wrong name`, 'client', this.issue(['subjectAltName=DNS:a', ...usage]));
    }
    for (const side of ['client', 'server'] as const) {
      this.add(side, side, this.issue([HERE, NO_SIGNING, `extendedKeyUsage=${side}Auth`]));
    }
    this.add('Netscape type', 'both', this.issue([HERE, 'nsCertType=server']));
    this.add(
      'subject of its CA',
      'both',
      this.issue([HERE], undefined, ['-subj', '/CN=authority']),
    );
    const genuine = Buffer.from(`\n${readFileSync(this.named('anyUsage, root').cert)}`);
    const wrapper = this.issue([HERE, `1.2.3.4=DER:${genuine.toString('hex')}`]);
    this.add('wrongly signed, with a valid PEM inside', 'neither', corrupt(wrapper));
  }

  private add(name: string, validAs: Chain['validAs'], pair: KeptPair): void {
    this.all.push({ name, validAs, ...pair });
  }

  /** The file has the new certificate, then its issuers. Without `issuer` the root signs. */
  private issue(extensions: readonly string[], issuer?: KeptPair, flags: string[] = []): KeptPair {
    this.count += 1;
    const cert = join(this.folder, `${this.count}.pem`);
    writeFileSync(join(this.folder, 'extensions'), extensions.join('\n'));
    const pem = this.openssl(
      ...['ca', '-config', 'ca.cnf', '-batch', '-notext', '-in', 'rsa.csr'],
      ...['-cert', issuer?.cert ?? 'ca.pem', '-keyfile', issuer?.key ?? 'ca.key'],
      ...(extensions.length > 0 ? ['-extfile', 'extensions'] : []),
      ...['-subj', `/O=${this.count}`, ...flags],
    );
    writeFileSync(cert, pem + (issuer ? readFileSync(issuer.cert, 'utf8') : ''));
    return { cert, key: join(this.folder, 'rsa.key') };
  }

  private openssl(...args: readonly string[]): string {
    return execFileSync('openssl', args, { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' });
  }
}

/** Flips the last bit of the signature. */
function corrupt(pair: KeptPair): KeptPair {
  const bytes = Buffer.from(new X509Certificate(readFileSync(pair.cert)).raw);
  bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
  writeFileSync(pair.cert, encodePem({ label: 'CERTIFICATE', bytes }));
  return pair;
}

function reorder(pair: KeptPair): KeptPair {
  const [leaf, lower, upper] = readFileSync(pair.cert, 'utf8').split(/(?=-----BEGIN)/);
  writeFileSync(pair.cert, `${leaf}${upper}${lower}`);
  return pair;
}
