// Member 1 of a cluster for the tests of fast failover. A test sets the Raft state directly and reads
// the decisions. The heartbeat interval is 100 ms and the election timeout 1 s, on virtual time.

import { VirtualTime } from './virtual-time.js';

export const TERM = 5;
export const LAST_INDEX = 100;
/** A round trip of about 1 ms that differs from one tick to the next, as real ones do. */
export const MEASURED = 'measured';

export function failoverContext({ voters = 3, lead = 2n, ...settings } = {}) {
  const time = new VirtualTime();
  time.advance(1000);
  const ids = Array.from({ length: voters }, (_, i) => BigInt(i + 1));
  const [calls, recorded, sent] = [[], [], []];
  const raft = {
    id: 1n,
    term: TERM,
    lead,
    lastIndex: LAST_INDEX,
    committedIndex: LAST_INDEX,
    stableIndex: LAST_INDEX,
    leadTransferee: 0n,
    configuration: { incoming: ids },
    members: ids.map((id) => ({ id, match: LAST_INDEX, state: 'StateReplicate' })),
    get role() {
      return raft.lead === raft.id ? 'StateLeader' : 'StateFollower';
    },
    isVoter: (id) => raft.configuration.incoming.includes(id),
    forgetLeader() {
      raft.lead = 0n;
      calls.push('forget');
    },
    campaign: () => calls.push('campaign'),
    transferLeadership: (id) => calls.push(`transfer to ${id}`),
  };
  const context = {
    host: { clock: time, timers: time, random: { below: (limit) => limit - 3 } },
    raft,
    transport: { send: (messages) => sent.push(...messages), activeSinceUs: () => 1 },
    actions: { record: (action, evidence) => recorded.push({ action, ...evidence }) },
    heartbeatMs: 100,
    electionTicks: 10,
    avoidsLeadership: false,
    isUnready: () => false,
    scheduleTurn: () => calls.push('turn'),
    ...settings,
  };
  const measure = (us) => (us === MEASURED ? 1000 + (time.monotonicUs() % 7) : us);
  /** A healthy voter's report that shows a round trip of `tripUs`. `reaches` maps IDs to its own. */
  const report = ({ tripUs = 1000, reaches = {}, ...fields } = {}) => ({
    sentUs: 77,
    echoUs: time.monotonicUs() - tripUs,
    heldUs: 0,
    lastIndex: LAST_INDEX,
    appendSilenceUs: 0,
    lostTerm: 0,
    chosenTerm: 0,
    impaired: 0,
    roundTripsUs: new Map(Object.entries(reaches).map(([id, us]) => [BigInt(id), measure(us)])),
    ...fields,
  });
  return { time, raft, context, calls, recorded, sent, report };
}
