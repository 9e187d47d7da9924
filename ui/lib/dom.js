// Views describe elements with h(), and render() makes the document match. Elements that stay keep focus, selection and scroll.
// Text becomes a text node, and nothing here parses markup.
import { printable } from './words.js';

/** @typedef {{ source: VNode | string, node: Element | Text, children: Map<string, Mounted> }} Mounted */

const SVG = 'http://www.w3.org/2000/svg';

/**
 * @param {string} name a tag with its classes: 'span.badge.good'
 * @param {Props} [props] attributes, handlers such as `onclick`, `style` as an object, and `key` to tell siblings apart
 * @param {Child[]} children
 * @returns {VNode}
 */
export function h(name, props = {}, ...children) {
  const [tag, ...classes] = name.split('.');
  if (props.class) classes.push(props.class);
  return { tag, props: classes.length ? { ...props, class: classes.join(' ') } : props, children };
}

/**
 * Returns the last result while the arguments are the same objects. render() skips a description that it has seen.
 * @template {unknown[]} A, R
 * @param {(...args: A) => R} make
 * @returns {(...args: A) => R}
 */
export function memo(make) {
  /** @type {{ args: A, result: R } | undefined} */
  let last;
  return (...args) => {
    if (!last?.args.every((arg, i) => arg === args[i])) last = { args, result: make(...args) };
    return last.result;
  };
}

/**
 * A child without a key is known by its place. An absent one keeps that place, so its siblings stay.
 * @param {Child[]} children @param {string} place @param {Map<string, VNode | string>} found
 */
function flatten(children, place = '', found = new Map()) {
  children.forEach((child, i) => {
    if (Array.isArray(child)) flatten(child, `${place}${i}.`, found);
    else if (typeof child === 'object' && child) found.set(`${place}${child.props.key ?? i} ${child.tag}`, child);
    else if (child || child === 0) found.set(`${place}${i}`, String(child));
  });
  return found;
}

/** @param {any} element @param {string} name @param {any} value */
function setProp(element, name, value) {
  if (name === 'key') return;
  if (name.startsWith('on')) element[name] = value ?? null;
  else if (name === 'style') for (const part in value) element.style.setProperty(part, value[part]);
  else if (name === 'value' || name === 'checked') {
    if (element[name] !== value) element[name] = value ?? '';
  } else if (value === undefined || value === false) element.removeAttribute(name);
  else element.setAttribute(name, value === true ? '' : value);
}

/** @param {Element} parent @param {VNode | string} source @param {Mounted} [old] @returns {Mounted} */
function patch(parent, source, old) {
  if (old?.source === source) return old;
  if (typeof source === 'string') {
    const node = old?.node ?? document.createTextNode('');
    node.nodeValue = printable(source, parent.tagName === 'PRE');
    return { source, node, children: new Map() };
  }
  const drawn = source.tag === 'svg' || parent.namespaceURI === SVG;
  const node = /** @type {Element} */ (old?.node ?? (drawn ? document.createElementNS(SVG, source.tag) : document.createElement(source.tag)));
  const children = patchChildren(node, source.children, old?.children ?? new Map());
  const before = typeof old?.source === 'object' ? old.source.props : {};
  for (const name in before) if (!(name in source.props)) setProp(node, name, undefined);
  for (const name in source.props) if (source.props[name] !== before[name]) setProp(node, name, source.props[name]);
  return { source, node, children };
}

/** @param {Element} parent @param {Child[]} children @param {Map<string, Mounted>} old */
function patchChildren(parent, children, old) {
  const wanted = flatten(children);
  for (const [key, gone] of old) if (!wanted.has(key)) gone.node.remove();
  /** @type {Map<string, Mounted>} */
  const mounted = new Map();
  let next = parent.firstChild;
  for (const [key, source] of wanted) {
    const child = patch(parent, source, old.get(key));
    if (child.node === next) next = next.nextSibling;
    else parent.insertBefore(child.node, next);
    mounted.set(key, child);
  }
  return mounted;
}

/** @type {WeakMap<Element, Map<string, Mounted>>} */
const roots = new WeakMap();

/** @param {Element} root @param {Child} content */
export function render(root, content) {
  roots.set(root, patchChildren(root, [content], roots.get(root) ?? new Map()));
}

/** @param {Event} event of a field @returns {string} what the field has now */
export const typed = (event) => /** @type {HTMLInputElement} */ (event.target).value;

/** @param {(field: (name: string) => string) => void} take @returns {(event: Event) => void} a handler for `onsubmit` */
export const submitted = (take) => (event) => {
  event.preventDefault();
  const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
  take((name) => String(data.get(name) ?? ''));
};
