# Descriptions for docs/reference/API.md and the shipped .d.ts files, where a declaration has no doc comment or one
# in the older vocabulary (STYLE.md). An entry replaces the comment. A member is named by the type that declares it.
# A new declaration gets a doc comment instead; when you rewrite a comment, delete its entry here.

# Connecting
Client: A client of one cluster. It connects on the first call. Close it to let the process exit.
Client.alarms: Lists and disarms alarms.
Client.auth: Enables and disables authentication.
Client.close: Closes all connections. Calls in flight reject with Canceled.
Client.members: Lists and changes the cluster's members.
Client.roles: Manages roles and their permissions.
Client.rpc: Every gRPC method, with its protobuf messages.
Client.setEndpoints: Replaces the endpoints, and keeps the connections to those that remain.
Client.snapshots: Downloads a member's database.
Client.users: Manages users.
Client.watchResponses: Like `watch`, with the raw protobuf messages.
ClientHost: The clock, timers, randomness and network that a client uses.
ClientOptions: The options of `new Client()`.
ClientOptions.account: The credentials, if authentication is enabled.
ClientOptions.connectTimeoutMs: The timeout of one connection attempt; 5,000 by default. 0 selects gRPC's 20 s.
ClientOptions.host: Replaces Node's clock, timers, randomness and network, for simulation.
ClientOptions.keepalive: The idle time before a ping, and the ping's timeout; 10,000 and 6,000 by default.
ClientOptions.port: An in-process transport instead of `endpoints`, as `etcd-ts/embed` uses.
ClientOptions.receiveBytesMax: The maximum size of a response; 2^31 - 1 by default.
ClientOptions.sendBytesMax: The maximum size of a request, except on streams. By default only the server's limit applies.
ClientOptions.timeoutMs: The deadline of a call, including connecting and retries; 10,000 by default.
ClientOptions.tls: The CAs to trust, and the client certificate.
ClientPort: A client's transport, over the network or to an embedded member. Applications do not need it.
ClientPort.errorOf: Converts a status to an error, with the cause if no member was reachable.
ClientPort.close: Cancels all calls and rejects new ones.
CallPort.renewsToken: Whether the status rejects the auth token, so that the next call gets a new one.
Endpoint: A parsed endpoint.
Endpoint.text: The endpoint as it was configured.
TlsOptions: TLS settings. Pass PEM text, not file paths.
TlsOptions.caPem: The CA certificates to trust instead of the default CAs.
TlsOptions.certificatePem: The client certificate.
TlsOptions.keyPem: The private key of the client certificate.
TlsOptions.skipVerification: Accepts any server certificate, which is insecure.
TlsOptions.serverName: The name that the server's certificate must have, instead of the endpoint's host.
CoreScope: The API for keys, watches and leases, which the gRPC client and the web client share.
Scope: The API for the keys under one prefix, from `client.within()`.
Scope.election: The leader election with this name.
Scope.lock: Waits for the lock and acquires it. Any older key under `NAME/` blocks it, including that of a nested lock name.
Scope.stm: Runs `work` as an optimistic transaction, and reruns it after a conflict.
Scope.within: The same API for the keys under a prefix, which it hides.
web/Client: A client that uses the JSON gateway, for browsers and edge runtimes.
web/ClientOptions: The options of the web client.

# Calls and errors
RequestOptions: The options that every call accepts.
RequestOptions.requireLeader: Fails with `noLeader` instead of waiting if the member has no leader.
RequestOptions.timeoutMs: The deadline, including connecting and retries. `Infinity` disables it.
EtcdError: The error of a failed call. Test `reason` or `code` instead of the message.
EtcdError.reason: Identifies the error. Undefined only for an `etcdserver:` error that this version does not know.
Reason: The values of `EtcdError.reason`.
ClientReason: The reasons that the server's own errors do not cover. An error without a specific one has the name of its gRPC code.
ClientStatus: The gRPC status from which an `EtcdError` is built.
GrpcStatus.isUnseen: The server certainly did not process the request.
StatusCode: A gRPC status code.
CallMessage: A message on `diagnostics_channel`. `etcd-ts:call:start` and `etcd-ts:call:end` receive the same object.

# Keys
Key: A key. Text is sent as UTF-8.
Value: A value. Text is stored as UTF-8.
Keys: One key, all keys with a prefix, or the range that includes `from` and excludes `to`. An empty prefix matches all keys.
KeyRange: A range as in etcd's requests. An empty `rangeEnd` selects only `key`, and `\0` all keys from `key` on.
KeySpace: Adds the prefix of `within()` to keys. Applications do not need it.
KeyValue: A key with its value and metadata.
KeyValue.createRevision: The revision that created the key.
KeyValue.json: Parses the value. Throws a SyntaxError if it is not valid JSON.
KeyValue.key: The key as text. Use `keyBytes` if it is not UTF-8.
KeyValue.lease: The ID of the key's lease, or `0n`.
KeyValue.modRevision: The revision that last modified the key.
KeyValue.version: The number of writes since the key was created, starting at 1.
KeyValueJson: The result of `KeyValue.toJSON()`. The base64 fields are present only for bytes that are not UTF-8.
Kv: Reads and writes keys, as `client.kv`.
Kv.compact: Discards the history before `revision`. Reads and watches of earlier revisions then fail.
Kv.count: Counts the keys in a range.
Kv.delete: Deletes a key or range. It is not an error if nothing matches.
Kv.list: Reads a range in one response. Use `scan` for large ranges.
Kv.scan: Yields a range in batches, in key order and at one revision. It uses bounded memory and resumes after a disconnect. Fails with `compacted` if a compaction passes its revision.
Kv.txn: Atomically runs `then` if all conditions are true, and otherwise `else`.
ViewOptions: Selects the state that a read sees.
ViewOptions.serializable: Reads the member's local state, which needs no quorum and may be stale.
ViewOptions.revision: The revision to read at; the latest by default.
ListOptions: The options of `list`. The revision bounds are inclusive, and do not affect `count`.
ListOptions.limit: The maximum number of keys to return.
ListOptions.keysOnly: Omits the values.
List: The result of `list`.
List.more: Whether `limit` truncated the result.
List.count: The number of keys in the whole range, regardless of `limit`.
List.revision: The store revision at the time of the read.
PutOptions: The options of `put`.
PutOptions.lease: Attaches the key to this lease, so that it is deleted when the lease expires.
PutOptions.previous: Also returns the previous value.
TtlOptions: An option of `kv.put` that transactions do not have.
Put: The result of `put`.
Put.previous: With the option `previous`, the replaced value, if the key existed.
Put.revision: The revision of the write.
DeleteOptions: The options of `kv.delete` and `del`.
DeleteOptions.previous: Also returns the deleted keys and values.
Deletion: The result of `kv.delete` and `del`.
Deletion.deleted: The number of deleted keys.
Deletion.previous: With the option `previous`, the deleted keys and values.

# Transactions
TxnSteps: The conditions and the two branches of a transaction.
TxnSteps.if: The conditions, which must all be true for `then` to run. Without any, it always runs.
TxnResult: The result of a transaction. `succeeded` is true if `then` ran.
Condition: A condition of a transaction, from `compare`, `exists` or `missing`.
Operands: The targets of `compare`, each with the type of its operand.
Operations: One branch of a transaction.
Results: The results of a branch, in the order and with the types of its operations.
compare: A condition, such as `compare('a', 'version', '=', 3)`. A missing key has version and revisions 0.
exists: A condition that is true if the key exists.
missing: A condition that is true if the key does not exist.
get: A transaction operation that reads one key.
list: A transaction operation that reads a range.
put: A transaction operation that writes a key.
del: A transaction operation that deletes a key or range.
Stm: The view of the keys in one attempt of `client.stm()`. Writes are buffered until the function returns.
Stm.get: Reads a key. A write of this attempt takes precedence over the store, and has revisions of 0.
StmOptions: The options of `client.stm()`. Here, `timeoutMs` applies to each request.
StmOptions.attemptsMax: The number of attempts before it fails with Aborted; 1,000 by default.
StmOptions.isolation: The isolation level; `serializableSnapshot` by default.
StmResult: The result of `client.stm()`.
StmResult.result: The function's result in the attempt that committed.
StmResult.revision: The revision of the commit, or of the reads if nothing was written.

# Watches and caches
Watch: The changes of a key or range, for `for await`. It resumes after a disconnect.
Watch.begun: Resolves with the watch's first revision, once the server has created it.
Watch.cancel: Ends the watch and its loop.
WatchOptions: The options of `client.watch()`.
WatchOptions.fromRevision: The first revision to deliver. By default, the watch delivers only new changes.
WatchOptions.previous: Includes the previous value in each event.
WatchOptions.progress: Also delivers periodic empty batches with the current revision.
WatchOptions.only: Delivers only puts, or only deletions.
WatchBatch: The events of whole revisions.
WatchBatch.revision: All events up to this revision have been delivered.
WatchEvent: One change of one key.
WatchEvent.kv: The new state. A deletion has only the key and `modRevision`.
WatchEvent.previous: With the option `previous`, the earlier value, unless there was none or it is compacted.
ResponseWatch: A watch that yields raw protobuf responses, from `client.watchResponses()`.
ResponseWatch.askProgress: Requests an empty response, which confirms that all events up to its revision were delivered.
ResponseWatch.begun: Resolves with the watch's first revision, once the server has created it.
Cache: A local copy of a key or range that a watch keeps current, from `client.cache()`.
Cache.onChange: Calls `listener` for each change, after its whole revision is applied, and returns a function that unsubscribes. An exception in the listener becomes an unhandled rejection.
CacheEvent: A change of a cache. Check `type` before you call `kv.json()`, because a deletion has no value.

# Leases
Lease: A lease from `client.grantLease()`. The client does not renew it.
Lease.ttlSeconds: The granted TTL, which is at least the server's minimum.
LeaseLife: The result of `client.lookUpLease()`.
LeaseLife.leftSeconds: The remaining TTL, or undefined if the lease does not exist.
LeaseRef: A lease ID, a `Lease` or a `Session`.
Session: A lease that the client keeps alive, from `client.openSession()`.
Session.close: Revokes the lease, which deletes its keys and releases its locks.
Session.leave: Stops renewing the lease. Its keys and locks remain until it expires.
Session.signal: Aborts with an EtcdError when the lease may have expired, and on `close()` or `leave()`.
SessionOptions: The options of `client.openSession()`.
SessionOptions.ttlSeconds: The TTL of the session's lease; 60 by default.
SessionOptions.lease: An existing lease to keep alive, instead of a new one.

# Coordination
Lock: A held lock or semaphore permit.
Lock.heldFrom: The store revision at which the lock was acquired.
Lock.isHeld: A transaction condition that is true while the lock is held.
Lock.key: The holder's key within the scope of the lock, with one character per byte.
Lock.revision: A fencing token, which increases with each holder.
Lock.unlock: Releases the lock. It is safe to call after the lock was lost.
Lock.signal: Aborts when the lock may have been lost.
LockOptions: The options for acquiring a lock. The wait has no deadline by default.
LockOptions.session: The session that owns the lock. By default, the lock opens its own.
ReadWriteLock: A lock for many readers or one writer, from `client.readWriteLock()`.
Semaphore: A lock for a fixed number of holders, from `client.semaphore()`.
Election: A leader election, from `client.election()`.
Election.campaign: Waits until this session is the leader, and publishes `value`.
Election.leader: The leader's key and value, or undefined if there is no leader.
Election.observeResponses: Like `observe`, with raw Range responses.
Election.observe: Yields the current leader, and then each change of the leader or its value. With `vacancies`, it yields undefined when there is no leader.
Leadership: A won election, from `election.campaign()`.
Leadership.isHeld: A transaction condition that is true while this candidate leads.
Leadership.key: The leader's key within the scope of the election, with one character per byte.
Leadership.proclaim: "Changes the leader's value. Fails with `election: not leader` if the leadership was lost."
Leadership.resign: Gives up the leadership. It is safe to call after the leadership was lost.
Leadership.revision: A fencing token, which increases with each leader.
Leadership.signal: Aborts when the leadership may have been lost.
BarrierParticipant: A participant that has entered a `DoubleBarrier`.
Queue: A first-in, first-out queue that delivers each item at most once. `dequeue` waits for an item, and `tryDequeue` does not.
PriorityQueue: A `Queue` with priorities from 0 to 65,535.
Service: Registers and discovers the instances of one service, from `client.service()`.
Service.list: Reads the entries once, and skips values in another format.
ServiceEndpoint: One instance of a service.
RegisterOptions: The options of `service.register()`.
Registration: A service entry that the client keeps alive.
Discovery: A live list of a service's instances, from `service.discover()`.
Discovery.onChange: Calls `listener` with the whole list after each change, and returns a function that unsubscribes.
Topic: Ordered messages that every subscriber receives, from `client.topic()`.
TopicInfo: The stored sequence numbers, retention and named subscribers of a topic.
TopicMessage: A message that a subscriber receives.
SubscribeOptions: The options of `topic.subscribe()`.

# Administration
Alarm: An active alarm.
Alarms: Lists and disarms alarms, as `client.alarms`.
Auth: Enables and disables authentication, as `client.auth`.
Member: A member of the cluster.
MemberRef: A member ID or a `Member`.
Members: Lists and changes the membership, as `client.members`.
Permission: A role's access to a key or range.
PermissionType: The access that a permission grants.
Role: A role with its permissions.
Roles: Manages roles, as `client.roles`.
Snapshots: Downloads one member's database, as `client.snapshots`.
User: A user with the names of its roles.
Users: Manages users, as `client.users`.

# Raw RPCs
Calls: The methods of one service in `client.rpc`.
Unary: A unary method in `client.rpc`.
Stream: A streaming method in `client.rpc`.
RawField: A field of a `RawRequest`.
ResponseStream: An open gRPC stream. Read it with `for await`, and write to it with `send`.
ResponseStream.halfClose: Ends the requests. Responses continue to arrive.
ResponseStream.next: Reads one response.
Compare: The protobuf message of a transaction's condition.
RequestOp: The protobuf message of a transaction's operation.
ResponseOp: The protobuf message of an operation's result.
RangeResponse: The protobuf response of Range.
LeaseKeepAliveResponse: The protobuf response to a lease renewal.
WatchCreateRequest: The protobuf request that creates a watch.
WatchResponse: A protobuf response of a watch.

# etcd-ts/embed
startEtcd: Starts a member in this process. Resolves once it serves clients, or rejects with the cause.
startCluster: Starts an in-memory cluster in this process, for tests with faults.
Etcd: An embedded member.
Etcd.client: An in-process client, which bypasses the network and does not log in.
Etcd.dataDir: Undefined if the data is in memory.
Etcd.ended: Resolves with undefined after `stop`, or with an Error if the member stopped by itself. It never rejects. Each `restart` creates a new promise.
Etcd.endpoints: The client URLs, such as `http://127.0.0.1:43567`.
Etcd.kill: Simulates a crash. Acknowledged writes survive.
Etcd.ref: Keeps the process alive while the member runs, which is the default.
Etcd.restart: Stops the member if it runs, and starts it with the same addresses and data, including in-memory data.
Etcd.resume: Ends a freeze.
Etcd.stop: Drains requests and closes all ports and files. It is safe to call again.
Etcd.unref: Lets the process exit while the member runs.
Etcd.advanceTime: Advances the time of all leases by `ms`, and resolves once those that expired are revoked. The member must be the leader.
EtcdCluster: An embedded cluster.
EtcdCluster.client: A client of all members, over the network.
EtcdCluster.leader: Waits for a leader that reaches a majority. Rejects if the injected faults leave no majority.
EtcdCluster.partition: Holds up the traffic between groups of members. Those in no group form one more. It returns before the members notice, so the next write can fail.
EtcdCluster.stop: Stops all members and closes the client.
EtcdOptions: The options of `startEtcd()`. Most are [server flags](OPTIONS.md) in camelCase.
EtcdOptions.dataDir: The data directory, in Go etcd's format. Without it, the data is in memory and is lost when the process exits.
EtcdOptions.listenClientUrls: The URLs for clients; a free local port by default. Port 0 selects a free port, and `[]` allows only in-process access.
EtcdOptions.listenPeerUrls: The URLs for peers. By default, a member without cluster options has none.
EtcdOptions.log: Receives each log record. The member itself prints nothing.
EtcdOptions.signal: Cancels the start, for example while it waits for other members.
ClusterOptions: The options of `startCluster()`, which apply to every member.
ClusterOptions.members: The number of members; 3 by default.
LogEntry: A record that the `log` option receives.

# etcd-ts/raft
raft/Raft: One Raft node. It does no I/O. After each input, take the resulting work from `ready()`.
raft/Raft.appended: Reports that `append` and all earlier appends are durable.
raft/Raft.applied: Reports that the entries of `apply` and all earlier ones are applied.
raft/Raft.applyConfChange: Activates a committed membership change. Call it when you apply the entry, before `applied`.
raft/Raft.bootstrap: Sets the initial members. Call it only on an empty log, with the same list on every node.
raft/Raft.campaign: Starts an election, with a pre-vote if that is enabled.
raft/Raft.hasReady: Whether `ready` would return any work.
raft/Raft.lead: The leader's ID, or `0n` if it is unknown.
raft/Raft.logLoaded: Reports that entries which the log had to read from disk are available.
raft/Raft.members: All voters and learners, by ascending ID. Only a leader knows their progress.
raft/Raft.pendingConfIndex: Membership changes are ignored until this index is applied.
raft/Raft.propose: Proposes a command. Returns false if it is dropped, as without a leader, during a leadership transfer or with too much uncommitted data. Do not modify `data` afterwards.
raft/Raft.proposeBatch: Like `propose`, for several commands. All are accepted, or none.
raft/Raft.proposeConfChange: Proposes a membership change. One that is not allowed now becomes an empty entry, and the result is still true.
raft/Raft.readIndex: Starts a linearizable read. If no `ReadState` with this context arrives, retry with a new context.
raft/Raft.ready: Returns the work that has arisen since the last call. Each piece is returned once.
raft/Raft.receivedSnapshotIndex: The index of a received snapshot that is not yet durable, or 0.
raft/Raft.reportSnapshot: Reports the result of sending a snapshot. Call it for every one, or the follower may stall.
raft/Raft.reportUnreachable: Reports that a message to this member could not be delivered.
raft/Raft.setElectionTimeout: For tests. Sets the randomized timeout until the next change of role.
raft/Raft.step: Delivers a peer's message. Returns the reason if it is rejected.
raft/Raft.stepOwn: Delivers a local message without validating it.
raft/Raft.termAt: The term of an entry, or undefined if it is compacted or beyond the log.
raft/Raft.transferLeadership: Starts a leadership transfer, which is abandoned after an election timeout. Proposals are dropped meanwhile.
raft/RaftOptions: The options of `new Raft()`.
raft/RaftOptions.checkQuorum: A leader steps down if no quorum responds for `electionTicks`.
raft/RaftOptions.committedFrom: Releases a committed entry once it is durable on this node (`durable`), or immediately (`log`).
raft/RaftOptions.disableConfChangeValidation: Does not check a proposed membership change against the current configuration.
raft/RaftOptions.disableProposalForwarding: A follower drops proposals instead of forwarding them to the leader.
raft/RaftOptions.id: A unique, non-zero node ID.
raft/RaftOptions.inflightMessagesMax: The maximum number of unacknowledged appends per follower.
raft/RaftOptions.leaseReads: Serves reads from the leader's lease. It needs `checkQuorum` and bounded clock drift.
raft/RaftOptions.log: The durable log, filled with the stored state after a restart.
raft/RaftOptions.preVote: Polls the peers before incrementing the term (Raft thesis §9.6).
raft/RaftOptions.trustsOneVoter: For compatibility tests. Serves reads at once if there is one voter, as Go's leader does.
raft/RaftOptions.applied: The last index that is already applied. 0 selects the index of the log's snapshot.
raft/RaftRandom: The source of randomness for election timeouts.
raft/RaftRandom.below: Returns an integer in [0, limit).
raft/Ready: The work that has arisen since the previous `ready()`.
raft/Ready.softState: Present only if it changed.
raft/ReadState: The result of `readIndex`. Serve the read once `index` is applied.
raft/ReadState.context: The context that was passed to `readIndex`.
raft/Role: A node's role in its current term.
raft/SoftState: The leader and this node's role. They need not be persisted.
raft/StorageAppend: State to persist before you call `raft.appended()`.
raft/StorageAppend.commitsConfChange: The append commits a membership change. Sync it before you apply the change or announce its commit, or the node may restart with an outdated membership.
raft/StorageAppend.mustSync: Whether the write needs a sync, because it has entries, a new term or a vote.
raft/StorageAppend.responses: The `messages` and those addressed to this node, in order.
raft/StorageAppend.sequence: Counts from 1. Appends must become durable in this order.
raft/StorageAppend.hardState: Present only if it changed.
raft/StorageAppend.snapshot: A snapshot from the leader, which replaces the log up to its index.
raft/StorageApply: Committed entries to apply before you call `raft.applied()`.
raft/StorageApply.sequence: Counts from 1. Batches must be applied in this order.
raft/BootstrapPeer: An initial member. `context` is application data for its membership entry.
raft/Configuration: The voters and learners.
raft/LogLine: Receives the node's log messages.
raft/LogRefusal: One of the `LogRefusals`.
raft/LogRefusals: The reasons for which the log rejects a change, with the texts of Go's Raft library.
raft/StepRefusal: One of the `StepRefusals`.
raft/StepRefusals: The reasons for which `step` rejects a message, with the texts of Go's Raft library.
raft/LogSlice: Log entries, which must not be modified. `compacted` means that they are gone, and `not-now` that they are being read from disk.
raft/StableLog: The node's view of its durable log.
raft/StableLog.snapshot: The latest snapshot, or undefined if it is temporarily unavailable.
raft/MemoryStableLog: A `StableLog` in memory. Your application persists the data, and restores it after a restart.
raft/MemoryStableLog.append: Appends entries, and replaces any from the first new index on.
raft/MemoryStableLog.applySnapshot: Replaces the log with a leader's snapshot.
raft/MemoryStableLog.compact: Discards the entries up to and including `index`.
raft/MemoryStableLog.createSnapshot: Records a local snapshot at an applied index.
raft/MemoryStableLog.restore: Loads the persisted state after a restart.
raft/MemoryStableLog.residentFirstIndex: The first index that is in memory.
raft/MemoryStableLogOptions: The options of `new MemoryStableLog()`. Without any, all entries stay in memory until you compact them.
raft/MemoryStableLogOptions.onLoaded: Called when evicted entries have been read back. Call `raft.logLoaded()` then.
raft/MemoryStableLogOptions.readOlder: Reads back entries that were evicted from memory.
raft/MemoryStableLogOptions.entriesBytesMax: The memory limit for entries, including overhead. It applies only with `readOlder`.
raft/MemoryStableLogOptions.snapshot: Supplies the snapshot for a MsgSnap instead of the stored one. It returns undefined if none is available yet.
raft/ReadOlder: Reads a prefix of the entries in [from, end), and calls `done` asynchronously. An empty result means that they were compacted meanwhile.
raft/Progress: The leader's record of one member's replication. Only the Raft node should change it.
raft/Progress.appendsPaused: No append is sent until the member responds to an append or a heartbeat.
raft/Progress.becomeProbe: Starts searching for the last matching entry, after the snapshot if one was delivered.
raft/Progress.canBumpCommit: Whether an append would advance the member's commit index.
raft/Progress.isLearner: The member receives the log but does not vote.
raft/Progress.maybeDecrease: Handles a rejected append. Returns false if the rejection is stale.
raft/Progress.maybeUpdate: Records that the member has the log up to `index`. Returns false if that was known.
raft/Progress.next: The first index of the next append.
raft/Progress.pendingSnapshot: The index of the snapshot in flight, or 0.
raft/Progress.recentActive: Whether the member has responded since the last quorum check.
raft/Progress.sentEntries: Records that an append was sent.
raft/Progress.match: The last index that is known to be in the member's log.
raft/Progress.sentCommit: The highest commit index that was sent to the member.
raft/Progress.copy: A copy for a configuration change to modify. It shares the record of the messages in flight.
raft/Progress.becomeReplicate: Starts streaming appends without waiting for responses, once the last matching entry is known.
raft/Progress.becomeSnapshot: Pauses appends until the member has received a snapshot.
raft/ProgressState: Whether the leader probes a member's log, streams entries to it, or sends it a snapshot.
raft/mayBePassedOn: Whether a message of this type may be forwarded by a member other than its sender.
raft/peerMessageComplaint: Validates a message from the network. Returns an error text, or undefined if it may be passed to `step`.
encodeMessage: Encodes a Raft message in etcd's wire format.
decodeMessage: Decodes a Raft message from etcd's wire format.
decodeConfChange: Decodes the `data` of an entry of type 1.
decodeConfChangeV2: Decodes the `data` of an entry of type 2.
