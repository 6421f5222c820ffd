// The views of the model. Each view is redrawn when a part of the model that it shows
// has changed, but at most ten times a second.

import { openMember, openQuestion } from './actions.js';
import {
  byName, bytes, clock, count, el, icon, keyed, mark, millis, own, say, sizeOf, span, svg, whole,
  SHAPES,
} from './dom.js';
import { drawMap } from './map.js';
import { accusation, inOrder, lags, leader, model, standing, urgency } from './model.js';

/** The minimum interval between redraws, because a thousand members may change at once. */
const DRAWN_MILLIS = 100;

/** The rows shown initially. The user can search, or ask for more. */
const ROWS_MAX = 20;
const MORE_ROWS = 100;
const TROUBLES_MAX = 8;
const REPLICAS_MAX = 12;
const OWNERS_MAX = 10;
const EVENT_ROWS_MAX = 20;
const TIMELINE_MILLIS = 600_000;
const TIMELINE_HEIGHT = 42;

/** A small cluster gets larger text on a wall display. */
const FEW_MAX = 12;

const ROOM_SHORT = 0.8;
const DISK_SHORT = 0.1;

const byId = id => document.getElementById(id);

const views = [
  [['members', 'agents', 'faults', 'link'], figures],
  [['members', 'agents', 'reachability'], troubles],
  [['members', 'agents', 'search'], members],
  [['members', 'agents', 'topology'], drawMap],
  [['members', 'agents'], store],
  [['resources', 'members', 'agents'], resources],
  [['aggregates'], aggregates],
  [['faults', 'agents'], faults],
  [['events'], events],
];

let due = new Set();
let drawing = false;

/** Schedules a redraw of the views that show this part of the model. */
export function changed(part) {
  views.filter(([needs]) => needs.includes(part)).forEach(([, view]) => due.add(view));
  if (!drawing && due.size > 0) {
    drawing = true;
    setTimeout(() => {
      const now = [...due];
      due = new Set();
      requestAnimationFrame(() => drawNext(now));
    }, DRAWN_MILLIS);
  }
}

/**
 * Draws one view per frame, so that the page stays responsive. The others are still drawn if
 * one fails.
 */
function drawNext([view, ...rest]) {
  try {
    view();
  } finally {
    if (rest.length > 0) {
      requestAnimationFrame(() => drawNext(rest));
    } else {
      drawing = false;
      changed(null);
    }
  }
}

/** Registers the event handlers and starts drawing. */
export function draw() {
  byId('search').addEventListener('input', () => changed('search'));
  byId('more').addEventListener('click', () => {
    rowsMax += MORE_ROWS;
    changed('search');
  });
  byId('heal').addEventListener('click', () =>
    openQuestion('Clear all injected faults?', 'Clear all faults', 'DELETE', '/v1/chaos'));
  setInterval(() => changed('events'), 5_000);
  changed('link');
}

const COUNTED = ['up', 'joining', 'draining', 'suspect', 'dead', 'left'];

function figures() {
  const kinds = [...model.members.values()].map(member => standing(member).kind);
  const counted = COUNTED.map(kind => [kind, kinds.filter(each => each === kind).length])
    .filter(([, number]) => number > 0);
  const leads = leader();
  const shown = counted.map(([kind, number]) => ({ name: kind, value: whole(number), kind }));
  if (leads !== null) {
    shown.push({ name: 'leader', value: leads.name });
    shown.push({ name: 'term', value: whole(leads.term) });
    shown.push({ name: 'store usage', value: percent(leads.heldBytes / leads.heldBytesMax) });
  }
  keyed(byId('figures'), shown, each => each.name,
    each => el('div', { class: each.kind ? 'count' : null },
      el('dt', {}, each.name),
      el('dd', {}, each.kind ? icon(each.kind) : null, own(''))),
    (row, each) => say(row.querySelector('bdi'), each.value));
  document.documentElement.classList.toggle('few', kinds.length <= FEW_MAX);
  say(byId('cluster'), model.cluster ?? 'dcore');
  const stale = document.body.classList.contains('stale');
  byId('link').classList.toggle('lost', stale);
  say(byId('link'), connection(stale));
}

function connection(stale) {
  if (model.locked) {
    return 'Waiting for a token';
  }
  if (stale) {
    return `Disconnected since ${clock(model.lostSince)}. Reconnecting…`;
  }
  const role = model.holder && model.role === 'read' ? ', read-only' : '';
  return model.loaded ? `Live from ${model.observer}${role}` : 'Connecting…';
}

const percent = part => `${part > 0 && part < 0.01 ? '< 1' : Math.round(part * 100)} %`;

function troubles() {
  const found = inOrder()
    .filter(member => ['suspect', 'dead'].includes(member.state))
    .sort((a, b) => urgency(a) - urgency(b))
    .map(member => ({ kind: member.state, name: member.name, text: accusation(member) }));
  const leads = leader();
  const replicas = model.agents.filter(agent => agent.group);
  if (replicas.length > 0 && replicas.every(agent => agent.group.leader === null)) {
    found.unshift({ kind: 'dead', name: '', text: 'The store has no leader, so writes stall.' });
  }
  for (const { name, error, trouble, group, diskFree, diskTotal } of model.agents) {
    const texts = [
      error && `is not responding: ${error}`,
      trouble && `cannot report its replica's status: ${trouble}`,
      group?.stopped && `has stopped its replica: ${group.stopped}`,
      group?.failing && `cannot write checkpoints: ${group.failing}`,
      group?.notes,
      diskFree < diskTotal * DISK_SHORT && `has only ${bytes(diskFree)} of disk space left`,
    ];
    texts.filter(text => text).forEach(text => found.push({ kind: 'suspect', name, text }));
  }
  const broken = model.reachability?.broken ?? [];
  for (const { from, to, bothWays } of broken.filter(each => each.certain)) {
    found.push({ kind: 'suspect', name: from, text: bothWays
      ? `and ${to} cannot reach each other directly.`
      : `cannot reach ${to} directly.` });
  }
  if (leads !== null && leads.heldBytes > leads.heldBytesMax * ROOM_SHORT) {
    found.push({ kind: 'suspect', name: '', text: 'The store is nearly full: delete keys.' });
  }
  const shown = found.slice(0, TROUBLES_MAX);
  const rest = found.length - shown.length;
  if (rest > 0) {
    shown.push({ kind: 'suspect', name: '', text: `And ${whole(rest)} more.` });
  }
  if (model.loaded && found.length === 0) {
    shown.push({ kind: 'up', name: '', text: 'No problems.' });
  }
  keyed(byId('troubles'), shown, each => `${each.kind} ${each.name} ${each.text}`,
    each => el('li', { class: each.kind === 'up' ? 'well' : '' },
      icon(each.kind), el('b', {}, own(each.name)), each.name ? ' ' : '', own(each.text)),
    () => {});
}

let rowsMax = ROWS_MAX;

function members() {
  const known = inOrder();
  const wanted = byId('search').querySelector('input').value.trim().toLowerCase();
  const found = known
    .filter(member => wanted === '' || textOf(member).includes(wanted))
    .sort((a, b) => urgency(a) - urgency(b));
  const shown = found.slice(0, rowsMax);
  const lag = lags();
  const agents = new Map(model.agents.map(agent => [agent.name, agent]));
  keyed(byId('member-rows'), shown, member => member.id, memberRow, (row, member) => {
    const { kind, word } = standing(member);
    const cells = row.cells;
    say(cells[0].querySelector('bdi'), member.name);
    if (row.kind !== kind) {
      row.kind = kind;
      cells[1].firstChild.replaceWith(icon(kind));
    }
    say(cells[1].lastChild, word);
    say(cells[2].firstChild, member.zone ?? '–');
    const time = member.state === 'alive' ? member.rttMillis : null;
    say(cells[3], member.name === model.observer ? 'local' : millis(time));
    say(cells[4], whole(lag.get(member.name)));
    say(cells[5], bytes(agents.get(member.name)?.diskFree));
  });
  byId('search').hidden = known.length <= ROWS_MAX;
  byId('more').hidden = found.length <= rowsMax;
  say(byId('more'), `Show more (${whole(found.length)} in total)`);
}

const textOf = member => [
  member.name, standing(member).word, member.zone ?? '', ...Object.entries(member.tags).flat(),
].join(' ').toLowerCase();

function memberRow({ id }) {
  const click = () => openMember(id);
  const open = el('button', { type: 'button', class: 'plain', click }, own(''));
  return el('tr', {},
    el('td', {}, open),
    el('td', { class: 'state' }, icon('up'), el('span')),
    el('td', { class: 'wide' }, own('')),
    el('td', { class: 'number' }),
    el('td', { class: 'number' }),
    el('td', { class: 'number wide' }));
}

function store() {
  const leads = leader();
  const replicas = model.agents.filter(agent => agent.group && !agent.group.upstream);
  byId('store').hidden = model.agents.length === 0;
  byId('replicas').hidden = replicas.length === 0;
  if (replicas.length === 0) {
    const elsewhere = model.coordinator && model.coordinator !== 'raft';
    say(byId('store-note'), elsewhere
      ? `The coordinator is ${model.coordinator}.`
      : 'This cluster has no replicated store.');
    return;
  }
  say(byId('store-note'), leads === null
    ? 'There is no leader. Writes wait until a majority of the voters elects one.'
    : `${leads.name} is the leader in term ${whole(leads.term)}. ${count(leads.keys ?? 0, 'key')}, `
      + `${bytes(leads.heldBytes)} of ${bytes(leads.heldBytesMax)} used.`);
  const lag = lags();
  const voters = new Set((leads ?? replicas[0].group).voterIds);
  const ids = new Map([...model.members.values()].map(member => [member.name, member.id]));
  const rows = replicas
    .map(({ name, group }) => (
      { name, group, lag: lag.get(name), votes: voters.has(ids.get(name)) }))
    .sort((a, b) => (b.group === leads) - (a.group === leads) || b.votes - a.votes
      || (b.lag ?? 0) - (a.lag ?? 0) || byName(a, b));
  const rest = rows.length - REPLICAS_MAX;
  say(byId('replica-note'), rest > 0 ? `${whole(rest)} more not shown, with no greater lag.` : '');
  keyed(byId('replica-rows'), rows.slice(0, REPLICAS_MAX), each => each.name,
    each => el('tr', {}, el('td', {}, own(each.name)), el('td'), el('td', { class: 'number' }),
      el('td', { class: 'number' }), el('td', { class: 'number wide' })),
    (row, each) => {
      const cells = row.cells;
      say(cells[1], each.group === leads ? 'leader' : each.votes ? 'voter' : 'learner');
      say(cells[2], whole(each.group.applied));
      say(cells[3], whole(each.lag));
      say(cells[4], whole(each.group.checkpoint));
    });
}

function resources() {
  const known = model.resources?.resources ?? [];
  byId('resources').hidden = known.length === 0;
  const shown = known.toSorted(byName).slice(0, ROWS_MAX);
  const may = model.role !== 'read';
  keyed(byId('resource-rows'), shown, each => each.name, resourceRow, (row, each) => {
    const cells = row.cells;
    say(cells[1].firstChild, each.type);
    const owner = each.owner ?? '–';
    say(cells[2].firstChild, each.movesTo ? `${owner} → ${each.movesTo}` : owner);
    mark(cells[2], 'title', each.reason);
    cells[3].firstChild.hidden = !may;
  });
  say(byId('resource-note'), known.length > shown.length
    ? `Showing the first ${ROWS_MAX} of ${whole(known.length)}. ${shares(known)}` : '');
}

/** Lists the number of resources per owner, in descending order. */
function shares(known) {
  const owners = Map.groupBy(known, each => each.owner ?? 'none');
  const most = [...owners].sort(([, a], [, b]) => b.length - a.length).slice(0, OWNERS_MAX);
  return `By owner: ${most.map(([owner, all]) => `${owner} ${whole(all.length)}`).join(', ')}.`;
}

function resourceRow({ name }) {
  const move = () => {
    const hosts = inOrder().filter(member => member.state === 'alive');
    const to = el('select', { name: 'to' },
      ...hosts.map(({ name: host }) => el('option', { value: host }, host)));
    openQuestion(`Move ${name} to another member?`, 'Move', 'POST', '/v1/resources/move', { name },
      el('label', {}, 'New owner ', to));
  };
  return el('tr', {},
    el('td', {}, own(name)),
    el('td', { class: 'wide' }, own('')),
    el('td', {}, own('')),
    el('td', { class: 'number' },
      el('button', { type: 'button', class: 'plain', click: move, 'aria-label': `Move ${name}` },
        'Move')));
}

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

function aggregates() {
  const known = model.aggregates?.aggregates ?? [];
  byId('aggregates').hidden = known.length === 0;
  const make = ({ name }) => el('tr', {}, el('td', {}, own(name)),
    ...['', '', '', ' wide', ' wide', ' wide'].map(more => el('td', { class: `number${more}` })));
  keyed(byId('aggregate-rows'), known, each => each.name, make, (row, each) => {
    const figures = [each.sum, each.mean, each.p99, each.max].map(compact.format);
    [whole(each.members), ...figures, span(each.ageMillis)]
      .forEach((text, index) => say(row.cells[index + 1], text));
  });
}

function faults() {
  const active = model.faults?.faults ?? [];
  byId('faults').hidden = active.length === 0;
  byId('heal').hidden = model.role !== 'administer';
  keyed(byId('fault-rows'), active, each => JSON.stringify([each.id, each.fault]),
    () => el('li', {}, icon('suspect'), own('')),
    (row, each) => say(row.lastChild, each.fault.startsWith('kill ')
      ? `${each.fault}: it stays down until you restart it`
      : `${each.fault}, for another ${span(each.leftMillis)}`));
}

const EVENT_KINDS = {
  joined: 'up', refuted: 'up', revived: 'up', restarted: 'up', suspected: 'suspect', died: 'dead',
  left: 'left', reaped: 'left', replaced: 'left', updated: 'joining', event: 'joining',
  'join-refused': 'suspect',
};

function sentence({ kind, accuser, member, event, reason }) {
  switch (kind) {
    case 'event':
      return `sent the event ${event.name}${event.payload ? `: ${event.payload}` : ''}`;
    case 'join-refused':
      return `cannot join: ${reason}`;
    case 'suspected':
      return accuser ? `is suspected by ${accuser}` : 'is suspected';
    case 'died':
      return accuser ? `is dead; ${accuser} suspected it first` : 'is dead';
    case 'refuted':
      return 'refuted the suspicion';
    case 'revived':
      return 'is alive again';
    case 'restarted':
      return 'has restarted';
    case 'updated':
      return member.phase === 'up' ? 'was updated' : `is ${member.phase}`;
    case 'reaped':
      return 'was removed from the member list';
    case 'replaced':
      return 'was replaced by a member with the same name';
    default:
      return kind;
  }
}

const nameIn = event => event.member?.name ?? event.event?.origin ?? model.observer;

function events() {
  keyed(byId('event-rows'), model.events.slice(0, EVENT_ROWS_MAX), each => each.key,
    each => el('li', {},
      el('time', { datetime: each.at }, clock(each.at)),
      icon(EVENT_KINDS[each.kind] ?? 'joining'),
      el('span', {}, el('b', {}, own(nameIn(each))), ' ', own(sentence(each)))),
    () => {});
  timeline();
}

/** Draws recent events, newest on the right. Failures are above the line, and the rest on it. */
function timeline() {
  const chart = byId('timeline');
  const size = sizeOf(chart, timeline);
  const width = (size.width * TIMELINE_HEIGHT) / (size.height || TIMELINE_HEIGHT);
  mark(chart, 'viewBox', `0 0 ${Math.round(width)} ${TIMELINE_HEIGHT}`);
  const now = Date.now();
  const seen = model.events.filter(each => now - Date.parse(each.at) < TIMELINE_MILLIS);
  if (chart.firstChild === null) {
    chart.append(svg('g'), svg('line', { x1: 0, x2: '100%', y1: 24, y2: 24 }),
      svg('text', { x: 0, y: 38 }, '10 minutes ago'),
      svg('text', { x: '100%', y: 38, class: 'end' }, 'now'));
  }
  keyed(chart.firstChild, seen, each => each.key,
    each => {
      const kind = EVENT_KINDS[each.kind] ?? 'joining';
      return svg('path', { d: SHAPES[kind], class: kind });
    },
    (shape, each) => {
      const x = 6 + (width - 12) * (1 - (now - Date.parse(each.at)) / TIMELINE_MILLIS);
      const high = ['suspected', 'died'].includes(each.kind);
      mark(shape, 'transform', `translate(${x.toFixed(1)} ${high ? 7 : 18}) scale(0.8)`);
    });
}
