// A tree of names and texts as YAML, in the manner of `kubectl get -o yaml`.

export type Tree = Scalar | readonly Tree[] | Names;
export type Names = ReadonlyMap<string, Tree>;

/** Told apart from a text: it needs no quotes. */
export class Plain {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Scalar = string | Plain;

const INDENT = '  ';
/** What would be read as something else than a text. */
const OTHER =
  /^(true|false|null|yes|no|on|off|~|[-+]?(\d[\d_]*\.?\d*|\.\d+)(e[-+]?\d+)?|0[xob]\w+|[\d:]+|\d{4}-\d.*|)$/i;
const SAFE = /^[\w/.$(*][\w/.$()*@%+=-]*([ :][\w/.$()*@%+=,;-]+)*$/;

export function yamlText(tree: Names): string {
  return namesText(tree, '').slice(0, -1);
}

function namesText(names: Names, indent: string): string {
  let text = '';
  for (const [name, value] of names)
    text += `${indent}${scalarText(name, '')}:${below(value, indent)}`;
  return text;
}

/** What follows a colon, with its line end. */
function below(value: Tree, indent: string): string {
  if (typeof value === 'string' || value instanceof Plain) {
    return ` ${scalarText(value, indent + INDENT)}\n`;
  }
  if (value instanceof Map) {
    return value.size === 0 ? ' {}\n' : `\n${namesText(value, indent + INDENT)}`;
  }
  const items = value as readonly Tree[];
  return items.length === 0 ? ' []\n' : `\n${items.map((item) => itemText(item, indent)).join('')}`;
}

function itemText(item: Tree, indent: string): string {
  if (!(item instanceof Map) || item.size === 0) return `${indent}-${below(item, indent)}`;
  const text = namesText(item, indent + INDENT);
  return `${indent}- ${text.slice(indent.length + INDENT.length)}`;
}

function scalarText(value: Scalar, indent: string): string {
  if (typeof value !== 'string') return value.text;
  if (indent !== '' && /\n/.test(value) && !/^\s|[^\n\t -\uffff]/.test(value)) {
    const lines = value.replace(/\n$/, '').split('\n');
    return [value.endsWith('\n') ? '|' : '|-', ...lines.map((line) => indent + line)].join('\n');
  }
  return SAFE.test(value) && !OTHER.test(value) ? value : JSON.stringify(value);
}
