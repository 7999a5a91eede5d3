// `npm run etcd-tests`: etcd's own end-to-end tests, run against these programs. All of them take
// about an hour on two cores.
//
//   npm run etcd-tests [-- --only REGEXP] [--package e2e|common|robustness]
//                      [--server ours|etcd] [--ctl ours|etcd] [--at-once N]
//
//   --only      the tests whose names match
//   --server    etcd: the real one, to see what is the fault of a test
//   --ctl       the same for etcdctl and etcdutl
//   --at-once   2 if not told; 1 where no namespaces can be made
//
// Prints a line for each test and one for all. Skipped are tests that leave themselves out: most of
// them ask for failpoints that must be compiled into a server. Many have only seconds for what they
// do, so what fails beside others runs once more alone, and that counts. Exit 1 if one fails then.

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findOracles, type Oracles, OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { findLastRelease, TEST_PACKAGES, type TestPackage } from './programs.js';
import { type EtcdTest, type Outcome, TestBed, type Tested } from './test-bed.js';
import { EXCEPTIONS, runTests, testsOf } from './tests.js';
import { parseCount } from '../../../harness/run-settings.js';

interface Settings {
  readonly only: RegExp;
  readonly packages: readonly TestPackage[];
  readonly isOurs: { readonly server: boolean; readonly ctl: boolean };
  readonly atOnce: number;
}

function settings(): Settings {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', default: '' },
      package: { type: 'string' },
      server: { type: 'string', default: 'ours' },
      ctl: { type: 'string', default: 'ours' },
      'at-once': { type: 'string', default: '2' },
    },
  });
  const oneOf = <Word extends string>(word: string, words: readonly Word[]): Word => {
    const found = words.find((each) => each === word);
    if (found === undefined) throw new Error(`'${word}' is none of ${words.join(', ')}`);
    return found;
  };
  const isOurs = (word: string): boolean => oneOf(word, ['ours', 'etcd']) === 'ours';
  return {
    only: new RegExp(values.only),
    packages: values.package === undefined ? TEST_PACKAGES : [oneOf(values.package, TEST_PACKAGES)],
    isOurs: { server: isOurs(values.server), ctl: isOurs(values.ctl) },
    atOnce: parseCount('--at-once', values['at-once']),
  };
}

function tested(oracles: Oracles, isOurs: Settings['isOurs']): Tested {
  const own = (name: string): string => join(ROOT, 'bin', name);
  const lastRelease = findLastRelease();
  return {
    etcd: isOurs.server ? OUR_ETCD : oracles.etcd,
    etcdctl: isOurs.ctl ? own('etcdctl') : oracles.etcdctl,
    etcdutl: isOurs.ctl ? own('etcdutl') : oracles.etcdutl,
    ...(lastRelease === undefined ? {} : { 'etcd-last-release': lastRelease }),
  };
}

function lineOf({ test, verdict, seconds, words }: Outcome): string {
  const why = words === '' ? '' : ` (${words})`;
  return `${verdict.padEnd(7)} ${test.package} ${test.name} ${seconds.toFixed(1)} s${why}`;
}

/** Those that are to run; says which of the others are left out, and why. */
function chosenOf(bed: TestBed, { packages, only, isOurs }: Settings): EtcdTest[] {
  const exceptions = EXCEPTIONS.filter(({ program }) => isOurs[program]);
  const all = packages.flatMap((name) => testsOf(bed, name)).filter(({ name }) => only.test(name));
  return all.filter((test) => {
    const exception = exceptions.find(({ name }) => name === test.name);
    if (exception !== undefined) console.log(`left out ${test.name} (${exception.why})`);
    return exception === undefined;
  });
}

async function main(oracles: Oracles): Promise<void> {
  const chosen = settings();
  const bed = new TestBed(tested(oracles, chosen.isOurs));
  bed.build(chosen.packages);
  const tests = chosenOf(bed, chosen);
  const report = (outcome: Outcome): void => console.log(lineOf(outcome));
  const outcomes = await runTests(bed, tests, { atOnce: chosen.atOnce, report });
  const busy = outcomes.filter(({ verdict }) => verdict === 'failed').map(({ test }) => test);
  if (busy.length > 0) console.log('once more, one at a time:');
  const alone = await runTests(bed, busy, { atOnce: 1, report });
  bed.close();
  const last = [...outcomes.filter(({ verdict }) => verdict !== 'failed'), ...alone];
  const count = (verdict: Outcome['verdict']): number =>
    last.filter((one) => one.verdict === verdict).length;
  const late = alone.length - count('failed');
  const passed = `${count('passed')} passed${late === 0 ? '' : ` (${late} of them alone)`}`;
  const counts = [passed, `${count('skipped')} skipped`, `${count('failed')} failed`];
  console.log(`ran ${last.length} of ${tests.length}: ${counts.join(', ')}`);
  if (count('failed') > 0) console.log(`what the failed ones have said lies in ${bed.logs}`);
  else if (count('passed') === 0) console.error(`no test that matches ${chosen.only} ran`);
  process.exitCode = count('failed') > 0 || count('passed') === 0 ? 1 : 0;
}

const oracles = findOracles();
if (oracles === undefined) throw new Error("Go is not installed, and etcd's tests need it");
await main(oracles);
