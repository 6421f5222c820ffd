// The map: zones as circles with their members, and the round trips between them.

import { byName, count, keyed, mark, millis, say, sizeOf, svg, SHAPES } from './dom.js';
import { openMember } from './actions.js';
import { inOrder, leader, model, standing } from './model.js';

/** The golden angle, which spreads members evenly, like the seeds of a sunflower. */
const TURN = Math.PI * (3 - Math.sqrt(5));
const NAMED_MAX = 24;
const PATHS_MAX = 15;

/** More circles would be unreadable and slow to lay out, so the smallest zones are merged. */
const ZONES_MAX = 16;
const OTHERS = 'other zones';
const STEPS = 200;

/** Below this scale, members' names are hidden. */
const READABLE = 0.7;

const byId = id => document.getElementById(id);

export function drawMap() {
  const chart = byId('chart');
  if (chart.firstChild === null) {
    begin(chart);
  }
  const members = inOrder().filter(member => member.state !== 'left');
  const named = members.length <= NAMED_MAX;
  const gap = members.length <= 12 ? 46 : named ? 36 : members.length <= 300 ? 17 : 13;
  const zones = zonesOf(members, gap);
  const paths = pathsBetween(zones);
  place(zones, paths);
  const scale = fit(chart, zones);
  drawZones(zones, paths);
  drawMembers(spotsOf(zones, gap), named && scale > READABLE);
  describe(chart, zones, paths, members.length);
}

function begin(chart) {
  ['paths', 'zones', 'accuses', 'leader', 'dots', 'names', 'texts']
    .forEach(name => chart.append(svg('g', { id: `map-${name}` })));
  const memberAt = event => model.members.get(event.target.dataset.id);
  chart.addEventListener('click', event => memberAt(event) && openMember(memberAt(event).id));
  chart.addEventListener('pointerover', event => {
    const member = memberAt(event);
    if (member) {
      event.target.replaceChildren(svg('title', {}, `${member.name}: ${standing(member).word}`));
    }
  });
}

/** Writes the map's legend and its description for screen readers. */
function describe(chart, zones, paths, members) {
  const ways = paths.map(({ from, to, time }) => `${from.name} to ${to.name}: ${millis(time)}`);
  const size = `${count(zones.length, 'zone')} and ${count(members, 'member')}`;
  mark(chart, 'aria-label', [`Map of ${size}`, ...ways].join('. '));
  const [inside] = (model.topology?.roundTrips ?? []).filter(({ from, to }) => from === to);
  const lines = zones.length === 1
    ? inside ? `The median round trip between members is ${millis(inside.millis)}.` : ''
    : 'Lines show the median round trip between zones.';
  say(byId('key'),
    `${lines} A ring marks the leader. A dashed line links a suspected member to its accuser.`);
}

/** Returns each member's position, by name. */
function spotsOf(zones, gap) {
  return new Map(zones.flatMap(zone => zone.members.map((member, i) => {
    const away = zone.members.length === 1 ? 0 : gap * 0.62 * Math.sqrt(i + 0.5);
    const x = zone.x + away * Math.cos(i * TURN);
    return [member.name, { member, x, y: zone.y + away * Math.sin(i * TURN) }];
  })));
}

function zonesOf(members, gap) {
  const names = Map.groupBy(members, member => member.zone ?? '');
  const small = [...names].sort(([, a], [, b]) => b.length - a.length).slice(ZONES_MAX - 1);
  if (small.length > 1) {
    small.forEach(([name]) => names.delete(name));
    names.set(OTHERS, small.flatMap(([, some]) => some));
  }
  const sorted = [...names].map(([name, some]) => ({ name, members: some })).sort(byName);
  sorted.forEach((zone, i) => {
    zone.radius = gap * 0.62 * Math.sqrt(zone.members.length) + gap * 0.7;
    zone.x = 100 * Math.cos((i * 2 * Math.PI) / sorted.length);
    zone.y = 100 * Math.sin((i * 2 * Math.PI) / sorted.length);
  });
  return sorted;
}

function pathsBetween(zones) {
  const named = new Map(zones.map(zone => [zone.name, zone]));
  return (model.topology?.roundTrips ?? [])
    .map(pair => ({
      from: named.get(pair.from ?? ''),
      to: named.get(pair.to ?? ''),
      time: pair.millis,
    }))
    .filter(({ from, to, time }) => from && to && from !== to && time !== null);
}

/** Places zones without overlap, further apart the longer their round trip is. */
function place(zones, paths) {
  const idealDistance = (a, b) => {
    const path = paths.find(({ from, to }) => (from === a && to === b) || (from === b && to === a));
    return a.radius + b.radius + 44 + (path ? 12 * Math.log2(1 + path.time) : 0);
  };
  const pairs = zones.flatMap(
    (a, i) => zones.slice(i + 1).map(b => ({ a, b, wanted: idealDistance(a, b) })));
  for (let step = 0; step < STEPS; step++) {
    for (const { a, b, wanted } of pairs) {
      const [x, y] = [b.x - a.x, b.y - a.y];
      const now = Math.hypot(x, y) || 1;
      const pull = ((now - wanted) / now) * (now < wanted ? 0.5 : 0.05);
      a.x += x * pull;
      a.y += y * pull;
      b.x -= x * pull;
      b.y -= y * pull;
    }
  }
}

function fit(chart, zones) {
  const left = Math.min(...zones.map(zone => zone.x - zone.radius)) - 10;
  const right = Math.max(...zones.map(zone => zone.x + zone.radius)) + 10;
  const top = Math.min(...zones.map(zone => zone.y - zone.radius)) - 24;
  const bottom = Math.max(...zones.map(zone => zone.y + zone.radius)) + 10;
  // Do not magnify a small cluster.
  const width = Math.max(right - left, 380);
  const height = Math.max(bottom - top, 250);
  mark(chart, 'viewBox', [(left + right - width) / 2, (top + bottom - height) / 2, width, height]
    .map(Math.round).join(' '));
  // Keep labels at the page's font size, whatever the map's scale.
  const size = sizeOf(chart, drawMap);
  const scale = Math.min(size.width / width, size.height / height) || 1;
  chart.style.setProperty('--unit', (1 / scale).toFixed(2));
  return scale;
}

function drawZones(zones, paths) {
  keyed(byId('map-zones'), zones, zone => zone.name,
    () => svg('g', {}, svg('circle', { class: 'zone' }), svg('text', { class: 'zone-name' })),
    (shape, zone) => {
      const [circle, name] = shape.children;
      mark(circle, 'cx', zone.x.toFixed(1));
      mark(circle, 'cy', zone.y.toFixed(1));
      mark(circle, 'r', zone.radius.toFixed(1));
      mark(name, 'x', zone.x.toFixed(1));
      mark(name, 'y', (zone.y - zone.radius - 6).toFixed(1));
      say(name, zone.name || (zones.length === 1 ? '' : 'no zone'));
    });
  const shown = paths.toSorted((a, b) => a.time - b.time).slice(0, PATHS_MAX);
  const key = ({ from, to }) => `${from.name}\n${to.name}`;
  keyed(byId('map-paths'), shown, key, () => svg('line', { class: 'path' }),
    (line, { from, to }) => ends(line, from, to));
  keyed(byId('map-texts'), shown, key, () => svg('text', { class: 'path-text' }),
    (text, { from, to, time }) => {
      // Centre the label on the visible part of the line.
      const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
      const part = (from.radius + (length - from.radius - to.radius) / 2) / length;
      mark(text, 'x', (from.x + (to.x - from.x) * part).toFixed(1));
      mark(text, 'y', (from.y + (to.y - from.y) * part + 4).toFixed(1));
      say(text, millis(time));
    });
}

function ends(line, from, to) {
  mark(line, 'x1', from.x.toFixed(1));
  mark(line, 'y1', from.y.toFixed(1));
  mark(line, 'x2', to.x.toFixed(1));
  mark(line, 'y2', to.y.toFixed(1));
}

/** Draws one shape per member, for speed. Names and the leader's ring are in separate layers. */
function drawMembers(spots, named) {
  const all = [...spots.values()];
  const at = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
  keyed(byId('map-dots'), all, spot => spot.member.id,
    spot => svg('path', { 'data-id': spot.member.id }),
    (dot, spot) => {
      const { kind } = standing(spot.member);
      const stands = !named && ['suspect', 'dead'].includes(kind) ? ' scale(1.7)' : '';
      mark(dot, 'transform', at(spot) + stands);
      if (mark(dot, 'class', kind)) {
        mark(dot, 'd', SHAPES[kind]);
      }
    });
  keyed(byId('map-names'), named ? all : [], spot => spot.member.id,
    ({ member }) => svg('text', { y: 18 }, short(member.name)),
    (name, spot) => mark(name, 'transform', at(spot)));
  const leads = spots.get(leader()?.name);
  keyed(byId('map-leader'), leads ? [leads] : [], () => 'leader',
    () => svg('circle', { class: 'leader' }),
    (ring, spot) => {
      mark(ring, 'r', named ? 8 : 12);
      mark(ring, 'transform', at(spot));
    });
  const accusations = [...spots.values()]
    .filter(({ member }) => member.state === 'suspect' && spots.has(member.accuser));
  keyed(byId('map-accuses'), accusations, spot => spot.member.id,
    () => svg('line', { class: 'accuses' }),
    (line, spot) => ends(line, spots.get(spot.member.accuser), spot));
}

const short = name => (name.length <= 9 ? name : `${name.slice(0, 8)}…`);
