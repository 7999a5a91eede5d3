# The differences that the side-by-side tests accept between Go etcd (`theirs`) and etcd-ts (`ours`).
# The tests fail on a difference that has no row here, and on a row whose difference no longer occurs.
# COMPATIBILITY.md links each method, flag and command that a `request` names, so run `npm run gen` after a change.

# gRPC responses: `npm run differential`
#
# `request` is a method with conditions on its fields, or `row~text` for a test case name with spaces as `-`.
# `field` is the response field that differs; `status` means the code and message, and covers the rest of
# that response. Values are JSON, `*` matches anything and `-` means absent.
D1:
  request: KV.* sort_order=0 sort_target!=0 limit>0
  field: '*kvs*'
  theirs: '*'
  ours: '*'
  reason: With a sort target but no order, Go etcd sorts only the first limit+1 keys. etcd-ts sorts the whole range, so the limit keeps the lowest.
D2:
  request: Maintenance.HashKV revision<0
  field: status
  theirs: '"OK"'
  ours: '"InvalidArgument etcdserver: negative revision"'
  reason: Go etcd hashes nothing and echoes the negative revision.
D3:
  request: raw row~no-message,-stream-ended-by-headers
  field: '*'
  theirs: '*'
  ours: '*'
  reason: Go etcd never responds to a call that ends with its headers. etcd-ts returns Unknown `EOF`, as both do after an empty DATA frame.
D4:
  request: KV.RangeStream sort_order=0 sort_target!=0
  field: '*'
  theirs: '*'
  ours: '*'
  reason: Go etcd sorts each message separately and resumes at the wrong key, duplicating and skipping keys. etcd-ts streams the result of Range.
D5:
  request: KV.RangeStream sort_order=2
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: Go etcd streams only in ascending key order.
D6:
  request: KV.RangeStream sort_order=1 sort_target!=0
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: See D5.
D7:
  request: KV.RangeStream min_mod_revision!=0
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: Go etcd does not support revision filters when streaming.
D8:
  request: KV.RangeStream max_mod_revision!=0
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: See D7.
D9:
  request: KV.RangeStream min_create_revision!=0
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: See D7.
D10:
  request: KV.RangeStream max_create_revision!=0
  field: status
  theirs: '"Unimplemented *"'
  ours: '"OK"'
  reason: See D7.
D11:
  request: Lock.*
  field: status
  theirs: '"Unknown etcdserver: *"'
  ours: '"* etcdserver: *"'
  reason: Go etcd returns Unknown for every error. etcd-ts keeps the error's usual code.
D12:
  request: Election.*
  field: status
  theirs: '"Unknown etcdserver: *"'
  ours: '"* etcdserver: *"'
  reason: See D11.
D13:
  request: Watch.Watch row~progress-beside-a-compacted-watcher
  field: control*
  theirs: '-'
  ours: '*'
  reason: In Go etcd, a compacted watcher blocks progress notifications on its stream until the client cancels it.
D14:
  request: Watch.Watch row~the-id--1
  field: control*
  theirs: '-'
  ours: '*'
  reason: Go etcd grants watch ID -1, which also means "no watcher" in progress notifications. etcd-ts rejects it as a duplicate.
D16:
  request: Election.Observe
  field: status
  theirs: '"OK"'
  ours: '"* etcdserver: *"'
  reason: Go etcd ends the stream silently when the client lacks read permission.
D17:
  request: KV.*
  field: '*kvs*lease'
  theirs: '-'
  ours: '*'
  reason: With `keys_only`, Go etcd 3.7 omits the lease unless it sorts by value. etcd-ts returns it, as 3.6 does.
D18:
  request: Lock.Lock row~repeated
  field: header.revision
  theirs: '*'
  ours: '*'
  reason: A call that finds the key of its lease writes it again, so that the late cleanup of an earlier call cannot delete it.
D19:
  request: Election.Campaign row~repeated
  field: header.revision
  theirs: '*'
  ours: '*'
  reason: See D18. Go etcd writes the key again only for a new value.
D20:
  request: KV.RangeStream row~over-2-MiB
  field: messages*
  theirs: '*'
  ours: '*'
  reason: A message ends with the record that reaches 2 MiB. Go etcd limits only the number of keys, so its messages can have any size.

# etcdctl: test/interop/etcd/commands/our-etcdctl.ecosystem.test.ts
C1:
  request: '`completion SHELL`, `__complete`'
  theirs: scripts of 200 to 1,900 lines
  ours: short scripts that call `etcdctl __complete`, which prints nothing to stderr
  reason: The scripts list no commands, so they cannot become outdated
C2:
  request: '`member list --consistency=x`'
  theirs: the error quotes the default of `get`
  ours: the error quotes the given value
  reason: The error should describe the input
O7:
  request: a security setting that cannot apply, such as a TLS file beside only `http` URLs
  theirs: ignored, or an error about the file
  ours: an error that names the setting, exit code 1
  reason: The port would be open although the operator has protected it
C3:
  request: an invalid variable such as `ETCDCTL_DIAL_TIMEOUT=abc`
  theirs: ignored
  ours: ignored with a warning
  reason: Ignored settings are hard to diagnose
C4:
  request: '`lease … -w protobuf`'
  theirs: prints only the header
  ours: prints the whole response
  reason: No data is lost
C5:
  request: '`txn` with a lease comparison, or an operator such as `==`'
  theirs: panic, exit code 2
  ours: compares hexadecimal lease IDs; `malformed comparison`, exit code 3
  reason: Lease comparisons are part of the API
C6:
  request: '`--debug`'
  theirs: prints the flags and the gRPC library's log
  ours: prints the flags, without the password and token
  reason: That log is specific to grpc-go
C7:
  request: '`txn` input without its closing blank lines'
  theirs: '`EOF`'
  ours: '`EOF`, then the unfinished section and the fix'
  reason: The error should name the cause
C8:
  request: '`snapshot status`, `snapshot restore` and other added commands'
  theirs: help with exit code 0, or `unknown command`
  ours: run by their full names; help lists them in a separate section
  reason: A backup check must not succeed without reading the file
C9:
  request: '`txn` with arguments or `key = "value"`; a duration as TTL; v2 commands; a revision that is not a number'
  theirs: an error
  ours: accepted, or an error that says what to type
  reason: Guides use these forms
C10:
  request: '`make-mirror` after a temporary error, and with leased keys'
  theirs: exits; their copies are permanent
  ours: retries; their copies have leases
  reason: An election should not stop a mirror, and a copied lock must expire
C11:
  request: a failed connection, a timeout, a mistyped flag or variable, `auth enable` without a root user, an empty `--lease`, an unsupported `-w`
  theirs: the error, if any; for a connection, also the client library's log
  ours: the same error, and a line that starts with `Hint:`
  reason: The hint names the cause and what to type
C12:
  request: '`--revision` where the flag is `--rev`'
  theirs: '`unknown flag`'
  ours: accepted
  reason: The added commands take both spellings, too
C13:
  request: 'more arguments than a command uses, as in `put`, `get`, `watch` or `defrag`; more input than `txn` or a piped password uses'
  theirs: ignores the rest
  ours: an error, and nothing is written
  reason: An unquoted value loses its other words
C14:
  request: a password prompt
  theirs: on stdout
  ours: on stderr
  reason: Standard output carries only the result
C15:
  request: '`endpoint health` with endpoints of different clusters'
  theirs: exit code 0
  ours: the same rows, then an error with the cluster IDs and exit code 1
  reason: A client with these endpoints reads and writes both clusters
C16:
  request: an unknown subcommand
  theirs: help with exit code 0
  ours: an error with the nearest subcommand, exit code 1
  reason: A script must not succeed without running its command
C17:
  request: an unknown variable other than `ETCDCTL_API`
  theirs: the warning has its value
  ours: the value is masked
  reason: It may be a password under a mistyped name

# etcdutl: test/interop/etcd/commands/our-etcdutl.test.ts
U1:
  request: '`help` for an unknown command'
  theirs: usage without `--help`
  ours: full usage
  reason: All flags are listed
U2:
  request: '`completion SHELL`'
  theirs: scripts of hundreds of lines
  ours: ten-line scripts that call `etcdutl __complete`
  reason: See C1
U3:
  request: '`snapshot status` of an empty file'
  theirs: '`write …: bad file descriptor`'
  ours: '`file size too small 0`'
  reason: The error names the cause
U4:
  request: '`snapshot status` of a corrupted snapshot'
  theirs: prints the status, exit code 0
  ours: also reports the checksum mismatch, exit code 1
  reason: Verification should fail if a restore would
U5:
  request: '`hashkv --rev=-1`'
  theirs: the hash of no data
  ours: '`negative revision`, exit code 1'
  reason: See D2
U6:
  request: '`backup`'
  theirs: unknown command
  ours: lists, verifies and restores a continuous backup
  reason: It is an extension, unrelated to the `backup` command of 3.5
U7:
  request: an unknown subcommand
  theirs: help with exit code 0
  ours: an error with the nearest subcommand, exit code 1
  reason: See C16
U8:
  request: a mistyped flag
  theirs: the error
  ours: the same error, and a line that starts with `Hint:`
  reason: See C11
U9:
  request: '`defrag`, `migrate` or `version` with an argument that it does not use'
  theirs: ignores it
  ours: an error, and nothing is written
  reason: See C13
U10:
  request: '`snapshot restore` without `--bump-revision`'
  theirs: keeps the revision and the history
  ours: raises the revision, and marks the history compacted
  reason: A watcher must not miss changes without an error

# JSON gateway: test/interop/clients/gateway.slow.test.ts
G1:
  request: a transaction nested 3,000 levels deep
  theirs: '`etcdserver: too many operations in txn request`'
  ours: '`proto: exceeded max recursion depth`'
  reason: It is rejected during decoding, as over gRPC
G2:
  request: '`lease/keepalive`, `watch` with invalid JSON'
  theirs: no response, or an empty one
  ours: '400 with the parse error'
  reason: A hang hides the mistake
G3:
  request: the same routes with an empty body
  theirs: no response, or an empty one
  ours: '400 `the request body contains no message`'
  reason: See G2
G4:
  request: lock and election errors
  theirs: '500, code 2'
  ours: the error's usual status and code
  reason: See D11
G6:
  request: '`/v3/kv/rangestream`'
  theirs: not found
  ours: streams `{"result":…}` lines
  reason: Large ranges need no buffering

# HTTP endpoints: test/interop/etcd/http-ports.test.ts
H1:
  request: '`//%76ersion`'
  theirs: redirects to the nonexistent `/%2576ersion`
  ours: redirects to `/%76ersion`
  reason: The path is already percent-encoded

# Server options: test/interop/etcd/commands/options.ecosystem.test.ts
O1:
  request: an option marked unsupported in OPTIONS.md
  theirs: supported
  ours: error, exit code 1
  reason: Ignoring it would suggest that it is in effect
O2:
  request: the flags of etcd-ts's own features, such as `--backup-url` and `--unsafe-no-lock` (OPTIONS.md)
  theirs: unknown flags
  ours: accepted
  reason: Node.js can neither lock nor map a file by itself; the rest are optional features
O3:
  request: '`--log-level=x`, or `cors: x` in a file'
  theirs: panic, exit code 2
  ours: the same message on one line, exit code 1
  reason: It is an ordinary configuration error
O4:
  request: '`corrupt-check-time: 10m` in a file'
  theirs: accepts only nanoseconds
  ours: accepts both
  reason: Flags and files share one syntax
O5:
  request: '`client-crl-file`, `peer-crl-file` in a file'
  theirs: ignored
  ours: applied
  reason: Ignoring a CRL is unsafe
O6:
  request: invalid `advertise-client-urls` in a file
  theirs: the error names `advertise-peer-urls`
  ours: the error names the right key
  reason: The error should describe the input
