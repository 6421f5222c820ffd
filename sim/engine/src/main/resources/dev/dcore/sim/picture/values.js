// Finds the values in a text, such as an order's id, so that the reader can follow one.

/** Matches a quoted string, or a word with a digit that is no line, port, duration, count of rows, placeholder or SQL alias. */
const VALUE = new RegExp([
  /(?<!\w)'(?:[^']|'')+'/,
  /(?<![\w"])"[^"{}=]+"(?![:\w])/,
  /(?<=[?&"]\w+=)[^&\s"]+/,
  /(?<![\w$#.-]|\w:|\d < |(?:SELECT|UPDATE|DELETE|INSERT|INSERT 0) )(?![a-z]+\d_\d)(?=[\w-]*\d)[\w-]+(?:\.\d+)*(?![\w-]|\.\w| (?:m?s|rows?)\b)/,
].map(each => each.source).join('|'), 'g');

/** Undoes the encoding of URLs and forms. */
function decoded(text) {
  return text.replace(/(?<=\w=)[^&\s']+/g, value => new URLSearchParams(`v=${value}`).get('v'));
}

function unquoted(literal) {
  return /^(['"]).*\1$/.test(literal) ? literal.slice(1, -1).replaceAll("''", "'") : literal;
}

/** Matches a value as a whole, so that 7 is found in `/orders/7`, but not in `17`, `$7` or `Shop.java:7`. */
function wholeValue(value) {
  return new RegExp(`(?<![\\w$]|\\d\\.|\\.java:)${value.replace(/[^\w\s]/g, '\\$&')}(?!\\w|\\.\\d)`);
}

function valueLink(text, value = unquoted(text)) {
  const link = element('a', text, { className: 'value', href: '#', title: 'Show all that touched this value' });
  link.dataset.value = value;
  return link;
}

/** Splits a text into strings and links to values. */
function withValues(text) {
  const parts = [];
  let done = 0;
  for (const { 0: literal, index } of text.matchAll(VALUE)) {
    const isEncoded = text[index - 1] === '=' && !/^['"]/.test(literal);
    const value = isEncoded ? decoded(`v=${literal}`).slice(2) : unquoted(literal);
    parts.push(text.slice(done, index), literal.includes('…') ? literal : valueLink(literal, value));
    done = index + literal.length;
  }
  return [...parts, text.slice(done)];
}
