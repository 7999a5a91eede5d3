// Replaces node:perf_hooks in etcdctl, which needs only a monotonic clock. Loading that module takes 3 ms.

export const performance = { now: () => process.uptime() * 1000 };
