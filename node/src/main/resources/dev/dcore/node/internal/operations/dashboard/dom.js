// DOM and formatting functions. Data from members is always inserted as text, never as markup.

const SVG = 'http://www.w3.org/2000/svg';

/** Creates an element. A child that is not an element becomes a text node. */
export function el(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return filled(document.createElementNS(SVG, tag), attributes, children);
}

function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value !== null && value !== false) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.filter(child => child !== null).map(shown));
  return element;
}

/**
 * Replaces invisible and direction-changing characters with `?`, as the commands do. Persian
 * and emojis need their joiners, so those are kept.
 */
function shown(child) {
  return typeof child === 'string' ? child.replace(/(?![\n\t\u200c\u200d])[\p{Cc}\p{Cf}]/gu, '?') : child;
}

/** Isolates text from a member, which may be written right to left. */
export function own(text) {
  return el('bdi', {}, text);
}

/** Sets the text only if it differs, to avoid repaints and screen reader announcements. */
export function say(element, text) {
  const harmless = shown(text);
  if (element.textContent !== harmless) {
    element.textContent = harmless;
  }
}

/** As {@link say}, for an attribute. Returns whether it changed. */
export function mark(element, name, value) {
  const differs = element.getAttribute(name) !== String(value);
  if (differs) {
    element.setAttribute(name, value);
  }
  return differs;
}

/** The rows of each list, by their keys. */
const rows = new WeakMap();

/**
 * Renders a list. Existing rows are reused, so they keep their focus and selection.
 * `make` creates a row for an item, and `update` brings it up to date.
 */
export function keyed(parent, items, keyOf, make, update) {
  const before = rows.get(parent) ?? new Map();
  const now = new Map(items.map(item => [keyOf(item), item]));
  for (const [key, row] of before) {
    if (!now.has(key)) {
      row.remove();
      before.delete(key);
    }
  }
  let next = parent.firstChild;
  for (const [key, item] of now) {
    const row = before.get(key) ?? make(item);
    before.set(key, row);
    update(row, item);
    if (row === next) {
      next = next.nextSibling;
    } else if (row.isConnected && parent.moveBefore) {
      parent.moveBefore(row, next);
    } else {
      parent.insertBefore(row, next);
    }
  }
  rows.set(parent, before);
}

/** The shape of each state, centred on the origin and about 10 units wide. */
export const SHAPES = {
  up: 'M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0z',
  suspect: 'M0-6.2L6.2 5H-6.2z',
  dead: 'M-5.5-3L-3-5.5L0-2.5L3-5.5L5.5-3L2.5 0L5.5 3L3 5.5L0 2.5L-3 5.5L-5.5 3L-2.5 0z',
  draining: 'M0-5a5 5 0 0 1 0 10zM0-5a5 5 0 0 0 0 10v-1.5a3.5 3.5 0 0 1 0-7z',
  joining: 'M0-6L6 0L0 6L-6 0zM0-3.4L-3.4 0L0 3.4L3.4 0z',
  left: 'M-5-1.2h10v2.4h-10z',
};

export function icon(kind) {
  return svg('svg', { class: `mark ${kind}`, viewBox: '-6.5 -6.5 13 13', 'aria-hidden': 'true' },
    svg('path', { d: SHAPES[kind] }));
}

const inOrder = new Intl.Collator('en', { numeric: true }).compare;

/** n2 comes before n10. */
export function byName(a, b) {
  return inOrder(a.name, b.name);
}

export function millis(value) {
  if (value === null || value === undefined) {
    return '–';
  }
  return `${value < 10 ? value.toFixed(2) : value < 100 ? value.toFixed(1) : Math.round(value)} ms`;
}

export function span(time) {
  const seconds = Math.ceil(time / 1_000);
  const minutes = Math.round(seconds / 60);
  return seconds < 100 ? `${seconds} s` : minutes < 180 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(value) {
  if (value === null || value === undefined) {
    return '–';
  }
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

export function count(number, one) {
  return `${whole(number)} ${one}${number === 1 ? '' : 's'}`;
}

const numbers = new Intl.NumberFormat('en');
const times = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

export function whole(number) {
  return number === null || number === undefined ? '–' : numbers.format(number);
}

export function clock(at) {
  return times.format(new Date(at));
}

/** Two names as "a and b", more as "a, b and c". */
export function list(names) {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

const sizes = new WeakMap();

/**
 * Returns an element's width and height from a cache, because reading them forces a layout.
 * `onChange` is called when they change.
 */
export function sizeOf(element, onChange) {
  if (!sizes.has(element)) {
    sizes.set(element, { width: element.clientWidth, height: element.clientHeight });
    new ResizeObserver(([{ contentRect }]) => {
      sizes.set(element, contentRect);
      onChange();
    }).observe(element);
  }
  return sizes.get(element);
}
