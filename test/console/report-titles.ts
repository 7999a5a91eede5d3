// Titles of public reports, by their issue number at github.com/etcd-io/etcd, under the section that a
// search for them should find. The sections are model-labelled.

export const REPORT_TITLES = {
  'docs/operating/TROUBLESHOOTING.md#requests-are-slow-high-latency-or-timeouts': {
    8187: 'etcd grpc request slow',
    11884: 'Random performance issue on etcd 3.4',
    4967: 'Some requests becomes very slow(several seconds)',
    14065: 'ETCD unusual long request',
  },
  'docs/operating/TROUBLESHOOTING.md#the-disk-is-slow-fsync-warnings-or-high-iowait': {
    13879: "The etcd(v3.5.2) process often causes the server's iowait to become high",
  },
  'docs/operating/TROUBLESHOOTING.md#high-memory-usage-or-oom-kills': {
    11539: 'etcd high memory usage',
    7964: 'Sudden memory increase in ETCD members',
    13222: 'ETCD OOM problem',
    14362: 'etcd memory usage spikes to unsustainable levels and OOMs',
  },
  'docs/operating/TROUBLESHOOTING.md#high-cpu-usage': {
    13609: 'etcd has a high CPU usage',
    7324: 'high load and cpu usage on AWS',
  },
  'docs/operating/TROUBLESHOOTING.md#a-member-fails-to-start-or-keeps-restarting': {
    16596: 'etcd fails to start after power failure',
    8381: 'machine power off , etcd is not working',
    11949: 'Etcd start failed after power off and restart',
    10518: 'When node poweroff sometimes the etcd cannot restart',
  },
  'docs/operating/TROUBLESHOOTING.md#the-database-is-corrupted': {
    10722: 'ectd failed to get all reachable pages',
    18881: 'etcdserver: data corruption detected, unable to start etcd member',
  },
  'docs/operating/TROUBLESHOOTING.md#the-database-size-keeps-growing': {
    11504: 'etcd DB size Increasing',
    3037: 'Huge etcd size',
    11352: "etcd db's size continually increase",
    9507: 'Why is etcd db continuous growing?',
    7944: "etcd3 cluster filled disk and didn't gc old revisions",
  },
  'docs/operating/TROUBLESHOOTING.md#frequent-leader-elections': {
    13352: 'Is any idea to know the reason of etcd lost leader?',
    6980: 'etcd cluster change leader frequently',
    9873: 'unexpectedly high leader election rate',
    3466: 'frequent elections causing request timeout',
  },
  'docs/operating/TROUBLESHOOTING.md#a-new-member-cannot-join-the-cluster': {
    3589: 'New node cant join cluster',
    1989: 'Adding a new node in etcd',
    1281: '4th etcd node not able to join',
    3453: 'node cannot join cluster, but r/o access works',
  },
  'docs/operating/TROUBLESHOOTING.md#a-lease-expires-too-early-or-too-late': {
    14758: 'Attached keys deleted before lease expired',
    13156: 'key with lease be deleted for no reason',
    10686: 'The key is not deleted when the bound lease expires',
  },
  'docs/operating/TROUBLESHOOTING.md#a-watch-misses-events-or-stops': {
    11020: 'Watch gets no notification when key is expired with lease',
    7858: 'Suggestions on V2 API missing events',
  },
  'docs/operating/TROUBLESHOOTING.md#clients-cannot-connect': {
    12428: "Can't connect to etcd via etcdctl/curl to localhost",
  },
  'docs/operating/TROUBLESHOOTING.md#tls-handshake-or-certificate-errors': {
    9147: 'Failed to dial 10.161.233.80:2379: connection error: desc = "transport: remote error: tls: bad certificate"; please retry.',
  },
  'docs/operating/TROUBLESHOOTING.md#request-errors': {
    8576: 'seeing etcdserver: too many requests on a single node etcd cluster',
  },
  'docs/operating/AUTH.md#reset-a-lost-root-password': {
    9420: 'I forgot the admin password in production environment, what should I do???',
  },
  'docs/operating/DISASTER_RECOVERY.md#the-database-is-full': {
    8009: 'Etcd size sometimes starts growing and grows until "mvcc: database space exceeded"',
  },
};
