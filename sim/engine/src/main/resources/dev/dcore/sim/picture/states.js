// The fields of a protocol's services, with buttons that step through their changes.

/** The run's steps, and the fields after one of them. It starts at the last step. */
class States {
  /** Beyond this many nodes, the table has those around the node that took the step. */
  static NODES_SHOWN = 50;

  constructor(lines) {
    this.steps = [];
    this.values = new Map(run.nodes.map(node => [node, new Map()]));
    const fields = new Set();
    for (const [kind, ...cells] of lines.filter(Boolean).map(line => line.split('\t'))) {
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

  show(index) {
    const wanted = Math.max(0, Math.min(this.steps.length - 1, index));
    while (this.at !== wanted) {
      this.toggle(this.steps[this.at > wanted ? this.at-- : ++this.at]);
    }
    const step = this.steps[wanted];
    $('position').value = wanted;
    $('back').disabled = wanted === 0;
    $('forward').disabled = wanted === this.steps.length - 1;
    $('reached').textContent = `${wanted + 1} of ${this.steps.length}`;
    $('cause').textContent = `${run.when(step.time)}: ${step.cause}`;
    $('fields').replaceChildren(this.table(step));
    const changed = $('fields').querySelector('.changed');
    if (changed) {
      const box = changed.getBoundingClientRect(), view = $('fields').getBoundingClientRect();
      $('fields').scrollLeft += Math.max(0, box.right - view.right) + Math.min(0, box.left - view.left);
    }
  }

  table(step) {
    const first = Math.max(0, run.nodes.indexOf(step.changes[0]?.node) + 1 - States.NODES_SHOWN);
    const nodes = run.nodes.slice(first, first + States.NODES_SHOWN);
    const isDown = node => this.values.get(node).get('(down)') !== undefined;
    const cell = (node, field) => {
      const change = step.changes.find(each => each.node === node && each.field === field);
      return group('td', change ? 'changed' : '', change?.other && element('del', change.other), this.values.get(node).get(field));
    };
    return group('table', '',
      group('tr', '', element('th', 'field'), ...nodes.map(node => element('th', isDown(node) ? `${node} (down)` : node))),
      ...this.fields.filter(field => field !== '(down)').map(field => group('tr', '', element('th', field), ...nodes.map(node => cell(node, field)))));
  }

  /** Shows the fields as they were when a moment ended. */
  follow(i) {
    this.show(firstAtLeast(this.times, (run.kind[i] === MESSAGE ? run.to[i] : run.from[i]) + 1) - 1);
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
    lanes.chosen = chosen = run.steps ? moment ?? -1 : found.find(i => run.kind[i] === MESSAGE && run.to[i] === time) ?? -1;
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
  $('position').max = states.steps.length - 1;
  $('position').oninput = () => states.go(Number($('position').value));
  $('back').onclick = TIMELINE_KEYS[','] = () => states.go(states.at - 1);
  $('forward').onclick = TIMELINE_KEYS['.'] = () => states.go(states.at + 1);
  states.show(states.at);
}
