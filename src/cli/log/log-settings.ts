// How the server logs: `--logger`, `--log-level`, `--log-format`, `--log-outputs` and the rotation of
// a file among them. Source: etcd server/embed/config_logging.go, client/pkg/logutil.

import { devNull } from 'node:os';
import type { LogLevel } from '../../base/log.js';
import { quote } from '../command/go-text.js';
import type { RotationSettings } from './log-rotation.js';
import type { OptionReader } from '../../config/option-reader.js';

export interface LogSettings {
  readonly level: LogLevel;
  readonly format: 'json' | 'console';
  /** `stderr`, `stdout`, `systemd/journal` alone, or paths of files. */
  readonly outputs: readonly string[];
  /** Of the file among the outputs; undefined: it grows for ever. */
  readonly rotation: RotationSettings | undefined;
}

/** zap's names, in small letters or in capitals. */
const LEVELS: Readonly<Record<string, LogLevel>> = {
  '': 'info',
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  warning: 'warn',
  error: 'error',
  dpanic: 'panic',
  panic: 'panic',
  fatal: 'fatal',
};
const DEFAULT = 'default';
export const JOURNAL = 'systemd/journal';
const STREAMS = [DEFAULT, 'stderr', 'stdout'];
const NOWHERE = '/dev/null';
const ROTATED_MEBIBYTES = 100;

/** What a log is before anybody has said how it is to be. */
export const EARLY_LOG: LogSettings = {
  level: 'info',
  format: 'json',
  outputs: ['stderr'],
  rotation: undefined,
};

/** A text says what is wrong. */
export function logSettings(read: OptionReader): LogSettings | string {
  const logger = read.text('logger');
  if (logger === 'capnslog') return '--logger=capnslog is removed in v3.5';
  if (logger !== 'zap') return `unknown logger option ${quote(logger)}`;
  const outputs = outputsOf(read);
  if (typeof outputs === 'string') return outputs;
  const rotation = read.boolean('enable-log-rotation') ? rotationOf(read) : undefined;
  if (typeof rotation === 'string') return rotation;
  const name = read.text('log-level');
  const level = Object.hasOwn(LEVELS, name.toLowerCase()) ? LEVELS[name.toLowerCase()] : undefined;
  if (level === undefined) return `unrecognized level: ${quote(name)}`;
  const format = read.text('log-format') || 'json';
  if (format !== 'json' && format !== 'console') {
    return `unknown log format: ${format}, supported values json, console`;
  }
  return { level, format, outputs, rotation };
}

function outputsOf(read: OptionReader): readonly string[] | string {
  const outputs = read.set('log-outputs');
  if (outputs.length > 1) {
    if (outputs.includes(DEFAULT)) {
      return `multi logoutput for ${quote(DEFAULT)} is not supported yet`;
    }
    if (outputs.includes(JOURNAL)) {
      const all = outputs.map(quote).join(' ');
      return `running with systemd/journal but other '--log-outputs' values ([${all}]) are configured with 'default'; override 'default' value with something else`;
    }
  }
  // Who names it wants to hear nothing, whatever stands beside it.
  if (outputs.includes(NOWHERE)) return [devNull];
  return outputs.length === 0
    ? ['stderr']
    : outputs.map((name) => (name === DEFAULT ? 'stderr' : name));
}

function rotationOf(read: OptionReader): RotationSettings | string {
  const outputs = read.set('log-outputs');
  const files = outputs.filter((name) => !STREAMS.includes(name));
  if (files.length > 1 || (files.length === 0 && outputs.length <= 1)) {
    return '--log-outputs requires a single file path when --log-rotate-config-json is defined';
  }
  const text = read.text('log-rotation-config-json');
  let config: unknown;
  try {
    config = JSON.parse(text);
  } catch (error) {
    const { message } = error as Error;
    const position = Number(/at position (\d+)/.exec(message)?.[1] ?? text.length);
    const cause = position < text.trimEnd().length ? message : 'unexpected end of JSON input';
    return `improperly formatted log rotation config: ${cause}`;
  }
  return readRotation(config);
}

const ROTATION_TYPES = {
  maxsize: 'int',
  maxage: 'int',
  maxbackups: 'int',
  localtime: 'bool',
  compress: 'bool',
} as const;

function readRotation(config: unknown): RotationSettings | string {
  const invalid = (words: string): string =>
    `invalid log rotation config: json: cannot unmarshal ${words}`;
  if (typeof config !== 'object' || config === null || Array.isArray(config)) {
    const kind = Array.isArray(config) ? 'array' : kindOf(config);
    return invalid(`${kind} into Go value of type embed.logRotationConfig`);
  }
  const values = new Map(Object.entries(config).map(([key, value]) => [key.toLowerCase(), value]));
  for (const [name, type] of Object.entries(ROTATION_TYPES)) {
    const value = values.get(name) ?? (type === 'int' ? 0 : false);
    const fits = type === 'int' ? Number.isSafeInteger(value) : typeof value === 'boolean';
    if (fits) continue;
    const shown = type === 'int' && typeof value === 'number' ? `number ${value}` : kindOf(value);
    return invalid(
      `${shown} into Go struct field logRotationConfig.Logger.${name} of type ${type}`,
    );
  }
  const count = (name: string): number => Number(values.get(name) ?? 0);
  return {
    mebibytesMax: count('maxsize') || ROTATED_MEBIBYTES,
    daysMax: count('maxage'),
    filesMax: count('maxbackups'),
    isLocalTime: values.get('localtime') === true,
    isCompressed: values.get('compress') === true,
  };
}

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}
