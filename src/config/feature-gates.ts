// Feature gates: what is not settled yet in etcd and can be switched on or off
// (`--feature-gates=A=true,B=false`). AllAlpha and AllBeta stand for all gates of their stage that
// are not named themselves. Source: etcd server/features/etcd_features.go, pkg/featuregate.

interface Gate {
  readonly standard: boolean;
  readonly stage: 'ALPHA' | 'BETA';
}

export const GATES = {
  AllAlpha: { standard: false, stage: 'ALPHA' },
  AllBeta: { standard: false, stage: 'BETA' },
  CompactHashCheck: { standard: false, stage: 'ALPHA' },
  FastLeaseKeepAlive: { standard: true, stage: 'BETA' },
  InitialCorruptCheck: { standard: false, stage: 'ALPHA' },
  LeaseCheckpoint: { standard: false, stage: 'ALPHA' },
  LeaseCheckpointPersist: { standard: false, stage: 'ALPHA' },
  PriorityRequest: { standard: false, stage: 'ALPHA' },
  SetMemberLocalAddr: { standard: false, stage: 'ALPHA' },
  StopGRPCServiceOnDefrag: { standard: false, stage: 'ALPHA' },
  /** How Go's readers share memory with a write: nothing that anybody here could notice. */
  TxnModeWriteWithSharedBuffer: { standard: true, stage: 'BETA' },
} as const satisfies Readonly<Record<string, Gate>>;

export type FeatureGate = keyof typeof GATES;
export type FeatureGates = Readonly<Record<FeatureGate, boolean>>;

export const GATES_STANDARD = Object.fromEntries(
  Object.entries(GATES).map(([name, gate]) => [name, gate.standard]),
) as FeatureGates;
