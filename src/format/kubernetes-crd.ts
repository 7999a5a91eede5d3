// kube-apiserver stores a CustomResourceDefinition as apiextensions.k8s.io/v1beta1, which it has not
// served since Kubernetes 1.22. This converts it to v1, as kube-apiserver does for its clients.

import { Plain, type Tree } from './yaml-writer.js';

type Mapping = Map<string, Tree>;

/** Fields that v1beta1 has once in `spec` if all versions share them, and their names in v1. */
const SHARED_FIELDS = {
  validation: 'schema',
  subresources: 'subresources',
  additionalPrinterColumns: 'additionalPrinterColumns',
  selectableFields: 'selectableFields',
};
/** Each version gets a copy of those fields, so without a bound the output could be quadratic. */
const VERSIONS_MAX = 32;

/** Modifies the object in place. Any other kind or version stays as it is. */
export function convertStoredCrd(object: Mapping): void {
  if (object.get('apiVersion') !== 'apiextensions.k8s.io/v1beta1') return;
  const spec = object.get('spec');
  if (object.get('kind') !== 'CustomResourceDefinition' || !(spec instanceof Map)) return;
  const versions = mappingsOf(spec.get('versions'));
  if (versions.length === 0 || versions.length > VERSIONS_MAX) return;
  object.set('apiVersion', 'apiextensions.k8s.io/v1');
  spec.delete('version');
  for (const owner of [spec, ...versions]) {
    for (const column of mappingsOf(owner.get('additionalPrinterColumns')))
      move(column, 'JSONPath', [column], 'jsonPath');
  }
  for (const [name, newName] of Object.entries(SHARED_FIELDS)) move(spec, name, versions, newName);
  const preserves = spec.get('preserveUnknownFields');
  if (preserves instanceof Plain && preserves.text === 'false')
    spec.delete('preserveUnknownFields');
  const conversion = spec.get('conversion');
  if (conversion instanceof Map) nestWebhook(conversion);
}

function nestWebhook(conversion: Mapping): void {
  const webhook: Mapping = new Map();
  move(conversion, 'webhookClientConfig', [webhook], 'clientConfig');
  move(conversion, 'conversionReviewVersions', [webhook], 'conversionReviewVersions');
  if (webhook.size > 0) conversion.set('webhook', webhook);
}

function move(source: Mapping, name: string, targets: readonly Mapping[], newName: string): void {
  const value = source.get(name);
  if (value === undefined) return;
  source.delete(name);
  for (const target of targets) target.set(newName, value);
}

function mappingsOf(list: Tree | undefined): Mapping[] {
  return Array.isArray(list) ? list.filter((item) => item instanceof Map) : [];
}
