// The timeline's view: a lane for each machine, and a list of all events and messages.

let lanes;
let found = [];
let chosen = -1;

const TIMELINE_KEYS = {
  '/': () => $('search').focus(),
  '+': () => lanes.zoom(0.6),
  '=': () => lanes.zoom(0.6),
  '-': () => lanes.zoom(1.7),
  0: () => lanes.show(0, run.end),
  ArrowLeft: () => lanes.pan(-lanes.width / 8),
  ArrowRight: () => lanes.pan(lanes.width / 8),
  ArrowUp: () => step(-1),
  ArrowDown: () => step(1),
  PageUp: () => step(-10),
  PageDown: () => step(10),
  Escape: () => choose(-1),
};

/** Describes a timeline entry in one line. */
function words(i) {
  const span = !run.steps && run.kind[i] >= DOWN && run.to[i] > run.from[i] ? ` for ${took(run.to[i] - run.from[i])}` : '';
  const lost = run.kind[i] === LOST ? 'lost: ' : '';
  return (run.peer[i] >= 0 ? `→ ${run.name(run.peer[i])}  ${lost}` : '') + run.text[i] + span;
}

const moments = new List($('rows'), at => {
  const i = found[at];
  const row = element('p', '', { className: CLASSES[run.isBeforeStart(i) ? DETAIL : run.kind[i]], id: `row-${i}` });
  row.role = 'option';
  row.ariaSelected = String(i === chosen);
  row.append(element('time', seconds(run.from[i], run.steps ? 0 : 3)), element('b', run.name(run.node[i])), element('span', words(i)));
  row.onclick = () => choose(i);
  return row;
});

const place = i => firstAtLeast(found, i);

function choose(i) {
  chosen = lanes.chosen = i;
  $('rows').setAttribute('aria-activedescendant', i < 0 ? '' : `row-${i}`);
  $('details').hidden = i < 0;
  if (i >= 0) {
    showDetails(i);
    states?.follow(i);
    lanes.reveal(i);
    moments.reveal(place(i));
  } else {
    lanes.draw();
    moments.draw();
  }
}

function showDetails(i) {
  const { kind, node, peer, from, to, text, protocol } = run;
  const list = document.createElement('dl');
  const row = (name, value) => value && list.append(element('dt', name), element('dd', value));
  const lasts = to[i] > from[i];
  row(peer[i] >= 0 ? 'sent' : 'at', run.when(from[i], 6));
  row('node', peer[i] >= 0 ? `${run.name(node[i])} → ${run.name(peer[i])}` : run.name(node[i]));
  row(peer[i] >= 0 ? 'arrives' : 'ends', lasts && run.when(to[i], 6) + (run.steps ? '' : `, after ${took(to[i] - from[i])}`));
  row('arrives', kind[i] === LOST && 'never');
  row('protocol', protocol[i]);
  // A trace event has a name and fields such as `term=7`. Everything else is a sentence.
  const parts = !run.steps && kind[i] < DOWN && ![OUTPUT, 'NodeLog'].includes(protocol[i]) ? text[i].match(/^\S+|[\w-]+=(?:"(?:\\.|[^"\\])*"|\([^]*?\)+(?= |$)|.*?(?= [\w-]+=|$))/g) ?? [] : [text[i]];
  for (const field of parts.slice(1)) {
    row(field.slice(0, field.indexOf('=')), field.slice(field.indexOf('=') + 1));
  }
  const close = element('button', '×', { onclick: () => choose(-1), ariaLabel: 'Close' });
  $('details').replaceChildren(close, element('h2', parts[0] ?? text[i]), list);
}

function filter() {
  const asked = {
    words: $('search').value,
    node: $('node').value === '' ? -1 : Number($('node').value),
    protocol: $('protocol').value,
    level: Number($('level').value),
  };
  const narrow = asked.words.trim() !== '' || asked.protocol !== '';
  found = run.find(narrow ? { ...asked, level: 0 } : asked);
  lanes.shown = narrow ? new Set(found) : null;
  lanes.node = asked.node;
  $('found').textContent = `${found.length.toLocaleString('en')} of ${run.size.toLocaleString('en')} events`
    + (asked.protocol === '' ? '' : `, only ${asked.protocol}`)
    + (narrow ? ' (all levels of detail)' : '')
    + (run.leftOut > 0 ? `; ${run.leftOut.toLocaleString('en')} messages and details ${run.broken.length > 0 ? 'far from the failure' : 'from earlier in the run'} are omitted` : '');
  moments.reset(found.length);
  lanes.draw();
  if (chosen >= 0) {
    moments.reveal(place(chosen));
  }
}

function step(rows) {
  if (found.length > 0) {
    const at = chosen < 0 ? (rows > 0 ? 0 : found.length - 1) : place(chosen) + (found[place(chosen)] === chosen || rows < 0 ? rows : 0);
    choose(found[Math.max(0, Math.min(found.length - 1, at))]);
  }
}

function showHint(text) {
  const without = run.leftOut > 0 && (lanes.to < run.common.from || lanes.from > run.common.to);
  $('hint').textContent = text
    ?? (without ? 'Messages and details are omitted for this period' : lanes.crowded ? 'Zoom in to see messages and details' : '');
}

/** Zooms to an entry and the notable events that precede it. */
function goTo(i) {
  const before = [];
  for (let at = i - 1; at >= 0 && before.length < 40; at--) {
    if (run.kind[at] >= NOTABLE && (run.own !== OUTPUT || (lanes.shown?.has(at) ?? true))) {
      before.push(at);
    }
  }
  const length = Math.max(1e4, run.from[i] - run.from[before.at(-1) ?? 0]);
  lanes.show(run.from[i] - length, run.from[i] + length * 0.2);
  choose(i);
}

function openTimeline() {
  run.nodes.forEach((name, node) => $('node').append(element('option', name, { value: node })));
  [...new Set(run.protocol)].filter(Boolean).sort().forEach(name => $('protocol').append(element('option', name, { value: name })));
  lanes = new Lanes($('lanes'), run, () => {
    drawOverview();
    showHint(null);
  });
  for (const id of ['node', 'protocol', 'level']) {
    $(id).onchange = filter;
  }
  // The page's own choice of a protocol must not hide what the reader searches for.
  let hasChosen = false;
  $('protocol').addEventListener('change', () => hasChosen = true);
  $('search').oninput = () => {
    if (!hasChosen) {
      $('protocol').value = $('search').value.trim() === '' ? run.own : '';
    }
    filter();
  };
  $('filter').onsubmit = event => event.preventDefault();
  $('in').onclick = () => lanes.zoom(0.5);
  $('out').onclick = () => lanes.zoom(2);
  $('whole').onclick = () => lanes.show(0, run.end);
  matchMedia('(prefers-color-scheme: dark)').onchange = () => lanes.draw();
  listenToPointer($('lanes'));
  listenToOverview();
  $('level').value = run.broken.length > 0 ? NOTABLE : WARNING;
  $('protocol').value = run.own;
  filter();
  lanes.paint();
  states?.reveal();
  if (run.steps) {
    lanes.show(0, run.end);
  } else if (run.broken.length > 0) {
    goTo(run.broken[0]);
  }
}
