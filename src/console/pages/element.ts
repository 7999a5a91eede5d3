// What the page shows is a value, made anew from the state each time: `element('b', {}, 'text')`.
// `draw` changes the document only where it differs, so that the cursor, the scrolling and what is
// selected stay.
//
// Texts only ever become text: there is no way to give HTML, as keys and values are written by
// others.

/** Of whatever event, or node, it is for. */
type Handler = (event: never) => void;
type Attribute = string | number | boolean | undefined | Handler;

export interface Attributes {
  /** Tells apart what moves within a list. */
  readonly key?: string;
  /** Custom properties of the style sheet, such as `--share`: numbers only, as styles do things. */
  readonly style?: Readonly<Record<`--${string}`, number>>;
  /** Runs once, when it stands in the document. */
  readonly whenAdded?: Handler;
  readonly [name: string]: Attribute | Readonly<Record<string, number>>;
}

export interface Element {
  readonly tag: string;
  readonly attributes: Attributes;
  readonly content: readonly (Element | string)[];
}

export type Content = Element | string | false | undefined | readonly Content[];

export function element(tag: string, attributes: Attributes, ...content: Content[]): Element {
  return { tag, attributes, content: flat(content) };
}

function flat(content: readonly Content[]): (Element | string)[] {
  return content.flatMap((one): (Element | string)[] => {
    if (one === false || one === undefined || one === '') return [];
    return typeof one === 'string' || 'tag' in one ? [one] : flat(one);
  });
}

/** What a node was last drawn from. */
const drawn = new WeakMap<Node, Element>();
/** What is state of the node itself: set only if it differs from what the user has made of it. */
const PROPERTIES = new Set(['value', 'checked', 'disabled', 'hidden', 'open', 'readOnly']);
const NOT_ATTRIBUTES = new Set(['key', 'style', 'whenAdded']);

/** Makes the content of `parent` what is given. */
export function draw(parent: Node, content: readonly (Element | string)[]): void {
  const keyed = keepWanted(parent, content);
  let at = parent.firstChild;
  for (const one of content) {
    const key = typeof one === 'string' ? undefined : one.attributes.key;
    const known = key === undefined ? at : keyed.get(key);
    const isKept = known !== null && known !== undefined && isSameKind(known, one);
    const node = isKept ? known : newNode(one);
    if (node === at) at = at.nextSibling;
    else parent.insertBefore(node, at);
    drawNode(node, one);
    if (!isKept && typeof one !== 'string') one.attributes.whenAdded?.(node as never);
  }
  while (at !== null) {
    const next = at.nextSibling;
    parent.removeChild(at);
    at = next;
  }
}

/** Takes away what has a key and is not in `content`; the rest of these by their keys. */
function keepWanted(parent: Node, content: readonly (Element | string)[]): Map<string, Node> {
  const wanted = new Set(content.map((one) => (typeof one === 'string' ? '' : one.attributes.key)));
  const keyed = new Map<string, Node>();
  for (const node of [...parent.childNodes]) {
    const key = drawn.get(node)?.attributes.key;
    if (key === undefined) continue;
    if (wanted.has(key)) keyed.set(key, node);
    else parent.removeChild(node);
  }
  return keyed;
}

function isSameKind(node: Node, one: Element | string): boolean {
  if (typeof one === 'string') return node.nodeType === Node.TEXT_NODE;
  const before = drawn.get(node);
  return before?.tag === one.tag && before.attributes.key === one.attributes.key;
}

function newNode(one: Element | string): Node {
  return typeof one === 'string' ? document.createTextNode(one) : document.createElement(one.tag);
}

function drawNode(node: Node, one: Element | string): void {
  if (typeof one === 'string') {
    if (node.nodeValue !== one) node.nodeValue = one;
    return;
  }
  const before = drawn.get(node)?.attributes ?? {};
  // Made by `newNode` from an element.
  const target = node as HTMLElement;
  drawn.set(node, one);
  draw(node, one.content);
  for (const name of new Set([...Object.keys(before), ...Object.keys(one.attributes)])) {
    if (!NOT_ATTRIBUTES.has(name)) setAttribute(target, name, one.attributes[name] as Attribute);
  }
  for (const [name, value] of Object.entries(one.attributes.style ?? {})) {
    target.style.setProperty(name, String(value));
  }
}

function setAttribute(node: HTMLElement, name: string, value: Attribute): void {
  if (name.startsWith('on') || PROPERTIES.has(name)) {
    const properties = node as unknown as Record<string, Attribute | null>;
    const wanted = value ?? (name.startsWith('on') ? null : name === 'value' ? '' : false);
    if (properties[name] !== wanted) properties[name] = wanted;
  } else if (value === undefined || value === false) node.removeAttribute(name);
  else {
    const text = value === true ? '' : String(value);
    if (node.getAttribute(name) !== text) node.setAttribute(name, text);
  }
}
