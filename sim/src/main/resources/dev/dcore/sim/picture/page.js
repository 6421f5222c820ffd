const $ = id => document.getElementById(id);
const ROW = 26;
let run;
let lanes;
let found = [];
let chosen = -1;

function element(name, text, attributes = {}) {
  const made = Object.assign(document.createElement(name), attributes);
  made.textContent = text;
  return made;
}

/** Describes a timeline entry in one line. */
function words(i) {
  const span = !run.steps && run.kind[i] >= DOWN && run.to[i] > run.from[i] ? ` for ${took(run.to[i] - run.from[i])}` : '';
  const lost = run.kind[i] === LOST ? 'lost: ' : '';
  return (run.peer[i] >= 0 ? `→ ${run.name(run.peer[i])}  ${lost}` : '') + run.text[i] + span;
}

// Only the visible rows exist in the DOM.
function drawRows() {
  const box = $('rows');
  const first = Math.max(0, Math.floor(box.scrollTop / ROW) - 5);
  const last = Math.min(found.length, first + Math.ceil(box.clientHeight / ROW) + 10);
  box.firstElementChild.replaceChildren(...found.slice(first, last).map((i, at) => {
    const row = element('p', '', { className: CLASSES[run.isBeforeStart(i) ? DETAIL : run.kind[i]], id: `row-${i}` });
    row.style.top = `${(first + at) * ROW}px`;
    row.role = 'option';
    row.ariaSelected = String(i === chosen);
    row.append(element('time', seconds(run.from[i], run.steps ? 0 : 3)), element('b', run.name(run.node[i])), element('span', words(i)));
    row.onclick = () => choose(i);
    return row;
  }));
}

function place(i) {
  let low = 0;
  let high = found.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (found[middle] < i) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function scrollTo(i) {
  const box = $('rows');
  const top = place(i) * ROW;
  if (top < box.scrollTop || top + ROW > box.scrollTop + box.clientHeight) {
    box.scrollTop = top - box.clientHeight * 0.6;
  }
  drawRows();
}

function choose(i) {
  chosen = lanes.chosen = i;
  $('rows').setAttribute('aria-activedescendant', i < 0 ? '' : `row-${i}`);
  $('details').hidden = i < 0;
  if (i >= 0) {
    showDetails(i);
    lanes.reveal(i);
    scrollTo(i);
  } else {
    lanes.draw();
    drawRows();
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
    + (narrow ? ' (all levels of detail)' : '')
    + (run.leftOut > 0 ? `; ${run.leftOut.toLocaleString('en')} messages and details ${run.broken.length > 0 ? 'far from the failure' : 'from earlier in the run'} are omitted` : '');
  $('rows').firstElementChild.style.height = `${found.length * ROW}px`;
  lanes.draw();
  if (chosen >= 0) {
    scrollTo(chosen);
  } else {
    $('rows').scrollTop = 0;
    drawRows();
  }
}

function step(rows) {
  if (found.length > 0) {
    const at = chosen < 0 ? (rows > 0 ? 0 : found.length - 1) : place(chosen) + (found[place(chosen)] === chosen || rows < 0 ? rows : 0);
    choose(found[Math.max(0, Math.min(found.length - 1, at))]);
  }
}

function drawOverview() {
  const canvas = $('overview');
  const { clientWidth: width, clientHeight: height } = canvas;
  canvas.width = width * devicePixelRatio;
  canvas.height = height * devicePixelRatio;
  const pen = canvas.getContext('2d');
  pen.scale(devicePixelRatio, devicePixelRatio);
  const { soft, warn, bad, info, raised } = colours();
  const x = time => time / run.end * width;
  pen.fillStyle = raised;
  pen.fillRect(x(lanes.from), 0, Math.max(2, x(lanes.to) - x(lanes.from)), height);
  run.density ??= density();
  const most = Math.max(...run.density, 1);
  pen.fillStyle = soft;
  run.density.forEach((count, at) => {
    const tall = Math.sqrt(count / most) * (height - 10);
    pen.fillRect(at / run.density.length * width, height - tall, Math.max(1, width / run.density.length - 1), tall);
  });
  for (const i of run.spans) {
    if (run.kind[i] === FAULT) {
      pen.fillStyle = warn;
      pen.fillRect(x(run.from[i]), 2, Math.max(2, x(run.to[i]) - x(run.from[i])), 3);
    }
  }
  pen.fillStyle = bad;
  run.broken.forEach(i => pen.fillRect(x(run.from[i]) - 1, 0, 3, height));
  pen.strokeStyle = info;
  pen.strokeRect(x(lanes.from) + 0.5, 0.5, Math.max(3, x(lanes.to) - x(lanes.from)) - 1, height - 1);
}

/** The number of notable events in each part of the run. */
function density() {
  const counts = Array(240).fill(0);
  for (let i = 0; i < run.size; i++) {
    if (run.kind[i] === NOTABLE || run.kind[i] === WARNING) {
      counts[Math.min(239, Math.floor(run.from[i] / run.end * 240))]++;
    }
  }
  return counts;
}

function showHint(text) {
  const without = run.leftOut > 0 && (lanes.to < run.common.from || lanes.from > run.common.to);
  $('hint').textContent = text
    ?? (without ? 'Messages and details are omitted for this period' : lanes.crowded ? 'Zoom in to see messages and details' : '');
}

/** Dragging pans, pinching zooms, and a click selects. */
function listenToPointer(box) {
  const fingers = new Map();
  let moved = 0;
  const place = event => ({ x: event.clientX - box.getBoundingClientRect().left, y: event.clientY - box.getBoundingClientRect().top });
  box.onpointerdown = event => {
    fingers.set(event.pointerId, place(event));
    moved = 0;
  };
  box.onpointermove = event => {
    const now = place(event);
    const before = fingers.get(event.pointerId);
    if (before === undefined) {
      const i = lanes.hit(now.x, now.y);
      box.style.cursor = i < 0 ? '' : 'pointer';
      showHint(i < 0 ? null : `${seconds(run.from[i], run.steps ? 0 : 3)} ${run.name(run.node[i])} ${words(i)}`);
      return;
    }
    fingers.set(event.pointerId, now);
    moved += Math.abs(now.x - before.x);
    if (fingers.size === 1 && moved > 4) {
      box.setPointerCapture(event.pointerId);
      lanes.pan(before.x - now.x);
    } else if (fingers.size === 2) {
      const other = [...fingers].find(([id]) => id !== event.pointerId)[1];
      lanes.zoom((Math.abs(before.x - other.x) + 20) / (Math.abs(now.x - other.x) + 20), (now.x + other.x) / 2);
    }
  };
  box.onpointerup = event => {
    if (fingers.delete(event.pointerId) && moved <= 4) {
      const at = place(event);
      choose(at.x < lanes.names ? -1 : lanes.hit(at.x, at.y));
    }
  };
  box.onpointercancel = event => fingers.delete(event.pointerId);
  box.onpointerleave = () => showHint(null);
  box.addEventListener('wheel', event => {
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      lanes.pan(event.deltaX);
    } else if (event.ctrlKey || box.scrollHeight <= box.clientHeight + 1) {
      lanes.zoom(Math.exp(Math.max(-60, Math.min(60, event.deltaY)) / 200), place(event).x);
    } else {
      return;
    }
    event.preventDefault();
  }, { passive: false });
}

function listenToKeys() {
  const keys = {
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
  addEventListener('keydown', event => {
    const typing = event.target.matches('select, input') || $('operations').open;
    if (event.target === $('search') && (event.key === 'ArrowDown' || event.key === 'Enter')) {
      $('rows').focus();
      step(1);
    } else if (typing || event.ctrlKey || event.metaKey || event.altKey || !Object.hasOwn(keys, event.key)) {
      return;
    } else {
      keys[event.key]();
    }
    event.preventDefault();
  });
}

function listenToOverview() {
  const canvas = $('overview');
  const move = event => {
    const time = event.offsetX / canvas.clientWidth * run.end;
    const half = (lanes.to - lanes.from) / 2;
    lanes.show(time - half, time + half);
  };
  canvas.onpointerdown = event => {
    canvas.setPointerCapture(event.pointerId);
    if (lanes.to - lanes.from > run.end * 0.9) {
      lanes.show(0, run.end / 10);
    }
    move(event);
  };
  canvas.onpointermove = event => event.buttons > 0 && move(event);
}

/** Sets up the dialog that shows a non-linearizable client history. */
function showHistory() {
  const page = new TextDecoder().decode(bytes($('operations-data').textContent));
  $('history').hidden = page === '';
  $('history').onclick = () => {
    document.querySelector('#operations iframe').srcdoc = page;
    $('operations').showModal();
  };
}

function showHead() {
  document.title = run.title;
  $('title').textContent = run.title;
  const errors = run.errors === 0 ? '' : `, with ${run.errors} application or disk ${run.errors === 1 ? 'error' : 'errors'}`;
  const length = run.steps ? `${run.end / 1e6 - 1} steps` : run.when(run.end, 1);
  $('verdict').textContent = `${run.broken.length > 0 ? 'failed' : 'passed'}, ${length}${errors}. To replay: ${run.command}`;
  $('broken').append(...run.broken.map(i => {
    const item = document.createElement('li');
    item.append(element('button', `${run.when(run.from[i])}: ${run.text[i]}`, { onclick: () => goTo(i) }));
    return item;
  }));
  run.nodes.forEach((name, node) => $('node').append(element('option', name, { value: node })));
  [...new Set(run.protocol)].filter(Boolean).sort().forEach(name => $('protocol').append(element('option', name, { value: name })));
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

async function open() {
  run = await Run.read($('data').textContent);
  $('data').remove();
  showHead();
  showHistory();
  lanes = new Lanes($('lanes'), run, () => {
    drawOverview();
    showHint(null);
  });
  for (const id of ['node', 'protocol', 'level']) {
    $(id).onchange = filter;
  }
  $('search').oninput = filter;
  $('filter').onsubmit = event => event.preventDefault();
  $('rows').onscroll = drawRows;
  new ResizeObserver(drawRows).observe($('rows'));
  $('in').onclick = () => lanes.zoom(0.5);
  $('out').onclick = () => lanes.zoom(2);
  $('whole').onclick = () => lanes.show(0, run.end);
  matchMedia('(prefers-color-scheme: dark)').onchange = () => lanes.draw();
  listenToPointer($('lanes'));
  listenToOverview();
  listenToKeys();
  $('level').value = run.broken.length > 0 ? NOTABLE : WARNING;
  $('protocol').value = run.own;
  filter();
  lanes.paint();
  if (run.steps) {
    lanes.show(0, run.end);
  } else if (run.broken.length > 0) {
    goTo(run.broken[0]);
  }
  document.body.dataset.ready = 'yes';
}

open().catch(error => {
  $('title').textContent = `This page cannot be shown: ${error.message}`;
  throw error;
});
