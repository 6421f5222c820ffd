'use strict';

// What all scripts use. Text enters the page only as text nodes, never as markup.

const $ = id => document.getElementById(id);

function element(name, text, attributes = {}) {
  const made = Object.assign(document.createElement(name), attributes);
  made.textContent = text;
  return made;
}

/** Creates an element around nodes and strings. Absent children are skipped. */
function group(name, className, ...children) {
  const made = element(name, '', { className });
  made.append(...children.filter(Boolean));
  return made;
}

/** The first index of a sorted array whose value is not less than this one. */
function firstAtLeast(sorted, value) {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/** Returns the gzipped text that an element holds, and frees the element. */
function unpack(holder) {
  holder.remove();
  const stream = new Blob([bytes(holder.textContent)]).stream();
  return new Response(stream.pipeThrough(new DecompressionStream('gzip'))).text();
}

/** Splits a line of the page's data into its fields. See RunPage. */
const cellsOf = line => line.split('\t').map(cell => cell.replaceAll('\x1e', '\n').replaceAll('\x1f', '\t'));

function bytes(base64) {
  const letters = atob(base64);
  return new Uint8Array(letters.length).map((_, i) => letters.charCodeAt(i));
}

const seconds = (micros, digits = 3) => (micros / 1e6).toFixed(digits);

function took(micros) {
  return micros >= 1e6 ? `${seconds(micros, 1)} s` : `${(micros / 1e3).toFixed(micros < 1e4 ? 2 : 0)} ms`;
}
