// Runs the pods of rendered StatefulSets as local processes. Commands, arguments, variables and probes
// come from the manifests. Only pod host names and mount paths are replaced: by a loopback address
// per pod, and by directories.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { eventually } from '../../harness/eventually.js';
import { OUR_ETCD } from '../../harness/oracles.js';

const PROBES = ['startupProbe', 'livenessProbe', 'readinessProbe'] as const;

interface Variable {
  name: string;
  value?: string;
  valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: { name: string; key: string } };
}

interface Container
  extends Record<(typeof PROBES)[number], { httpGet: { path: string; port: string } }> {
  command: string[];
  args: string[];
  env: Variable[];
  envFrom: { configMapRef?: { name: string } }[];
  ports: { name: string; containerPort: number }[];
  volumeMounts: { name: string; mountPath: string }[];
}

interface Volume {
  name: string;
  secret?: { secretName: string };
  persistentVolumeClaim?: { claimName: string };
}

export interface Manifest {
  kind: string;
  metadata: { name: string };
  data?: Record<string, string>;
  spec: {
    replicas: number;
    serviceName: string;
    template: { spec: { containers: Container[]; volumes: Volume[] } };
  };
}

export function addressOf(pod: string): string {
  return `127.0.${pod.includes('replica') ? 2 : 1}.${Number(pod.split('-').at(-1)) + 1}`;
}

export class LocalPods {
  /** Has one directory for each secret and claim. */
  private readonly folder: string;
  private readonly running = new Map<string, ChildProcess>();
  private readonly specs = new Map<string, Manifest['spec']>();
  private manifests: readonly Manifest[] = [];

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Starts the pods that are not running. */
  apply(manifests: readonly Manifest[] = this.manifests): void {
    this.manifests = manifests;
    for (const { metadata, spec } of manifests.filter(({ kind }) => kind === 'StatefulSet')) {
      for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
        const pod = `${metadata.name}-${ordinal}`;
        this.specs.set(pod, spec);
        if (!this.running.has(pod)) this.start(pod, spec);
      }
    }
  }

  /** Waits for all probes of all pods. */
  async untilReady(): Promise<void> {
    for (const [pod, { template }] of this.specs) {
      const [container] = template.spec.containers;
      for (const { httpGet } of PROBES.map((probe) => container[probe])) {
        const port = container.ports.find(({ name }) => name === httpGet.port)?.containerPort;
        await eventually(async () => {
          if (!this.running.has(pod)) return;
          const response = await fetch(`http://${addressOf(pod)}:${port}${httpGet.path}`);
          assert.ok(
            response.ok,
            `${pod}: ${await response.text()}\n${this.logOf(pod).slice(-3000)}`,
          );
        });
      }
      assert.ok(this.running.has(pod), `${pod} exited\n${this.logOf(pod).slice(-3000)}`);
    }
  }

  async stop(signal: NodeJS.Signals, pods = [...this.running.keys()]): Promise<void> {
    const children = pods.flatMap((pod) => this.running.get(pod) ?? []);
    for (const child of children) child.kill(signal);
    await Promise.all(children.map((child) => once(child, 'exit')));
  }

  async loseVolume(pod: string): Promise<void> {
    await this.stop('SIGKILL', [pod]);
    rmSync(join(this.folder, `data-${pod}`), { recursive: true });
  }

  logOf(pod: string): string {
    return readFileSync(join(this.folder, `${pod}.log`), 'utf8');
  }

  private start(pod: string, spec: Manifest['spec']): void {
    const [container] = spec.template.spec.containers;
    const variables = this.variablesOf(pod, container);
    const localize = this.localizer(pod, spec);
    const [program, ...args] = [...container.command, ...container.args].map((text) => {
      const expanded = text.replace(/\$\((\w+)\)/g, (whole, name) => variables[name] ?? whole);
      // This name is compared with the certificate, and never resolved.
      return text.startsWith('--peer-cert-allowed-hostname') ? expanded : localize(expanded);
    });
    const env = {
      PATH: [dirname(OUR_ETCD), dirname(process.execPath), process.env.PATH].join(delimiter),
      ...Object.fromEntries(
        Object.entries(variables).map(([name, text]) => [name, localize(text)]),
      ),
    };
    const log = openSync(join(this.folder, `${pod}.log`), 'a');
    const child = spawn(program, args, { env, stdio: ['ignore', log, log] });
    closeSync(log);
    this.running.set(pod, child);
    child.once('exit', () => this.running.delete(pod));
  }

  private variablesOf(pod: string, { env, envFrom }: Container): Record<string, string> {
    const variables: Record<string, string> = {};
    for (const { configMapRef } of envFrom) {
      const source = this.manifests.find(({ metadata }) => metadata.name === configMapRef?.name);
      Object.assign(variables, source?.data ?? assert.fail('envFrom must name a ConfigMap'));
    }
    for (const { name, value, valueFrom } of env) {
      const secret = valueFrom?.secretKeyRef;
      if (secret)
        variables[name] = readFileSync(join(this.folder, secret.name, secret.key), 'utf8');
      else if (valueFrom?.fieldRef?.fieldPath === 'metadata.name') variables[name] = pod;
      else variables[name] = value ?? assert.fail(`${name} has no value`);
    }
    return variables;
  }

  private localizer(
    pod: string,
    { serviceName, template }: Manifest['spec'],
  ): (text: string) => string {
    const directories = new Map<string, string>();
    for (const { name, mountPath } of template.spec.containers[0].volumeMounts) {
      const volume = template.spec.volumes.find((each) => each.name === name);
      const source = volume?.secret?.secretName ?? volume?.persistentVolumeClaim?.claimName;
      const directory = join(this.folder, source ?? `${name}-${pod}`);
      mkdirSync(directory, { recursive: true });
      directories.set(mountPath, directory);
    }
    const mounts = new RegExp([...directories.keys()].join('|'));
    const hosts = new RegExp(`([\\w-]+)\\.${serviceName}\\.default\\.svc\\.cluster\\.local`, 'g');
    return (text) =>
      text
        .replace('0.0.0.0', addressOf(pod))
        .replace(hosts, (_, other) => addressOf(other))
        .replace(mounts, (path) => directories.get(path) ?? path);
  }
}
