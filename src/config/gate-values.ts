// The value of --feature-gates: `A=true,B=false`, in the words of etcd's parser where it is none.
// Source: etcd pkg/featuregate/feature_gate.go.

import { quote } from '../base/quote.js';
import { type FeatureGate, type FeatureGates, GATES, GATES_STANDARD } from './feature-gates.js';
import type { Logger } from '../base/log.js';
import { isBoolean, parseBoolean } from './flag-values.js';

/** A text says why it is no list of gates. */
export function parseGates(text: string): FeatureGates | string {
  const given = new Map<string, boolean>();
  for (const item of text.split(',')) {
    if (item === '') continue;
    const equals = item.indexOf('=');
    const name = (equals < 0 ? item : item.slice(0, equals)).trim();
    if (equals < 0) return `missing bool value for ${name}`;
    const value = item.slice(equals + 1).trim();
    if (!isBoolean(value)) {
      const syntax = `strconv.ParseBool: parsing ${quote(value)}: invalid syntax`;
      return `invalid value of ${name}=${value}, err: ${syntax}`;
    }
    given.set(name, parseBoolean(value));
  }
  const unknown = [...given.keys()].find((name) => !isGate(name));
  return unknown === undefined ? settled(given) : `unrecognized feature gate: ${unknown}`;
}

function isGate(name: string): name is FeatureGate {
  return Object.hasOwn(GATES, name);
}

/** A gate that is not named follows AllAlpha or AllBeta, if that is. */
function settled(given: ReadonlyMap<string, boolean>): FeatureGates {
  const gates: Record<FeatureGate, boolean> = { ...GATES_STANDARD };
  for (const [name, gate] of Object.entries(GATES)) {
    if (!isGate(name)) continue;
    const all = given.get(gate.stage === 'ALPHA' ? 'AllAlpha' : 'AllBeta');
    gates[name] = given.get(name) ?? all ?? gate.standard;
  }
  return gates;
}

/** Why these gates cannot be had together. */
export function gatesComplaint(gates: FeatureGates, log: Logger): string | undefined {
  if (gates.LeaseCheckpoint && !gates.LeaseCheckpointPersist) {
    log.warn(
      'Detected that checkpointing is enabled without persistence. Consider enabling feature gate LeaseCheckpointPersist',
    );
  }
  if (gates.LeaseCheckpointPersist && !gates.LeaseCheckpoint) {
    return 'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint';
  }
  return undefined;
}
