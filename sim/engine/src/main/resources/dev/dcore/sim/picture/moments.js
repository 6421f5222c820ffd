// The kinds of timeline entries (moments), in the order of Moment.Kind.
const CLASSES = ['detail', 'message', 'lost', 'notable', 'warning', 'down', 'leader', 'fault', 'broken'];
const [DETAIL, MESSAGE, LOST, NOTABLE, WARNING, DOWN, LEADER, FAULT, BROKEN] = CLASSES.keys();

// The pseudo-protocol of a program's output. Its warnings are application and disk errors.
const OUTPUT = 'Output';

/** A recorded run: its moments in parallel arrays, sorted by start time. Times are in microseconds. */
class Run {
  constructor(lines) {
    const [title, command, end, leftOut, own, unit] = cellsOf(lines[0]);
    Object.assign(this, { title, command, end: Math.max(1, Number(end)), leftOut: Number(leftOut), own });
    // A run of the model checker has steps instead of times, one for each second.
    this.steps = unit === 'step';
    this.nodes = cellsOf(lines[1]).slice(1);
    const size = this.size = lines.length - 2;
    this.kind = new Uint8Array(size);
    this.node = new Int16Array(size);
    this.peer = new Int16Array(size);
    this.from = new Float64Array(size);
    this.to = new Float64Array(size);
    // The last change of a field once a node has handled the moment, or -1, and whether the handling made it.
    this.step = new Int32Array(size);
    this.changes = new Uint8Array(size);
    this.protocol = [];
    this.text = [];
    this.spans = [];
    this.longest = 0;
    this.common = { from: Infinity, to: 0 };
    let time = 0;
    for (let i = 0; i < size; i++) {
      const cells = cellsOf(lines[i + 2]);
      time += Number(cells[3]);
      this.kind[i] = CLASSES.indexOf(cells[0].toLowerCase());
      this.node[i] = cells[1];
      this.peer[i] = cells[2];
      this.from[i] = time;
      this.to[i] = time + Number(cells[4]);
      this.step[i] = cells[7] ?? -1;
      this.changes[i] = cells[8] === 'true';
      this.protocol.push(cells[5]);
      this.text.push(cells[6]);
      if (this.kind[i] < NOTABLE) {
        this.common = { from: Math.min(this.common.from, time), to: time };
      }
      if (this.kind[i] >= DOWN) {
        this.spans.push(i);
      } else {
        this.longest = Math.max(this.longest, this.to[i] - time);
      }
    }
    this.broken = this.spans.filter(i => this.kind[i] === BROKEN);
    this.errors = this.protocol.filter((name, i) => name === OUTPUT && this.kind[i] === WARNING).length;
  }

  /** The first moment that begins at this time or later. */
  at(time) {
    return firstAtLeast(this.from, time);
  }

  /** A time with its unit. */
  when(micros, digits) {
    return this.steps ? `step ${seconds(micros, 0)}` : `${seconds(micros, digits)} s`;
  }

  name(node) {
    return node < 0 ? '' : this.nodes[node];
  }

  /** Whether a moment is the time before a node's first start, which is no fault. */
  isBeforeStart(i) {
    return this.kind[i] === DOWN && this.from[i] === 0;
  }

  /** Whether a moment is one of the run's last preemptions. */
  isPreemption(i) {
    return this.kind[i] === NOTABLE && this.text[i].startsWith('preempts "');
  }

  /** Whether a word is in a moment's text, or names its node or its protocol. */
  has(i, { word, node }) {
    return (node >= 0 && (this.node[i] === node || this.peer[i] === node))
      || this.lower[i].includes(word) || this.protocol[i].toLowerCase() === word;
  }

  /** Returns the indexes of the moments that pass a filter and contain all its words. Faults match every
   * protocol, and a program's output also matches the user's protocol. */
  find({ words, node, protocol, level }) {
    this.lower ??= words === '' ? undefined : this.text.map(text => text.toLowerCase());
    const wanted = words.toLowerCase().split(/\s+/).filter(Boolean)
      .map(word => ({ word, node: this.nodes.findIndex(name => name.toLowerCase() === word) }));
    const found = [];
    for (let i = 0; i < this.size; i++) {
      if (this.kind[i] >= level
          && (level <= NOTABLE || !this.isBeforeStart(i))
          && (node < 0 || this.node[i] === node || this.peer[i] === node || this.kind[i] === BROKEN)
          && (protocol === '' || this.protocol[i] === protocol || (this.kind[i] >= DOWN && this.protocol[i] === '')
            || (protocol === this.own && this.protocol[i] === OUTPUT))
          && wanted.every(each => this.has(i, each))) {
        found.push(i);
      }
    }
    return found;
  }
}
