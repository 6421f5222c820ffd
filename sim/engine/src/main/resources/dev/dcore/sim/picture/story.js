/** The views of a program's spans: a list of steps, the bars of the visible steps, and the details of one. */
class Story {
  /** How many of a span's children its details list. */
  static CHILDREN_MAX = 30;

  rows = [];
  at = -1;

  keys = {
    '/': () => $('query').focus(),
    ArrowUp: () => this.step(-1),
    ArrowDown: () => this.step(1),
    PageUp: () => this.step(-10),
    PageDown: () => this.step(10),
    Escape: () => this.choose(undefined),
  };

  /** `entered` receives the name of the view when a search changes it. */
  constructor(trace, entered) {
    this.trace = trace;
    this.bars = new Bars($('bars'), trace, span => this.choose(span));
    this.list = new List($('steps'), at => this.row(at), (first, end) => this.drawBars(first, end));
    const search = () => {
      entered('story');
      this.showAll();
    };
    $('query').oninput = $('internals').onchange = search;
    $('finder').onsubmit = event => event.preventDefault();
    addEventListener('click', event => {
      if (event.target.matches('.value')) {
        event.preventDefault();
        event.stopPropagation();
        $('query').value = `"${event.target.dataset.value}"`;
        search();
      }
    }, { capture: true });
    $('clues').append(...trace.clues.map(clue => group('li', '', ...withValues(clue.text))));
  }

  showCause() {
    $('query').value = '';
    this.show(this.trace.cause, true);
    this.list.reveal(Math.max(0, this.rows.findIndex(row => row.span.culprit)));
  }

  showAll() {
    this.show(this.trace.find($('query').value.trim(), $('internals').checked), false);
    const count = number => number.toLocaleString('en');
    $('count').textContent = `${count(this.rows.length)} of ${count(this.trace.spans.length)} events`;
    const first = this.rows.findIndex(row => this.trace.hasCause ? row.decisive : row.span.kind === 'fault');
    const at = this.at >= 0 ? this.at : first;
    this.list.reveal(Math.max(0, at));
  }

  show(rows, isCause) {
    Object.assign(this, { rows, isCause, at: rows.findIndex(row => row.span === this.chosen) });
    this.list.reset(rows.length, isCause);
  }

  drawBars(first, end) {
    const ofClues = this.isCause ? this.trace.clues.flatMap(clue => clue.spans) : [];
    this.bars.draw([...this.rows.slice(first, end).map(row => row.span), ...ofClues], this.chosen, this.isCause);
    for (const link of document.querySelectorAll('.value')) {
      link.classList.toggle('followed', `"${link.dataset.value}"` === $('query').value);
    }
  }

  row(at) {
    const { span, times, decisive, nanos = span.start.nanos, machine = span.lane.machine, text = describe(span),
      line = span.line, label = this.trace.letter(span) } = this.rows[at];
    const row = group('p', `${span.kind} ${this.trace.colour(span)}${decisive ? ' decisive' : ''}${span.culprit ? ' culprit' : ''}`,
      element('time', seconds(nanos / 1e3)),
      element('i', label ?? '', { title: 'The rows of one request or task share a letter' }),
      element('b', machine, { title: machine }),
      group('span', '', times > 1 && element('em', `${times.toLocaleString('en')} ×`), ...withValues(text)),
      line && element('cite', line, { title: line }));
    return Object.assign(row, {
      id: `step-${at}`,
      role: 'option',
      ariaSelected: String(at === this.at),
      onclick: () => getSelection().isCollapsed && this.choose(span, at),
    });
  }

  step(count) {
    const at = Math.max(0, Math.min(this.rows.length - 1, this.at + count));
    this.choose(this.rows[at]?.span, at);
  }

  choose(span, at = this.rows.findIndex(row => row.span === span)) {
    Object.assign(this, { chosen: span, at: span ? at : -1 });
    $('steps').setAttribute('aria-activedescendant', this.at < 0 ? '' : `step-${at}`);
    $('span').hidden = !span;
    if (span) {
      const close = element('button', '×', { onclick: () => this.choose(undefined), ariaLabel: 'Close' });
      $('span').replaceChildren(close, group('h2', '', ...withValues(withArguments(span))), this.details(span));
      $('span').scrollTop = 0;
    }
    if (this.at >= 0) {
      this.list.reveal(at);
    } else {
      this.list.draw();
    }
  }

  details(span) {
    const list = document.createElement('dl');
    const add = (name, ...content) => content[0] && list.append(element('dt', name), group('dd', '', ...content));
    const link = other => element('button', this.trace.brief(other), { className: 'link', onclick: () => this.choose(other) });
    const values = literals => literals.flatMap(each => [', ', valueLink(each)]).slice(1);
    const duration = (span.end.nanos - span.start.nanos) / 1e3;
    const isSession = span.caller !== span.lane;
    add('line', span.line);
    add('part of', ...ancestors(span).filter(outer => !outer.children.some(each => each.kind === 'handler')).map(link));
    add(span.kind === 'lock_wait' ? 'held by' : 'concerns', span.link && link(span.link), span.link?.lane.thread);
    add('result', span.open ? 'unfinished at the end of the run' : span.result);
    add('returned', ...values(span.returned));
    add('follow', ...values(span.kind === 'statement' ? [] : span.arguments));
    add('thread', `${span.caller.machine} ${span.caller.thread}`);
    add('session', isSession && `${span.lane.machine} ${span.lane.thread}`);
    add('at', `${seconds(span.start.nanos / 1e3, 6)} s`, duration > 0 && `, for ${took(duration)}`);
    add(span.children.length > Story.CHILDREN_MAX ? 'ends with' : 'contains', ...span.children.slice(-Story.CHILDREN_MAX).map(link));
    return list;
  }
}
