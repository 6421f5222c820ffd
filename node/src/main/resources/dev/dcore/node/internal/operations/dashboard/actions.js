// The dialogs that show a member's details and make changes. Each change needs confirmation, and its
// outcome is shown afterwards.

import { ask } from './link.js';
import { bytes, clock, el, icon, list, millis, own, say } from './dom.js';
import { accusation, inOrder, leader, model, standing } from './model.js';

const OUTDATED = 'The cluster has changed since this question was asked. Nothing was done.';

/** Brings the open dialog up to date. */
let refresh = () => {};

export function drawDialog() {
  refresh();
}

/**
 * Asks for confirmation, sends the request, and shows its outcome.
 *
 * @param outcome describes the agent's answer
 * @param applies whether the question still makes sense
 * @param more a form element that supplies additional parameters
 */
function openQuestion(
  { question, label, method = 'POST', path, parameters, outcome, applies = () => true, more = null }) {
  const dialog = document.getElementById('question');
  const answer = el('p', { class: 'answer', role: 'status' });
  const yes = el('button', { class: 'danger' }, label);
  const close = el('button', { type: 'button', click: () => dialog.close() }, 'Cancel');
  let sent = false;
  const withdrawIfOutdated = () => {
    if (!sent && !applies()) {
      say(answer, OUTDATED);
      yes.hidden = true;
      close.textContent = 'Close';
    }
  };
  const form = el('form', {
    async submit(event) {
      event.preventDefault();
      withdrawIfOutdated();
      if (yes.hidden) {
        return;
      }
      sent = true;
      const chosen = Object.fromEntries(new FormData(form));
      yes.disabled = true;
      answer.textContent = 'Waiting for the agent…';
      try {
        say(answer, outcome(await ask(method, path, { ...parameters, ...chosen })));
        yes.hidden = true;
      } catch (failure) {
        say(answer, failure.status
          ? `Error: ${failure.message}.`
          : 'No response. The change may have been applied, so check before you retry.');
        yes.disabled = false;
      }
      close.textContent = 'Close';
      close.focus();
    },
  },
  el('h2', { id: 'question-title' }, own(question)), more, answer,
  el('p', { class: 'buttons' }, yes, close));
  refresh = withdrawIfOutdated;
  dialog.replaceChildren(form);
  dialog.showModal();
  close.focus();
}

/** Shows a member's details and actions. */
export function openMember(id) {
  const dialog = document.getElementById('details');
  let shown = null;
  refresh = () => {
    const member = model.members.get(id);
    if (member === undefined) {
      dialog.close();
      return;
    }
    const [facts, buttons] = [el('div', {}, ...details(member)), actions(member)];
    // Replace only what differs, so that the buttons keep the focus.
    if (!shown?.facts.isEqualNode(facts)) {
      shown?.facts.replaceWith(facts);
      shown = { ...shown, facts };
    }
    if (!shown.buttons?.isEqualNode(buttons)) {
      shown.buttons = buttons;
      dialog.replaceChildren(shown.facts, buttons);
      buttons.lastChild.focus();
    }
  };
  if (model.members.has(id)) {
    refresh();
    dialog.showModal();
  }
}

const actions = member => el('form', { method: 'dialog', class: 'buttons' },
  ...changes(member), el('button', { autofocus: true }, 'Close'));

function details(member) {
  const agent = model.agents.find(each => each.name === member.name);
  const { kind, word } = standing(member);
  const facts = {
    State: word,
    Address: member.address,
    'Admin API': agent?.admin,
    Zone: member.zone,
    'Round trip': member.rttMillis === null ? null : millis(member.rttMillis),
    'Running since': agent?.startedAt && new Date(agent.startedAt).toLocaleString('en-GB'),
    'Disk free': agent?.diskFree && `${bytes(agent.diskFree)} of ${bytes(agent.diskTotal)}`,
    Incarnation: member.incarnation,
    ID: member.id,
    ...Object.fromEntries(Object.entries(member.tags).map(([key, value]) => [`Tag ${key}`, value])),
  };
  const pairs = Object.entries(facts).filter(([, value]) => value !== null && value !== undefined);
  return [
    el('h2', { id: 'details-title' }, icon(kind), own(member.name)),
    el('dl', {}, ...pairs.flatMap(([name, value]) =>
      [el('dt', {}, own(name)), el('dd', {}, own(String(value)))])),
    ...reasons(member),
  ];
}

function reasons(member) {
  const why = model.why.get(member.id);
  if (why === undefined || model.lost) {
    return [];
  }
  const steps = (title, all) => [
    el('h3', {}, own(title)),
    el('ol', {}, ...all.map(step => el('li', {},
      el('time', { class: 'soft' }, clock(step.at)),
      own([step.kind.replaceAll('-', ' '), step.via, step.detail]
        .filter(text => text)
        .join(' '))))),
  ];
  return [
    el('h3', {}, 'Reason'),
    el('p', {}, own(`${member.name} ${accusation(member)}`)),
    ...(why.accuserSteps ? steps(`What ${why.accuser} saw`, why.accuserSteps) : []),
    ...steps(`What ${why.observer} saw`, why.steps),
  ];
}

/** Returns buttons for the actions that the user's role allows on this member. */
function changes({ id, name, state, phase }) {
  if (model.role === 'read' || model.lost) {
    return [];
  }
  const button = change => el('button', {
    type: 'button',
    click() {
      document.getElementById('details').close();
      openQuestion(change);
    },
  }, change.label);
  if (state !== 'alive') {
    return state === 'left' ? [] : [button({
      label: 'Mark as left',
      question: `Mark ${name} as left? Do this only if it is permanently gone.`,
      path: '/v1/force-leave',
      parameters: { member: id },
      applies: () => ['suspect', 'dead'].includes(model.members.get(id)?.state),
      outcome: ({ before }) => `${name} was ${before}, and is now marked as left.`,
    })];
  }
  const on = phase !== 'draining';
  const drain = button({
    label: on ? 'Drain' : 'Stop draining',
    question: on
      ? `Drain ${name}? Its resources will move to other members.`
      : `Let ${name} accept work again?`,
    path: '/v1/dashboard/drain',
    parameters: { member: id, on },
    outcome: answer => `${name} is ${answer.phase}.`,
  });
  const leads = leader();
  return !leads?.voterIds.includes(id) || leads.name === name ? [drain] : [drain, button({
    label: 'Make leader',
    question: `Transfer leadership to ${name}?`,
    path: '/v1/dashboard/lead',
    parameters: { member: id },
    outcome: () => `${name} is the leader.`,
  })];
}

export function openHeal() {
  openQuestion({
    label: 'Clear all faults',
    question: 'Clear all injected faults?',
    method: 'DELETE',
    path: '/v1/chaos',
    outcome: ({ missing }) => (missing.length === 0
      ? 'All faults are cleared.'
      : `Not cleared on ${list(missing)}, which could not be reached. Faults there last until they `
        + 'expire, unless you run dcore chaos heal on that machine.'),
  });
}

export function openMove(name) {
  const owner = model.resources?.resources.find(each => each.name === name)?.owner;
  const hosts = inOrder().filter(each => standing(each).kind === 'up' && each.name !== owner);
  const to = el('select', { name: 'to', required: true },
    el('option', { value: '' }, hosts.length === 0 ? 'No other member is up' : 'Choose a member'),
    ...hosts.map(({ name: host }) => el('option', { value: host }, host)));
  openQuestion({
    label: 'Move',
    question: `Move ${name} to another member?`,
    path: '/v1/resources/move',
    parameters: { name },
    outcome: moved => (moved.owner
      ? `${name} is now on ${moved.owner}.`
      : `${name} has no owner: ${moved.reason}.`),
    more: el('label', {}, 'New owner ', to),
  });
}
