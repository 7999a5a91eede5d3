// Tells whoever started the server how far it is: systemd (`Type=notify`) and podman listen at
// $NOTIFY_SOCKET. Source: sd_notify(3); etcd server/etcdmain/etcd.go (notifySystemd).
//
// Node cannot send datagrams to a unix socket, so a child does it: `systemd-notify`, else perl. The
// service manager sees another sender than its main process, hence `NotifyAccess=all` in the unit.

import { spawn } from 'node:child_process';
import type { Logger } from '../../base/log.js';

type ServiceState = 'READY=1' | 'STOPPING=1';

/** The manager looks at who has sent it, so the sender stays for a moment; @ is an abstract name. */
const PERL_SEND = `use Socket; my $place = $ENV{NOTIFY_SOCKET}; $place =~ s/^@/\\0/;
socket(my $out, PF_UNIX, SOCK_DGRAM, 0) or die "$!\\n";
connect($out, sockaddr_un($place)) && syswrite($out, $ARGV[0]) or die "$!\\n"; sleep 1`;

const SENDERS = [
  ['systemd-notify', []],
  ['perl', ['-e', PERL_SEND]],
] as const;

export function tellInitDaemon(log: Logger, state: ServiceState): void {
  if ((process.env.NOTIFY_SOCKET ?? '') === '') return;
  log.info('notifying init daemon', { state });
  const fail = (error: string): void => {
    log.error('failed to notify systemd for readiness', { state, error });
  };
  const tryFrom = (at: number): void => {
    const sender = SENDERS[at];
    if (sender === undefined) return fail('neither systemd-notify nor perl is installed');
    const [command, args] = sender;
    const child = spawn(command, [...args, state], { stdio: ['ignore', 'ignore', 'pipe'] });
    let complaint = '';
    child.stderr.on('data', (piece: Buffer) => {
      complaint += piece.toString('utf8');
    });
    // It was not started.
    child.on('error', () => tryFrom(at + 1));
    child.on('close', (code) => {
      if (code === 0) log.info('successfully notified init daemon', { state });
      else if (child.pid !== undefined) fail(complaint.trim());
    });
    // The last word of a process that ends need not be waited for.
    child.unref();
  };
  tryFrom(0);
}
