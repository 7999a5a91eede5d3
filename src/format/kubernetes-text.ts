// Reads a stored Kubernetes object as `kubectl get -o yaml` shows it, without kube-apiserver. Built-in
// kinds are stored as protobuf, and custom resources as JSON. `managedFields` are left out of the text.

import { decodeText } from './byte-text.js';
import { jsonTree } from './json-tree.js';
import { convertStoredCrd } from './kubernetes-crd.js';
import { kubernetesProtobufTree } from './kubernetes-protobuf.js';
import { type Names, type Tree, yamlText } from './yaml-writer.js';

export interface KubernetesObject {
  readonly kind: string;
  readonly isSecret: boolean;
  readonly tree: Names;
  readonly text: string;
  /**
   * The entries of `managedFields`. The newest one need not be the last writer: a write that only
   * removes fields, or that goes through the scale subresource, records no time.
   */
  readonly managers: readonly FieldManager[];
}

export interface FieldManager {
  readonly name: string;
  /** RFC 3339, or ''. */
  readonly time: string;
}

const JSON_START = 0x7b;
/** More than any Kubernetes object has. */
const JSON_BYTES_MAX = 4_194_304;

/** Returns undefined for any other value. */
export function readKubernetes(value: Uint8Array): KubernetesObject | undefined {
  const tree = kubernetesProtobufTree(value) ?? readJson(value);
  if (!(tree instanceof Map)) return undefined;
  const [apiVersion, kind] = [tree.get('apiVersion'), tree.get('kind')];
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return undefined;
  convertStoredCrd(tree);
  return {
    kind,
    isSecret: apiVersion === 'v1' && kind === 'Secret',
    tree,
    managers: takeManagers(tree),
    // Lists do not need the text.
    get text() {
      return yamlText(tree);
    },
  };
}

export function managerNames({ managers }: KubernetesObject): string[] {
  return [...new Set(managers.map(({ name }) => name))];
}

function readJson(value: Uint8Array): Tree | undefined {
  if (value[0] !== JSON_START || value.length > JSON_BYTES_MAX) return undefined;
  const text = decodeText(value) ?? '';
  return text.includes('"apiVersion"') && text.includes('"kind"') ? jsonTree(text) : undefined;
}

/** Removes `managedFields` from the object. */
function takeManagers(object: Names): FieldManager[] {
  const metadata = object.get('metadata');
  if (!(metadata instanceof Map)) return [];
  const entries: Names[] = [metadata.get('managedFields')]
    .flat()
    .filter((entry) => entry instanceof Map);
  metadata.delete('managedFields');
  const textOf = (tree: Tree | undefined): string => (typeof tree === 'string' ? tree : '');
  return entries.map((entry) => ({
    name: textOf(entry.get('manager')),
    time: textOf(entry.get('time')),
  }));
}
