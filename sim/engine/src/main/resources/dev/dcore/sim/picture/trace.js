/** The spans of a program's run as a tree, with the rows and clues of its cause. See ExplanationJson. */
class Trace {
  static HUES = 6;

  /** Messages that cause each other can form an endless chain, which is cut into pieces of this length. */
  static DEPTH_MAX = 16;

  /** This many equal requests are a poll. Two are more likely a retry. */
  static POLLS_MIN = 3;

  /** `failure` is the failure's message, whose values the labels keep. */
  constructor({ spans, rows, clues, details, threadDump }, failure, endNanos) {
    const byId = new Map(spans.map(span => [span.id, span]));
    const lanes = new Map();
    // Threads with the same name share a lane, as after a restart.
    const intern = ({ machine, name, number }) => {
      const key = `${machine} ${name} ${number === 0}`;
      return lanes.get(key) ?? lanes.set(key, { machine, thread: name === machine && number === 0 ? '' : name }).get(key);
    };
    for (const span of spans) {
      span.kind = span.kind.toLowerCase();
      span.lane = intern(span.lane);
      span.caller = span.caller ? intern(span.caller) : span.lane;
      span.depth = ((byId.get(span.parent)?.depth ?? -1) + 1) % Trace.DEPTH_MAX;
      span.parent = span.depth > 0 ? byId.get(span.parent) : undefined;
      span.root = span.parent?.root ?? span;
      span.link = byId.get(span.link);
      span.open = span.end === undefined;
      span.end ??= { nanos: Math.max(endNanos, span.start.nanos), order: Number.MAX_SAFE_INTEGER - span.id };
      span.children = [];
      span.parent?.children.push(span);
    }
    Object.assign(this, { spans, details, threadDump });
    this.databases = new Set(spans.filter(span => span.kind === 'statement').map(span => span.lane.machine));
    this.clues = clues.map(clue => ({ ...clue, spans: clue.spans.flatMap(id => byId.get(id) ?? []) }));
    this.cause = rows.map(row => ({ line: '', ...row, span: byId.get(row.span) })).filter(row => row.span);
    this.hasCause = this.cause.length + clues.length > 0;
    this.letters = new Map(this.cause.map(row => [row.span.root, row.label]));
    this.mentioned = new Set([failure, ...this.cause.filter(row => row.span.kind === 'call').map(row => row.text)].join(' ').match(VALUE)?.map(unquoted));
    this.cause.forEach(row => row.span.decisive ||= row.decisive);
    // A clue names its subject first, such as the stale write.
    this.clues.slice(0, 1).forEach(({ spans: [subject] }) => subject && (subject.culprit = true));
  }

  letter(span) {
    return this.letters.get(span.root);
  }

  /** The style that the spans of one of the cause's requests share. */
  colour(span) {
    return this.letter(span) ? `hue${(this.letter(span).charCodeAt(0) - 'A'.charCodeAt(0)) % Trace.HUES}` : '';
  }

  /** A short label. A statement keeps its verb, the values that the failure or its calls mention, and its table. */
  brief(span) {
    const [, verb, table] = span.kind === 'statement'
      && span.text.match(/^(select(?=.* from )|insert|update|delete)(?:(?<=update)|.*? from| into) ([\w."]+)/i) || [];
    if (!verb) {
      return describe(span) + (span.kind === 'preemption' && span.line ? ` at ${span.line}` : '');
    }
    const values = new Set([...span.arguments, ...span.returned].filter(each => this.mentioned.has(unquoted(each))));
    return [verb, table, ...values].join(' ');
  }

  /** Returns the rows for a search: a value in quotes, or words that must all occur. */
  find(query, withInternals) {
    const value = /^".+"$/.test(query) && wholeValue(query.slice(1, -1));
    const terms = query.toLowerCase().split(/\s+/).filter(Boolean);
    const matches = span => value ? value.test(contentOf(span)) || query === `"${span.lane.thread}"`
      : terms.every(term => wordsOf(span).includes(term));
    const times = this.times ??= this.countRepeats();
    return this.spans
      .filter(span => (withInternals || span.decisive || (times.has(span.root) && (query || !isInternal(span)))) && matches(span))
      .map(span => ({ span, decisive: span.decisive, times: withInternals ? 1 : times.get(span.root) }));
  }

  /** Folds the trees of spans that ask the same and get the same answer. Maps the first root of each series to its length. */
  countRepeats() {
    const outline = (span, part) => span.children.reduce((text, each) => isScheduling(each) ? text : text + outline(each, part), part(span));
    const series = [];
    const latest = new Map();
    for (const root of this.spans.filter(span => !span.parent)) {
      const question = root.caller.machine + outline(root, span => `${span.text} ${span.arguments} ${span.line}\n`);
      const answer = outline(root, span => `${span.result} ${span.returned}\n`);
      const last = latest.get(question);
      if (last?.answer === answer && !this.letters.has(root) && !['fault', 'process', 'file'].includes(root.kind)) {
        last.roots.push(root);
      } else {
        series.push([root]);
        latest.set(question, { roots: series.at(-1), answer });
      }
    }
    return new Map(series.flatMap(roots => roots.length < Trace.POLLS_MIN ? roots.map(root => [root, 1]) : [[roots[0], roots.length]]));
  }
}

const isScheduling = span => span.kind === 'steps' || span.kind === 'preemption';

/** Whether a span is scheduling, what a library does on its own, or a frame whose statements say it all. */
function isInternal(span) {
  return isScheduling(span) || (!span.failed
    && (span.kind === 'transaction' || (['statement', 'file'].includes(span.kind) && !span.line && span.root.lane === span.lane)));
}

function ancestors(span) {
  return span.parent ? [span.parent, ...ancestors(span.parent)] : [];
}

function withArguments(span) {
  return span.kind === 'statement'
    ? span.text.replace(/'[^']*'|\$(\d+)/g, (text, number) => span.arguments[number - 1] ?? text)
    : span.text;
}

/** Describes a span in one line, without a query's long lists of columns and joins. */
function describe(span) {
  const text = withArguments(span).replace(/^(select )(?:(?! from ).){40,}/i, '$1…')
    .replace(/^(select .+? from .+?)(?: left| inner)? join .{40,}?( where )/i, '$1 …$2');
  const result = span.result && span.result !== span.text ? ` → ${span.result}` : '';
  const rows = span.kind === 'statement' && span.returned.length > 0 ? `, returning (${span.returned.join(', ')})` : '';
  return (span.kind === 'lock_wait' ? 'waits for ' : '') + text + result + rows;
}

/** The text in which values are searched. A statement's result is only a count of rows, unless it is an error. */
function contentOf(span) {
  const result = span.kind === 'statement' && !span.failed ? '' : span.result;
  return span.content ??= [span.text, decoded(span.text), result, ...span.arguments, ...span.returned].join('\n').replaceAll("''", "'");
}

function wordsOf(span) {
  return span.words ??= [contentOf(span), span.line, span.lane.machine, span.lane.thread].join('\n').toLowerCase();
}
