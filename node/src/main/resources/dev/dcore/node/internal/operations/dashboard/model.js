// The page's model of the cluster, and the values derived from it.

import { byName, list } from './dom.js';

/**
 * The state of the page. `members` are by id and have `accuser`, the member that suspects them.
 * `joined` changes whenever members are added. `why` has explanations by id. A part that the agent
 * does not provide, or that has expired, is null; `failures` then has the reason, by the part's name.
 * `lost` is null while the agent answers.
 */
export const model = {
  observer: '',
  cluster: 'dcore',
  coordinator: 'raft',
  holder: '',
  role: 'read',
  members: new Map(),
  joined: 0,
  why: new Map(),
  events: [],
  agents: [],
  topology: null,
  reachability: null,
  resources: null,
  aggregates: null,
  faults: null,
  queues: null,
  locks: null,
  diagnosis: null,
  failures: {},
  membersChangedAt: -Infinity,
  loaded: false,
  locked: false,
  lost: null,
};

let sorted = [];
let sortedFor = null;

/** Returns the members sorted by name. Sorting is slow, so it is repeated only after a join. */
export function inOrder() {
  if (sortedFor !== model.joined) {
    sortedFor = model.joined;
    sorted = [...model.members.values()].sort(byName).map(member => member.id);
  }
  return sorted.map(id => model.members.get(id)).filter(member => member !== undefined);
}

/** Returns the icon and the label for a member's state. */
export function standing(member) {
  if (model.lost) {
    return { kind: 'left', word: 'unknown' };
  }
  if (member.state !== 'alive') {
    return { kind: member.state, word: member.state };
  }
  if (member.phase === 'up') {
    return { kind: 'up', word: 'up' };
  }
  const kind = ['starting', 'joining'].includes(member.phase) ? 'joining' : 'draining';
  return { kind, word: member.phase };
}

/** The states, the most urgent first. */
const URGENCY = ['suspect', 'dead', 'draining', 'joining', 'up', 'left'];

/** Sorts members that need attention before the others. */
export function urgency(member) {
  return URGENCY.indexOf(standing(member).kind);
}

/** Returns the store's status as its leader reports it, or null. */
export function leader() {
  const leaders = model.agents.map(agent => agent.group).filter(group => group?.role === 'leader' && !group.stopped);
  return leaders.sort((a, b) => b.term - a.term)[0] ?? null;
}

/**
 * Returns the agent's diagnosis if it may be taken for good news: it has not expired, and no member
 * has changed since its evidence was gathered.
 */
export function freshDiagnosis() {
  const { diagnosis } = model;
  const fresh = diagnosis && !diagnosis.expired && diagnosis.takenAt > model.membersChangedAt;
  return fresh ? diagnosis : null;
}

/**
 * Returns the locks with their holders, from the keys `dcore/lock/NAME/w/ID` and `…/r/ID`. The
 * oldest key holds a lock, and readers share it up to the first writer.
 */
export function heldLocks() {
  const keys = (model.locks?.keys ?? []).filter(each => typeof each.key === 'string');
  const claims = keys.map(({ key, value, createRevision }) => {
    const [, , name, mode] = key.split('/');
    return { name, writes: mode === 'w', holder: value, createRevision };
  }).filter(each => each.name !== undefined);
  const locks = [...Map.groupBy(claims, each => each.name)].map(([name, queue]) => {
    queue.sort((a, b) => a.createRevision - b.createRevision);
    const writer = queue.findIndex(each => each.writes);
    const holders = queue.slice(0, writer < 0 ? queue.length : Math.max(1, writer));
    return {
      name: name.replaceAll('%2F', '/').replaceAll('%25', '%'),
      holders: holders.map(each => each.holder),
      waiting: queue.length - holders.length,
    };
  });
  // The page of keys may end within the last lock's queue.
  return model.locks?.more ? locks.slice(0, -1) : locks;
}

/** How many entries each replica lacks, by its member's name. */
export function lags() {
  const leads = leader();
  return new Map(leads === null
    ? []
    : [[leads.name, 0], ...leads.followers.map(each => [each.name, each.lag])]);
}

/** Says which members suspect this one, and why. */
export function accusation(member) {
  const why = model.why.get(member.id);
  const accuser = why?.accuser ?? member.accuser;
  const begun = member.state === 'dead' ? 'is dead' : 'is suspected';
  if (!accuser) {
    return `${begun}.`;
  }
  const reason = why === undefined ? '' : reasonOf(why);
  const others = (why?.confirmedBy ?? []).filter(name => name !== accuser);
  const confirmed = others.length === 0 ? '' : ` ${list(others)} confirmed it.`;
  return `${begun}: it did not respond to ${accuser}${reason}.${confirmed}`;
}

function reasonOf(why) {
  const steps = why.accuserSteps ?? why.steps;
  const relays = steps.filter(step => step.kind === 'relay-asked').map(step => step.via);
  const stream = steps.findLast(step => step.kind === 'stream-failed');
  const asked = [...new Set(relays)];
  return (asked.length === 0 ? '' : `, either directly or through ${list(asked)}`)
    + (stream ? `; ${stream.detail.split(':')[0]}` : '');
}
