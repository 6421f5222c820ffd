// The fields of a protocol's services, with buttons that step through their changes.

/** The run's steps, and the fields after one of them. It starts at the last step. */
class States {
  /** Of two values that are longer than this together, a cell shows the common parts once. */
  static BRIEF = 60;

  constructor(lines) {
    this.steps = [];
    this.values = new Map(run.nodes.map(node => [node, new Map()]));
    const fields = new Set();
    for (const [kind, ...cells] of lines.filter(Boolean).map(cellsOf)) {
      const [node, field, value] = cells;
      if (kind === 'step') {
        this.steps.push({ time: Number(cells[0]), cause: cells[1], changes: [] });
      } else if (kind === 'change') {
        this.steps.at(-1).changes.push({ node, field, other: value });
      } else {
        this.values.get(node).set(field, value);
      }
      kind === 'step' || fields.add(field);
    }
    this.fields = [...fields];
    this.times = this.steps.map(step => step.time);
    this.at = this.steps.length - 1;
  }

  /** Undoes a step, or redoes it. Each change holds the value that is not current. */
  toggle(step) {
    for (const change of step.changes) {
      const values = this.values.get(change.node);
      const current = values.get(change.field);
      values.set(change.field, change.other);
      change.other = current;
    }
  }

  /** Shows the fields after a step. `idle` describes something later that has changed no field. */
  show(index, idle) {
    const wanted = Math.max(0, Math.min(this.steps.length - 1, index));
    while (this.at !== wanted) {
      this.toggle(this.steps[this.at > wanted ? this.at-- : ++this.at]);
    }
    const step = this.steps[wanted];
    $('position').value = wanted;
    $('back').disabled = wanted === 0;
    $('forward').disabled = wanted === this.steps.length - 1;
    $('reached').textContent = `${wanted + 1} of ${this.steps.length}`;
    $('cause').textContent = idle ?? `${run.when(step.time)}: ${step.cause}`;
    $('fields').replaceChildren(this.table(idle ? [] : step.changes));
    this.reveal();
  }

  /** Scrolls the change to where the sticky headings do not cover it: its cell, and in a tall cell its text. */
  reveal() {
    const box = $('fields');
    const cell = box.querySelector('td.first') ?? box.querySelector('.changed');
    const corner = box.querySelector('th').getBoundingClientRect();
    const { left, top } = box.getBoundingClientRect();
    const shift = (from, to, min, max) => Math.min(from - min, Math.max(0, to - max));
    for (const part of cell ? [cell, cell.querySelector('del') ?? cell] : []) {
      const at = part.getBoundingClientRect();
      box.scrollBy(shift(at.left, at.right, left + corner.width, left + box.clientWidth), shift(at.top, at.bottom, top + corner.height, top + box.clientHeight));
    }
  }

  /** Returns the earlier and the current value of a cell. */
  static difference(before, after) {
    const [old, now] = [before, after].map(text => before.length + after.length > States.BRIEF ? text.split(/(?<=, )/) : [text]);
    const common = { start: '', end: '' };
    while (Math.min(old.length, now.length) > 1 && old[0] === now[0]) {
      old.shift();
      common.start += now.shift();
    }
    while (Math.min(old.length, now.length) > 1 && old.at(-1) === now.at(-1)) {
      old.pop();
      common.end = now.pop() + common.end;
    }
    return [common.start, element('del', old.join('')), element('ins', now.join('')), common.end];
  }

  table(changes) {
    const { nodes } = run;
    const isDown = node => this.values.get(node).get('(down)') !== undefined;
    const cell = (node, field) => {
      const change = changes.find(each => each.node === node && each.field === field);
      const value = this.values.get(node).get(field);
      return group('td', change ? `changed${change === changes[0] ? ' first' : ''}` : '',
        ...change?.other && value ? States.difference(change.other, value) : [change?.other && element('del', change.other), value]);
    };
    return group('table', '',
      group('tr', '', element('th', 'field'), ...nodes.map(node => element('th', isDown(node) ? `${node} (down)` : node))),
      ...this.fields.filter(field => field !== '(down)').map(field => group('tr', '', group('th', '', element('p', field, { title: field })), ...nodes.map(node => cell(node, field)))));
  }

  /** Shows the fields as they were once a node had handled a moment, or else when it ended. */
  follow(i) {
    const isMessage = run.kind[i] === MESSAGE;
    if (run.step[i] < 0) {
      this.show(firstAtLeast(this.times, (isMessage ? run.to[i] : run.from[i]) + 1) - 1);
    } else {
      this.show(run.step[i], isMessage && !run.changes[i]
        ? `${run.when(run.to[i])}: ${run.name(run.peer[i])} receives ${run.text[i]} from ${run.name(run.node[i])}, and changes no field` : undefined);
    }
  }

  /** Shows a step, and moves the timeline to it. */
  go(index) {
    this.show(index);
    const { time } = this.steps[this.at];
    const moment = found.findLast(i => run.from[i] <= time && run.kind[i] !== BROKEN);
    if (time < lanes.from || time > lanes.to) {
      const half = (lanes.to - lanes.from) / 2;
      lanes.show(time - half, time + half);
    }
    lanes.chosen = chosen = run.steps ? moment ?? -1 : found.find(i => run.kind[i] === MESSAGE && run.changes[i] && run.step[i] === this.at) ?? -1;
    $('details').hidden = true;
    lanes.draw();
    moments.reveal(place(moment ?? 0));
  }
}

let states;

function openStates(lines) {
  states = new States(lines);
  if (states.steps.length === 0) {
    states = undefined;
    return;
  }
  $('states').hidden = false;
  $('states').style.setProperty('--fields', states.fields.length);
  $('position').max = states.steps.length - 1;
  $('position').oninput = () => states.go(Number($('position').value));
  $('back').onclick = TIMELINE_KEYS[','] = () => states.go(states.at - 1);
  $('forward').onclick = TIMELINE_KEYS['.'] = () => states.go(states.at + 1);
  states.show(states.at);
}
