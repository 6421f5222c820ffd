// The views of the model. Each view is redrawn when a part of the model that it shows
// has changed, but at most ten times a second.

import { drawDialog, openHeal, openMember, openMove } from './actions.js';
import {
  byName, bytes, clock, count, el, icon, keyed, list, mark, millis, own, say, sizeOf, span, svg,
  whole, SHAPES,
} from './dom.js';
import { drawMap } from './map.js';
import {
  accusation, freshDiagnosis, heldLocks, inOrder, lags, leader, model, standing, urgency,
} from './model.js';

/** The minimum interval between redraws, because a thousand members may change at once. */
const DRAWN_MILLIS = 100;

/** The rows shown initially. The user can search, or ask for more. */
const ROWS_MAX = 20;
const MORE_ROWS = 100;
const FINDINGS_MAX = 12;
const ACCUSED_MAX = 5;
const REPLICAS_MAX = 12;
const OWNERS_MAX = 10;
const EVENT_ROWS_MAX = 20;
const TIMELINE_MILLIS = 600_000;
const TIMELINE_HEIGHT = 42;

/** A small cluster gets larger text on a wall display. */
const FEW_MAX = 12;

const byId = id => document.getElementById(id);

const views = [
  [['members', 'agents', 'diagnosis', 'link'], figures],
  [['members', 'diagnosis', 'link'], findings],
  [['members'], accused],
  [['members', 'agents', 'link'], drawDialog],
  [['members', 'agents', 'search'], members],
  [['members', 'agents', 'topology'], drawMap],
  [['reachability'], brokenPaths],
  [['members', 'agents', 'diagnosis'], store],
  [['resources', 'members', 'agents'], resources],
  [['queues'], queues],
  [['locks'], locks],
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
  byId('resource-search').addEventListener('input', () => changed('resources'));
  byId('more-resources').addEventListener('click', () => {
    resourceRowsMax += MORE_ROWS;
    changed('resources');
  });
  byId('heal').addEventListener('click', openHeal);
  setInterval(() => changed('events'), 5_000);
  changed('link');
}

const COUNTED = ['up', 'joining', 'draining', 'suspect', 'dead', 'left'];

function figures() {
  const kinds = [...model.members.values()].map(member => standing(member).kind);
  const counted = COUNTED.map(kind => [kind, kinds.filter(each => each === kind).length])
    .filter(([, number]) => number > 0 && !model.lost);
  const leads = leader();
  const shown = counted.map(([kind, number]) => ({ name: kind, value: whole(number), kind }));
  if (leads !== null) {
    shown.push({ name: 'leader', value: leads.name });
    shown.push({ name: 'term', value: whole(leads.term) });
    shown.push({ name: 'store usage', value: percent(leads.heldBytes / leads.heldBytesMax) });
  }
  const tolerance = freshDiagnosis()?.tolerance;
  if (tolerance) {
    shown.push({ name: 'can lose', value: count(tolerance.survives, 'voter') });
  }
  keyed(byId('figures'), shown, each => each.name,
    each => el('div', { class: each.kind ? 'count' : null },
      el('dt', {}, each.name),
      el('dd', {}, each.kind ? icon(each.kind) : null, own(''))),
    (row, each) => say(row.querySelector('bdi'), each.value));
  document.documentElement.classList.toggle('few', kinds.length <= FEW_MAX);
  say(byId('cluster'), model.cluster ?? 'dcore');
  byId('link').classList.toggle('lost', model.lost !== null);
  say(byId('link'), connection());
}

function connection() {
  if (model.locked) {
    return 'Waiting for a token';
  }
  if (model.lost) {
    return `Disconnected since ${clock(model.lost.since)}. Reconnecting…`;
  }
  const role = model.holder && model.role === 'read' ? ', read-only' : '';
  return model.loaded ? `Live from ${model.observer}${role}` : 'Connecting…';
}

const percent = part => `${part > 0 && part < 0.01 ? '< 1' : Math.round(part * 100)} %`;

const FINDING_KINDS = { wrong: 'dead', note: 'suspect' };

/** Shows the problems that the agent has found. The page has no checks of its own. */
function findings() {
  const all = model.diagnosis?.findings ?? [];
  const found = Object.keys(FINDING_KINDS).flatMap(level => all.filter(it => it.level === level));
  const shown = found.slice(0, FINDINGS_MAX)
    .map(({ level, sentence }) => ({ kind: FINDING_KINDS[level], text: sentence }));
  if (found.length > shown.length) {
    const text = `And ${whole(found.length - shown.length)} more: run \`dcore doctor\`.`;
    shown.push({ kind: 'suspect', text });
  }
  if (found.length === 0 && (model.loaded || model.lost)) {
    shown.push(withoutFindings());
  }
  keyed(byId('troubles'), shown, each => `${each.kind} ${each.text}`,
    each => el('li', { class: ['up', 'joining'].includes(each.kind) ? 'well' : '' },
      icon(each.kind),
      el('bdi', {}, ...each.text.split('`').map((part, i) => (i % 2 ? el('code', {}, part) : part)))),
    () => {});
  const unchecked = model.diagnosis?.unchecked ?? 0;
  say(byId('troubles-note'), [
    found.length > 0 ? `As seen from ${model.observer}.` : '',
    unchecked > 0 ? `${count(unchecked, 'member')} not checked.` : '',
  ].join(' ').trim());
}

function withoutFindings() {
  const unknown = model.lost
    ? model.lost.reason ?? 'the agent does not answer'
    : model.failures.diagnosis;
  if (unknown) {
    return { kind: 'suspect', text: `The cluster's health is unknown: ${unknown}.` };
  }
  return freshDiagnosis()
    ? { kind: 'up', text: 'No problems.' }
    : { kind: 'joining', text: 'Checking…' };
}

/** Says why members are suspected or dead. */
function accused() {
  const shown = inOrder()
    .filter(member => ['suspect', 'dead'].includes(standing(member).kind))
    .sort((a, b) => urgency(a) - urgency(b))
    .slice(0, ACCUSED_MAX)
    .map(member => ({ kind: member.state, name: member.name, text: accusation(member) }));
  keyed(byId('accused'), shown, each => `${each.kind} ${each.name} ${each.text}`,
    each => el('li', {}, icon(each.kind), el('b', {}, own(each.name)), ' ', own(each.text)),
    () => {});
}

function brokenPaths() {
  const texts = (model.reachability?.broken ?? []).filter(each => each.certain)
    .slice(0, ACCUSED_MAX)
    .map(({ from, to, bothWays }) => (bothWays
      ? `${from} and ${to} cannot reach each other directly.`
      : `${from} cannot reach ${to} directly.`));
  keyed(byId('broken'), texts, text => text, text => el('li', {}, icon('suspect'), own(text)),
    () => {});
}

/** Shows a name in a table, where a long one is cut and shown whole as a tooltip. */
function sayName(element, name) {
  say(element, name);
  mark(element, 'title', element.textContent);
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
    sayName(cells[0].querySelector('bdi'), member.name);
    if (row.kind !== kind) {
      row.kind = kind;
      cells[1].firstChild.replaceWith(icon(kind));
    }
    say(cells[1].lastChild, word);
    sayName(cells[2].firstChild, member.zone ?? '–');
    const time = member.state === 'alive' && !model.lost ? member.rttMillis : null;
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
  const tolerance = freshDiagnosis()?.tolerance;
  const followed = replicas.find(agent => agent.group.leader)?.group.leader;
  const withoutLeader = followed
    ? `The leader, ${followed}, has not reported.`
    : `${model.observer} reaches no leader, so writes through it wait.`;
  say(byId('store-note'), leads === null
    ? withoutLeader
    : `${leads.name} is the leader in term ${whole(leads.term)}. ${count(leads.keys ?? 0, 'key')}, `
      + `${bytes(leads.heldBytes)} of ${bytes(leads.heldBytesMax)} used.`
      + (tolerance ? ` ${tolerance.sentence}.` : ''));
  replicaRows(replicas, leads);
}

/** Lists the replicas that answer, and every voter. */
function replicaRows(replicas, leads) {
  const lag = lags();
  const { voters, voterIds } = leads ?? replicas[0].group;
  const ids = new Map([...model.members.values()].map(member => [member.name, member.id]));
  const answering = replicas.map(({ name, group }) => (
    { name, group, lag: lag.get(name), votes: voterIds.includes(ids.get(name)) }));
  const silent = voters
    .map((name, i) => ({ name, votes: true, state: model.members.get(voterIds[i])?.state ?? 'gone' }))
    .filter(({ name }) => !answering.some(each => each.votes && each.name === name));
  const rows = [...silent, ...answering]
    .sort((a, b) => (b.group === leads) - (a.group === leads) || b.votes - a.votes
      || (b.lag ?? 0) - (a.lag ?? 0) || byName(a, b));
  const rest = rows.length - REPLICAS_MAX;
  say(byId('replica-note'), rest > 0 ? `${whole(rest)} more not shown, with no greater lag.` : '');
  keyed(byId('replica-rows'), rows.slice(0, REPLICAS_MAX), each => `${each.votes} ${each.name}`,
    each => el('tr', {}, el('td', {}, own('')), el('td', { class: 'state' }), el('td', { class: 'number' }),
      el('td', { class: 'number' }), el('td', { class: 'number wide' })),
    (row, each) => {
      const cells = row.cells;
      const role = each.group === leads ? 'leader' : each.votes ? 'voter' : 'learner';
      sayName(cells[0].firstChild, each.name);
      say(cells[1], each.group || each.state === 'alive' ? role : `voter, ${each.state}`);
      say(cells[2], whole(each.group?.applied));
      say(cells[3], whole(each.lag));
      say(cells[4], whole(each.group?.checkpoint));
    });
}

let resourceRowsMax = ROWS_MAX;

function resources() {
  const known = model.resources?.resources ?? [];
  const failure = model.failures.resources;
  byId('resources').hidden = known.length === 0 && !failure;
  byId('resource-table').hidden = known.length === 0;
  const wanted = byId('resource-search').querySelector('input').value.trim().toLowerCase();
  const found = known
    .filter(each => [each.name, each.type, each.owner].join(' ').toLowerCase().includes(wanted))
    .sort((a, b) => Boolean(a.owner) - Boolean(b.owner) || byName(a, b));
  const shown = found.slice(0, resourceRowsMax);
  byId('resource-search').hidden = known.length <= ROWS_MAX && wanted === '';
  byId('more-resources').hidden = found.length <= shown.length;
  say(byId('more-resources'), `Show more (${whole(found.length)} in total)`);
  const may = model.role !== 'read';
  keyed(byId('resource-rows'), shown, each => each.name, resourceRow, (row, each) => {
    const cells = row.cells;
    sayName(cells[0].firstChild, each.name);
    sayName(cells[1].firstChild, each.type);
    const owner = each.owner ?? '–';
    say(cells[2].firstChild, each.movesTo ? `${owner} → ${each.movesTo}` : owner);
    mark(cells[2], 'title', each.reason);
    cells[3].firstChild.hidden = !may;
  });
  say(byId('resource-note'), failure
    ? `The resources cannot be listed: ${failure}.`
    : known.length > ROWS_MAX ? shares(known) : '');
}

/** Shows the worst queues first, as the agent has ranked them. */
function queues() {
  const known = model.queues ?? [];
  const failure = model.failures.queues;
  byId('queues').hidden = known.length === 0 && !failure;
  byId('queue-table').hidden = known.length === 0;
  const make = () => el('tr', {}, el('td', {}, own('')),
    ...['', ' wide', ' wide', ' wide', '', ''].map(more => el('td', { class: `number${more}` })));
  keyed(byId('queue-rows'), known, each => each.queue, make, (row, each) => {
    sayName(row.cells[0].firstChild, each.queue);
    const counts = [each.waiting, each.heldBack, each.delayed, each.taken, each.dead]
      .map(jobs => whole(jobs) + (each.partial ? '+' : ''));
    [...counts, each.oldestMillis ? span(each.oldestMillis) : '–']
      .forEach((text, index) => say(row.cells[index + 1], text));
  });
  say(byId('queue-note'), failure
    ? `The queues cannot be listed: ${failure}.`
    : known.at(-1)?.queue === '*' ? '* is the sum of all other queues: run dcore queue list.' : '');
}

function locks() {
  const held = heldLocks();
  const failure = model.failures.locks;
  byId('locks').hidden = held.length === 0 && !failure && !model.locks?.more;
  keyed(byId('lock-rows'), held, each => each.name,
    () => el('tr', {}, el('td', {}, own('')), el('td', {}, own('')), el('td', { class: 'number' })),
    (row, each) => {
      sayName(row.cells[0].firstChild, each.name);
      sayName(row.cells[1].firstChild, list(each.holders));
      say(row.cells[2], whole(each.waiting));
    });
  say(byId('lock-note'), failure
    ? `The locks cannot be listed: ${failure}.`
    : model.locks?.more ? 'There are more: run dcore kv list --prefix dcore/lock/' : '');
}

/** Lists the number of resources per owner, in descending order. */
function shares(known) {
  const owners = Map.groupBy(known, each => each.owner ?? 'none');
  const most = [...owners].sort(([, a], [, b]) => b.length - a.length).slice(0, OWNERS_MAX);
  return `By owner: ${most.map(([owner, all]) => `${owner} ${whole(all.length)}`).join(', ')}.`;
}

function resourceRow({ name }) {
  const move = () => openMove(name);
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
