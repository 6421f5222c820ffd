/** Draws the visible part of the timeline on a canvas, with one lane per node. */
class Lanes {
  static AXIS = 22;
  static LINE = 13;
  static DRAWN_MAX = 4000;

  constructor(box, run, changed) {
    this.box = box;
    this.run = run;
    this.changed = changed;
    this.canvas = box.querySelector('canvas');
    this.names = Math.min(130, 24 + 8 * Math.max(7, ...run.nodes.map(name => name.length)));
    this.networked = run.spans.some(i => run.kind[i] === FAULT && run.node[i] < 0);
    this.rows = run.nodes.length + (this.networked ? 1 : 0);
    this.from = 0;
    this.to = run.end;
    this.shown = null;
    this.node = -1;
    this.chosen = -1;
    new ResizeObserver(() => this.draw()).observe(box);
    box.addEventListener('scroll', () => this.draw());
  }

  /** Shows this time range, clamped to the run. */
  show(from, to) {
    const length = Math.min(Math.max(to - from, 200), this.run.end * 1.02);
    const middle = (from + to) / 2;
    this.from = Math.min(Math.max(middle - length / 2, -length * 0.02), this.run.end * 1.02 - length);
    this.to = this.from + length;
    this.draw();
  }

  zoom(factor, x = this.names + this.width / 2) {
    const time = this.time(x);
    this.show(time - (time - this.from) * factor, time + (this.to - time) * factor);
  }

  pan(pixels) {
    const time = pixels / this.width * (this.to - this.from);
    this.show(this.from + time, this.to + time);
  }

  /** Scrolls a moment into view. */
  reveal(i) {
    const { from, to } = this.run;
    const length = this.to - this.from;
    if (from[i] < this.from + length * 0.05 || from[i] > this.to - length * 0.05) {
      const middle = to[i] - from[i] < length ? (from[i] + to[i]) / 2 : from[i];
      this.show(middle - length / 2, middle + length / 2);
    }
    const top = this.y(this.run.node[i]) + this.box.scrollTop;
    if (top < this.box.scrollTop + Lanes.AXIS || top > this.box.scrollTop + this.height) {
      this.box.scrollTop = top - this.height / 2;
    }
    this.draw();
  }

  time(x) {
    return this.from + (x - this.names) / this.width * (this.to - this.from);
  }

  x(time) {
    return this.names + (time - this.from) / (this.to - this.from) * this.width;
  }

  /** The vertical centre of a node's lane. The network's lane is above the first node's. */
  y(node) {
    return Lanes.AXIS + (node + (this.networked ? 1.5 : 0.5)) * this.lane - this.box.scrollTop;
  }

  draw() {
    this.waiting ??= requestAnimationFrame(() => {
      this.waiting = null;
      if (this.box.clientWidth > 0) {
        this.paint();
        this.changed();
      }
    });
  }

  paint() {
    const { clientWidth, clientHeight } = this.box;
    const scale = devicePixelRatio;
    this.width = clientWidth - this.names - 12;
    this.height = clientHeight;
    this.lane = Math.max(14, Math.min(120, (clientHeight - Lanes.AXIS - 4) / this.rows));
    this.box.querySelector('i').style.height = `${Lanes.AXIS + this.rows * this.lane}px`;
    if (this.canvas.width !== Math.round(clientWidth * scale) || this.canvas.height !== Math.round(clientHeight * scale)) {
      this.canvas.width = Math.round(clientWidth * scale);
      this.canvas.height = Math.round(clientHeight * scale);
      this.canvas.style.width = `${clientWidth}px`;
      this.canvas.style.height = `${clientHeight}px`;
    }
    const pen = this.pen = this.canvas.getContext('2d');
    pen.setTransform(scale, 0, 0, scale, 0, 0);
    pen.clearRect(0, 0, clientWidth, clientHeight);
    pen.font = `12px ${getComputedStyle(this.box).fontFamily}`;
    pen.textBaseline = 'middle';
    this.colours = colours();
    this.labels = [];
    pen.save();
    pen.beginPath();
    pen.rect(this.names, 0, clientWidth, clientHeight);
    pen.clip();
    this.paintSpans();
    this.paintMoments();
    this.paintLabels();
    this.paintOutput();
    this.paintMessageNames();
    this.paintBroken();
    this.paintChosen();
    pen.restore();
    this.paintNames();
    this.paintAxis();
  }

  visible(i) {
    return this.run.to[i] >= this.from && this.run.from[i] <= this.to;
  }

  /** Draws the lanes and their periods: downtime, faults and leadership. */
  paintSpans() {
    const { run, pen, colours: { line, soft, warn, info }, lane } = this;
    const left = this.names;
    const right = left + this.width + 12;
    for (let node = 0; node < run.nodes.length; node++) {
      pen.fillStyle = line;
      pen.fillRect(left, this.y(node) - 1, right - left, 2);
    }
    const thick = Math.min(lane * 0.7, 30);
    const seen = run.spans.filter(i => this.visible(i));
    for (const i of [DOWN, FAULT, LEADER].flatMap(kind => seen.filter(each => run.kind[each] === kind))) {
      const begin = Math.max(left - 2, this.x(run.from[i]));
      const width = Math.max(2, Math.min(right, this.x(run.to[i])) - begin);
      const y = this.y(run.node[i]);
      if (run.kind[i] === DOWN) {
        pen.fillStyle = this.colours.ground;
        pen.fillRect(begin, y - 2, width, 4);
        pen.fillStyle = this.hatched(soft);
        pen.fillRect(begin, y - thick / 2, width, thick);
      } else if (run.kind[i] === LEADER) {
        pen.fillStyle = info;
        pen.fillRect(begin, y - 3, width, 6);
      } else {
        pen.globalAlpha = 0.25;
        pen.fillStyle = warn;
        pen.fillRect(begin, y - thick / 2, width, thick);
        pen.globalAlpha = 1;
        pen.fillRect(begin, y - thick / 2, 2, thick);
      }
    }
  }

  /** Labels the periods where there is room: faults above their lane, and leadership below. */
  paintLabels() {
    const { run } = this;
    const seen = run.spans.filter(i => this.visible(i) && run.kind[i] !== BROKEN && !run.isBeforeStart(i));
    const thick = Math.min(this.lane * 0.7, 30);
    const right = this.box.clientWidth;
    const taken = new Map();
    for (const i of seen.reverse()) {
      const leads = run.kind[i] === LEADER;
      const begin = Math.max(this.names, this.x(run.from[i])) + 4;
      const place = `${run.node[i]} ${leads}`;
      const end = Math.min(taken.get(place) ?? right, begin + this.pen.measureText(run.text[i]).width + 4);
      if (end - begin > 30 && (this.lane >= 44 || run.node[i] < 0)) {
        this.pen.fillStyle = this.colours[leads ? 'info' : 'ink'];
        const y = this.y(run.node[i]) + (run.node[i] < 0 ? 0 : leads ? thick / 2 + 9 : -thick / 2 - 8);
        this.write(this.fitting(run.text[i], end - begin - 2), begin, y);
      }
      taken.set(place, begin - 4);
    }
  }

  /** Draws text with a halo, so that it is legible over lines. Returns false if another label is in the way. */
  write(text, x, y) {
    const end = x + this.pen.measureText(text).width;
    if (this.labels.some(other => Math.abs(other.y - y) < Lanes.LINE && x < other.end + 4 && other.x < end + 4)) {
      return false;
    }
    this.labels.push({ x, end, y });
    this.pen.save();
    this.pen.strokeStyle = this.colours.ground;
    this.pen.lineWidth = 3;
    this.pen.lineJoin = 'round';
    this.pen.globalAlpha = 0.8;
    this.pen.strokeText(text, x, y);
    this.pen.restore();
    this.pen.fillText(text, x, y);
    return true;
  }

  hatched(colour) {
    if (this.hatch?.colour !== colour) {
      const tile = Object.assign(document.createElement('canvas'), { width: 6, height: 6 });
      const pen = tile.getContext('2d');
      pen.strokeStyle = colour;
      pen.globalAlpha = 0.6;
      pen.beginPath();
      for (const at of [-6, 0, 6]) {
        pen.moveTo(at, 6);
        pen.lineTo(at + 6, 0);
      }
      pen.stroke();
      this.hatch = { colour, pattern: this.pen.createPattern(tile, 'repeat') };
    }
    return this.hatch.pattern;
  }

  fitting(text, width) {
    const whole = this.pen.measureText(text).width;
    return whole <= width ? text : `${text.slice(0, Math.max(0, Math.floor(text.length * width / whole) - 2)).replace(/\p{Surrogate}$/u, '').trim()}…`;
  }

  /** Returns the visible events and messages that pass the filter, thinned out if they are too dense. */
  moments() {
    const { run } = this;
    const ys = run.nodes.map((_, node) => this.y(node));
    const above = y => y < Lanes.AXIS - this.lane;
    const below = y => y > this.height + this.lane;
    const last = new Float64Array(run.nodes.length).fill(-9);
    const points = [];
    const common = [];
    const end = run.at(this.to);
    for (let i = run.at(this.from - run.longest); i < end; i++) {
      const y = ys[run.node[i]];
      const there = ys[run.peer[i]] ?? y;
      if (run.kind[i] >= DOWN || run.to[i] < this.from || (above(y) && above(there)) || (below(y) && below(there))
          || (this.shown === null ? this.node >= 0 && run.node[i] !== this.node && run.peer[i] !== this.node : !this.shown.has(i))) {
        continue;
      }
      if (run.kind[i] < NOTABLE) {
        common.push(i);
      } else if (run.kind[i] === WARNING || run.isPreemption(i) || this.x(run.from[i]) > last[run.node[i]] + 1.5) {
        points.push(i);
        last[run.node[i]] = this.x(run.from[i]);
      }
    }
    this.crowded = common.length > Lanes.DRAWN_MAX;
    return this.crowded ? points : common.concat(points);
  }

  paintMoments() {
    const { run, pen, colours: { soft, bad, ink, warn } } = this;
    const seen = this.seen = this.moments();
    const messages = seen.filter(i => run.kind[i] === MESSAGE);
    pen.strokeStyle = soft;
    pen.globalAlpha = messages.length > 1000 ? 0.3 : 0.65;
    pen.beginPath();
    messages.forEach(i => this.line(i));
    pen.stroke();
    if (messages.length < 400) {
      pen.fillStyle = soft;
      messages.forEach(i => this.head(i));
    }
    pen.globalAlpha = 0.8;
    pen.strokeStyle = bad;
    pen.setLineDash([4, 3]);
    pen.beginPath();
    seen.forEach(i => run.kind[i] === LOST && this.line(i));
    pen.stroke();
    pen.setLineDash([]);
    pen.globalAlpha = 1;
    for (const i of seen) {
      const x = this.x(run.from[i]);
      const y = this.y(run.node[i]);
      if (run.kind[i] === DETAIL) {
        pen.fillStyle = soft;
        pen.fillRect(x - 0.5, y - 4, 1, 8);
      } else if (run.kind[i] === NOTABLE) {
        pen.fillStyle = ink;
        pen.beginPath();
        pen.arc(x, y, this.lane < 20 ? 2.2 : 3.2, 0, 7);
        pen.fill();
      } else if (run.kind[i] === WARNING) {
        pen.fillStyle = warn;
        pen.beginPath();
        pen.moveTo(x, y - 6);
        pen.lineTo(x + 5, y + 4);
        pen.lineTo(x - 5, y + 4);
        pen.fill();
      }
    }
  }

  /** Labels the messages with their types, if only a few are visible. */
  paintMessageNames() {
    const messages = this.seen.filter(i => this.run.peer[i] >= 0);
    if (messages.length > 40 || this.lane < 30) {
      return;
    }
    for (const i of messages) {
      const [x, y, toX, toY] = this.ends(i);
      this.pen.fillStyle = this.colours[this.run.kind[i] === LOST ? 'bad' : 'soft'];
      this.write(this.run.text[i].split(/[ []/, 1)[0], (x + toX) / 2 + 5, y + (toY - y) * 0.45);
    }
  }

  /** Draws a program's output in rows below its lane, where there is room. The latest preemptions come first. */
  paintOutput() {
    const { run, pen, colours: { ink, line } } = this;
    const top = 38;
    const rows = Math.floor((this.lane - top - 28) / 14) + 1;
    const output = this.seen.filter(i => run.protocol[i] === OUTPUT && this.visible(i));
    for (const i of [...output.filter(each => run.isPreemption(each)).reverse(), ...output.filter(each => !run.isPreemption(each))]) {
      const text = this.fitting(run.text[i], run.isPreemption(i) ? Math.min(440, this.width) : 220);
      const width = pen.measureText(text).width;
      const at = this.x(run.from[i]);
      const x = Math.min(at + 3, this.names + this.width - width);
      const y = this.y(run.node[i]);
      pen.fillStyle = ink;
      for (let row = 0; row < rows; row++) {
        if (this.write(text, x, y + top + row * 14)) {
          pen.fillStyle = line;
          pen.fillRect(at - 0.5, y + 4, 1, top + row * 14 - 10);
          break;
        }
      }
    }
  }

  /** The endpoints of a message's arrow. A lost message ends halfway. */
  ends(i) {
    const { run } = this;
    const y = this.y(run.node[i]);
    const there = this.y(run.peer[i]);
    return run.kind[i] === LOST
      ? [this.x(run.from[i]), y, this.x(run.from[i]) + 4, y + (there - y) / 2]
      : [this.x(run.from[i]), y, this.x(run.to[i]), there];
  }

  line(i) {
    const [x, y, toX, toY] = this.ends(i);
    this.pen.moveTo(x, y);
    this.pen.lineTo(toX, toY);
  }

  head(i) {
    const [x, y, toX, toY] = this.ends(i);
    const angle = Math.atan2(toY - y, toX - x);
    const { pen } = this;
    pen.beginPath();
    pen.moveTo(toX, toY);
    pen.lineTo(toX - 7 * Math.cos(angle - 0.35), toY - 7 * Math.sin(angle - 0.35));
    pen.lineTo(toX - 7 * Math.cos(angle + 0.35), toY - 7 * Math.sin(angle + 0.35));
    pen.fill();
  }

  paintBroken() {
    const { run, pen, colours: { bad } } = this;
    pen.fillStyle = bad;
    for (const i of run.broken) {
      const x = this.x(run.from[i]);
      pen.fillRect(x - 1, Lanes.AXIS, 2, this.height);
      pen.beginPath();
      pen.moveTo(x - 6, Lanes.AXIS);
      pen.lineTo(x + 6, Lanes.AXIS);
      pen.lineTo(x, Lanes.AXIS + 9);
      pen.fill();
    }
  }

  paintChosen() {
    const { run, pen, chosen: i, colours: { info } } = this;
    if (i < 0 || !this.visible(i)) {
      return;
    }
    pen.strokeStyle = info;
    pen.fillStyle = info;
    pen.lineWidth = 2.5;
    pen.beginPath();
    if (run.peer[i] >= 0) {
      this.line(i);
      pen.stroke();
      this.head(i);
    } else if (run.kind[i] >= DOWN && run.kind[i] !== BROKEN) {
      const begin = Math.max(this.names + 1, this.x(run.from[i]));
      const thick = Math.min(this.lane * 0.7, 30) + 4;
      pen.strokeRect(begin, this.y(run.node[i]) - thick / 2, Math.max(3, this.x(run.to[i]) - begin), thick);
    } else if (run.kind[i] !== BROKEN) {
      pen.arc(this.x(run.from[i]), this.y(run.node[i]), 8, 0, 7);
      pen.stroke();
    }
    pen.lineWidth = 1;
  }

  paintNames() {
    const { run, pen, colours: { ink, soft } } = this;
    for (let node = this.networked ? -1 : 0; node < run.nodes.length; node++) {
      pen.fillStyle = node < 0 || (this.node >= 0 && this.node !== node) ? soft : ink;
      pen.fillText(this.fitting(node < 0 ? 'network' : run.nodes[node], this.names - 16), 16, this.y(node));
    }
  }

  paintAxis() {
    const { pen, colours: { ground, soft, line } } = this;
    this.labels = []; // The axis covers what has scrolled behind it.
    pen.fillStyle = ground;
    pen.fillRect(0, 0, this.box.clientWidth, Lanes.AXIS);
    pen.fillStyle = line;
    pen.fillRect(0, Lanes.AXIS - 1, this.box.clientWidth, 1);
    const rough = Math.max(this.run.steps ? 1e6 : 0, (this.to - this.from) / Math.max(2, this.width / 75));
    const power = 10 ** Math.floor(Math.log10(rough));
    const step = [1, 2, 5, 10].map(times => times * power).find(each => each >= rough);
    const digits = Math.max(0, Math.min(6, 6 - Math.floor(Math.log10(step))));
    for (let time = Math.ceil(Math.max(0, this.from) / step) * step; time <= this.to; time += step) {
      const x = this.x(time);
      pen.fillStyle = line;
      pen.fillRect(x, Lanes.AXIS - 6, 1, 6);
      pen.fillStyle = soft;
      this.write(this.run.when(time, digits), x + 4, Lanes.AXIS / 2);
    }
  }

  /** The moment that is drawn at this place, or -1. */
  hit(x, y) {
    const { run } = this;
    let best = -1;
    let least = 9;
    for (const i of run.broken) {
      if (Math.abs(this.x(run.from[i]) - x) < 5) {
        return i;
      }
    }
    for (const i of this.seen ?? []) {
      const far = run.peer[i] >= 0
        ? 3 + distance(x, y, ...this.ends(i))
        : Math.hypot(this.x(run.from[i]) - x, this.y(run.node[i]) - y) + (run.kind[i] === DETAIL ? 2 : 0);
      if (far < least) {
        least = far;
        best = i;
      }
    }
    return best >= 0 ? best : run.spans.findLast(i =>
      this.x(run.from[i]) - 3 <= x && x <= this.x(run.to[i]) + 3 && Math.abs(this.y(run.node[i]) - y) < Math.min(this.lane * 0.4, 16)) ?? -1;
  }
}

/** The distance from a point to a line segment. */
function distance(x, y, fromX, fromY, toX, toY) {
  const along = ((x - fromX) * (toX - fromX) + (y - fromY) * (toY - fromY)) / ((toX - fromX) ** 2 + (toY - fromY) ** 2 || 1);
  const part = Math.max(0, Math.min(1, along));
  return Math.hypot(x - fromX - part * (toX - fromX), y - fromY - part * (toY - fromY));
}

function colours() {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(['ground', 'raised', 'ink', 'soft', 'line', 'warn', 'bad', 'info']
    .map(name => [name, style.getPropertyValue(`--${name}`).trim()]));
}
