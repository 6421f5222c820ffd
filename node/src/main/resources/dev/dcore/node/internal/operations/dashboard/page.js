// The entry point. Keeps the model up to date from the agent; the views only draw it.

import { ask, begin, denial, follow, hasToken, learn, pause, use } from './link.js';
import { say } from './dom.js';
import { leader, model } from './model.js';
import { changed, draw } from './views.js';

const EVENTS_MAX = 300;

/** Limits concurrent requests for explanations, which add load to a cluster in trouble. */
const EXPLAINED_MAX = 5;

const ASKED_MAX = 64;
const LOCK_KEYS_MAX = 200;

/** How often a poll that is not due checks again. */
const IDLE_MILLIS = 200;

/** A part expires if its next poll is this late. */
const LATE_MILLIS = 8_000;

/** An agent needs this long to examine a cluster in trouble. */
const DIAGNOSIS_MILLIS_MAX = 45_000;

/** The codes with which an agent says that the cluster lacks a feature. */
const ABSENT = ['NOT_FOUND', 'UNSUPPORTED', 'FAILED_PRECONDITION'];

const POLLED = [
  'diagnosis', 'resources', 'queues', 'locks', 'aggregates', 'faults', 'reachability', 'topology',
];

function onObject(change) {
  setLost(null);
  if (change.kind === 'resync') {
    const accusers = new Map([...model.members].map(([id, member]) => [id, member.accuser]));
    model.members = new Map(change.members.map(
      member => [member.id, { ...member, accuser: accusers.get(member.id) ?? null }]));
    model.observer = change.members[0].name;
    model.joined++;
    model.loaded = true;
    changed('members');
    ask('GET', '/v1/dashboard/events').then(addEvents, () => {});
    return;
  }
  addEvents([change]);
  if (change.member) {
    onMember(change.kind, change.accuser, change.member);
  }
}

/** Merges events into the model, newest first, skipping duplicates. */
function addEvents(events) {
  const known = new Set(model.events.map(each => each.key));
  const added = events
    .map(each => ({ ...each, key: `${each.at} ${each.kind} ${each.member?.id}` }))
    .filter(each => !known.has(each.key));
  model.events = [...added, ...model.events]
    .sort((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .slice(0, EVENTS_MAX);
  changed('events');
}

function onMember(kind, accuser, member) {
  if (kind === 'reaped' || kind === 'replaced') {
    model.members.delete(member.id);
  } else {
    model.joined += model.members.has(member.id) ? 0 : 1;
    const isAccused = member.state === 'suspect' || member.state === 'dead';
    const before = model.members.get(member.id)?.accuser ?? null;
    model.members.set(member.id, { ...member, accuser: isAccused ? accuser ?? before : null });
  }
  model.why.delete(member.id);
  model.membersChangedAt = performance.now();
  changed('members');
}

/** Fetches the missing explanations for suspected and dead members. */
async function explain() {
  const accused = [...model.members.values()]
    .filter(member => ['suspect', 'dead'].includes(member.state) && !model.why.has(member.id));
  await Promise.all(accused.slice(0, EXPLAINED_MAX).map(async member => {
    const why = await ask('GET', '/v1/explain', { member: member.id })
      .catch(failure => (failure.status ? { state: member.state, steps: [] } : null));
    if (why?.state === model.members.get(member.id)?.state) {
      model.why.set(member.id, why);
      changed('members');
    }
  }));
}

const expiries = new Map();

/** Calls `expire` after this time, unless the part is renewed before. */
function expireIn(name, millis, expire) {
  clearTimeout(expiries.get(name));
  expiries.set(name, setTimeout(expire, millis));
}

function set(name, value, failure = null) {
  model[name] = model.lost ? null : value;
  model.failures[name] = model.lost ? null : failure;
  changed(name);
}

function forgetAgents() {
  model.agents = [];
  changed('agents');
}

async function summary() {
  const answer = await ask('GET', '/v1/dashboard');
  if (!model.lost) {
    Object.assign(model, answer);
    changed('agents');
    expireIn('agents', LATE_MILLIS, forgetAgents);
    await learn(answer.agents, answer.holder !== 'owner');
  }
}

/** Problems stay listed until the next diagnosis. Only the good news expires. */
async function diagnose() {
  try {
    const answer = await ask('GET', '/v1/dashboard/findings', {}, DIAGNOSIS_MILLIS_MAX);
    const diagnosis = { ...answer, takenAt: performance.now() - answer.ageMillis };
    set('diagnosis', diagnosis);
    expireIn('diagnosis', answer.validMillis, () => {
      diagnosis.expired = true;
      changed('diagnosis');
    });
  } catch (failure) {
    set('diagnosis', null, reasonOf(failure));
  }
}

const NO_ANSWER = 'the agent has not answered';

const reasonOf = failure => (failure.status ? failure.message : NO_ANSWER);

async function roundTrips() {
  for (const { id, rttMillis } of await ask('GET', '/v1/members')) {
    const known = model.members.get(id);
    if (known) {
      known.rttMillis = rttMillis;
    }
  }
  changed('members');
}

/** Keeps a part of the model up to date from a route, for as long as `wanted` holds. */
function poll(millis, name, path, parameters = {}, wanted = () => true) {
  repeat(millis, async () => {
    if (!wanted()) {
      set(name, null);
    }
    while (!wanted()) {
      await pause(IDLE_MILLIS);
    }
    try {
      set(name, await ask('GET', path, parameters));
      expireIn(name, millis + LATE_MILLIS, () => set(name, null, NO_ANSWER));
    } catch (failure) {
      clearTimeout(expiries.get(name));
      set(name, null, ABSENT.includes(failure.code) ? null : reasonOf(failure));
    }
  });
}

/** Repeats work while the page is visible and connected. What it fails to renew expires. */
async function repeat(millis, work) {
  for (;;) {
    const due = !document.hidden && model.loaded && !model.lost;
    if (due) {
      await work().catch(() => {});
    }
    await pause(due ? millis : IDLE_MILLIS);
  }
}

function onLost(since, reason) {
  if (Date.now() - since > 300) {
    setLost({ since, reason });
    POLLED.forEach(name => set(name, null));
    forgetAgents();
  }
}

function setLost(lost) {
  if (model.lost || lost) {
    model.lost = lost;
    document.body.classList.toggle('stale', lost !== null);
    changed('link');
    changed('members');
  }
}

/** Waits until the user has typed a token. */
async function askForToken() {
  const login = document.getElementById('login');
  const form = login.querySelector('form');
  if (denial() !== null) {
    say(document.getElementById('login-note'),
      `Access denied: ${denial()}. Run dcore dashboard again, or enter another token.`);
  }
  model.locked = true;
  changed('link');
  while (!hasToken()) {
    login.showModal();
    await new Promise(done => login.addEventListener('close', done, { once: true }));
    use(form.elements.token.value.trim());
  }
  form.reset();
  model.locked = false;
  changed('link');
}

begin();
// Reload when a new URL from `dcore dashboard` is opened in the same tab.
addEventListener('hashchange', () => location.hash.includes('token=') && location.reload());
draw();
if (!hasToken()) {
  await askForToken();
}
follow('/v1/events', onObject, onLost, () => {
  document.documentElement.hidden = true;
});
repeat(500, explain);
repeat(2_000, summary);
repeat(1_000, diagnose);
repeat(10_000, roundTrips);
poll(3_000, 'resources', '/v1/resources');
poll(5_000, 'queues', '/v1/dashboard/queues', {}, () => model.agents.some(agent => agent.group));
poll(3_000, 'locks', '/v1/kv/list', { prefix: 'dcore/lock/', limit: LOCK_KEYS_MAX, read: 'local' },
  () => leader() !== null || model.coordinator !== 'raft');
poll(3_000, 'aggregates', '/v1/aggregates');
poll(3_000, 'faults', '/v1/chaos');
// This queries every member, so it is skipped in large clusters.
poll(15_000, 'reachability', '/v1/reachability', {}, () => model.members.size <= ASKED_MAX);
poll(30_000, 'topology', '/v1/topology');
