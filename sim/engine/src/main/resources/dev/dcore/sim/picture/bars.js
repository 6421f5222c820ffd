/**
 * Draws a few spans as bars, with a lane for each thread or session. The axis keeps the order of
 * events but not their distance, so that microseconds and seconds fit in one picture. Labels are
 * inside their bars, and bars that overlap in time get separate tracks, so no label overprints.
 */
class Bars {
  static NAMES = 216;
  static AXIS = 24;
  static TRACK_MIN = 26;
  static TRACK_MAX = 40;
  static HEIGHT = 19;
  static GAP = 5;
  static LABEL_MIN = 48;

  /** Where labels must stay legible, the picture scrolls instead of making them narrower than this. */
  static LEGIBLE = 112;

  constructor(box, trace, choose) {
    Object.assign(this, { box, trace, choose, pen: document.createElement('canvas').getContext('2d') });
  }

  draw(spans, chosenSpan, isCause) {
    const focused = [...this.bars?.values() ?? []].find(bar => bar.element === document.activeElement)?.span;
    this.bars = new Map(this.withContext(spans).map(span => [span, { span, label: this.trace.brief(span) }]));
    const bars = [...this.bars.values()];
    const edges = this.placeInTime(bars, isCause);
    const sheet = group('div', '', ...this.placeInLanes(bars), ...this.ticks(edges), this.arrows(bars),
      ...bars.map(bar => this.button(bar, bar.span === chosenSpan)));
    sheet.style.width = `${this.end + 16}px`;
    sheet.style.paddingTop = `${Bars.AXIS}px`;
    this.box.replaceChildren(sheet);
    this.bars.get(focused)?.element.focus();
    const { left, right } = this.bars.get(chosenSpan) ?? {};
    if (left < this.box.scrollLeft + Bars.NAMES || right > this.box.scrollLeft + this.box.clientWidth) {
      this.box.scrollLeft = left - Bars.NAMES - Bars.LEGIBLE;
    }
  }

  /** Adds what contains the spans, their lock waits, and what they point at. */
  withContext(spans) {
    const all = new Set(spans);
    for (const span of all) {
      [span.parent, span.link, span.children.findLast(child => child.kind === 'lock_wait' || child.kind === 'handler')]
        .forEach(other => other && all.add(other));
    }
    return [...all].filter(span => span.decisive || span.failed || !Bars.isImplied(span)).sort((a, b) => a.id - b.id);
  }

  /** A recorded call stands for its only request, and a transaction for its beginning. */
  static isImplied({ kind, parent, text }) {
    return (parent?.kind === 'call' && kind === 'request' && parent.children.length === 1)
      || (parent?.kind === 'transaction' && /^begin/i.test(text));
  }

  /** Sets each bar's left and right. Labels give up width together, the decisive ones last. Only the
   * inner bars of the cause may lose their labels, so that it fits on one screen. */
  placeInTime(bars, isCause) {
    const edges = bars.flatMap(bar => [{ bar, side: 'left', ...bar.span.start }, { bar, side: 'right', ...bar.span.end }])
      .sort((a, b) => a.nanos - b.nanos || a.order - b.order);
    this.pen.font = `600 12px ${getComputedStyle(this.box).fontFamily}`;
    bars.forEach(bar => bar.wanted = this.pen.measureText(bar.label).width + 14);
    const place = (labelMax, gap) => {
      // The label of an instant, such as a line of output, takes room only in its own lane.
      const ends = new Map();
      let x = Bars.NAMES;
      for (const edge of edges) {
        const { bar, bar: { span }, side } = edge;
        const share = span.decisive ? labelMax * 6 + 80 : span.kind === 'call' ? labelMax * 3 : labelMax;
        const width = Math.min(bar.wanted, Math.max(share, isCause && span.parent ? 0 : Bars.LEGIBLE));
        const isInstant = !span.parent && !span.open && span.end.order <= span.start.order + 1;
        edge.x = bar[side] = side === 'left' ? Math.max(x, ends.get(span.lane) ?? 0) + gap : Math.max(x + gap, bar.left + width);
        if (isInstant && side === 'right') {
          ends.set(span.lane, edge.x);
          edge.x = x;
        }
        x = edge.x;
      }
      return this.end = Math.max(x, ...ends.values());
    };
    const right = this.box.clientWidth - 18;
    let labelMax = 320;
    while (place(labelMax, Bars.GAP) > right && labelMax > 12) {
      labelMax -= 4;
    }
    let gap = Bars.GAP;
    while (gap < 80 && place(labelMax, gap + 0.5) <= right) {
      gap += 0.5;
    }
    place(labelMax, gap);
    bars.filter(bar => bar.span.open).forEach(bar => bar.right = this.end);
    return edges;
  }

  /** Sets each bar's y, and returns the lanes' elements: the test first, and databases last. */
  placeInLanes(bars) {
    const lanes = new Map(bars.flatMap(({ span }) => this.source(span) ? [span.lane] : [span.caller, span.lane]).map(lane => [lane, []]));
    for (const bar of bars) {
      const tracks = lanes.get(bar.span.lane);
      // A transaction is a frame around its statements, and shares their track.
      if (bar.span.kind === 'transaction' && bars.some(other => other.span.parent === bar.span)) {
        bar.isFrame = true;
      } else {
        bar.track = [...tracks, 0].findIndex(end => end < bar.left);
        tracks[bar.track] = bar.right;
      }
    }
    bars.filter(bar => bar.isFrame).forEach(frame => frame.track = bars.find(bar => bar.span.parent === frame.span).track ?? 0);
    const rank = lane => lane.machine === 'main' ? 0 : this.trace.databases.has(lane.machine) ? 2 : 1;
    const sorted = [...lanes.keys()].sort((a, b) => rank(a) - rank(b) || a.machine.localeCompare(b.machine));
    const trackCount = sorted.reduce((count, lane) => count + Math.max(1, lanes.get(lane).length), 0);
    const track = Math.max(Bars.TRACK_MIN, Math.min(Bars.TRACK_MAX, Math.floor(innerHeight / 3 / trackCount)));
    this.box.style.setProperty('--track', `${track}px`);
    this.middles = new Map();
    let top = Bars.AXIS;
    const rows = sorted.map((lane, i) => {
      const isFirst = lane.machine !== sorted[i - 1]?.machine;
      const name = group('p', '', element('b', isFirst ? lane.machine : ''), element('span', lane.thread));
      const row = group('div', isFirst ? 'lane first' : 'lane', name);
      const height = Math.max(1, lanes.get(lane).length) * track;
      name.title = `${lane.machine} ${lane.thread}`;
      name.style.width = `${Bars.NAMES}px`;
      row.style.height = `${height}px`;
      this.middles.set(lane, top + track / 2);
      top += height;
      return row;
    });
    bars.forEach(bar => bar.y = this.middles.get(bar.span.lane) + bar.track * track);
    return rows;
  }

  /** The bar in another lane on whose behalf a span runs. */
  source(span) {
    return this.bars.get(ancestors(span).find(outer => outer.lane !== span.lane && this.bars.has(outer)));
  }

  /** Labels the times where there is room, beginning with those after the longest pauses. */
  ticks(edges) {
    const pauses = edges.map((edge, i) => ({ ...edge, pause: edge.nanos - (edges[i - 1]?.nanos ?? -Infinity) }));
    const taken = new Map();
    for (const { x, nanos } of pauses.sort((a, b) => b.pause - a.pause)) {
      const text = `${seconds(nanos / 1e3)} s`;
      const end = x + this.pen.measureText(text).width + 16;
      if (!taken.has(text) && end <= this.end + 16 && [...taken.values()].every(other => other.end < x || end < other.x)) {
        taken.set(text, { x, end });
      }
    }
    const ticks = [...taken].map(([text, { x }]) => element('time', text, { style: `left: ${x}px` }));
    return ticks.length > 0 ? [element('small', 'in order, not to scale'), ...ticks] : [];
  }

  /** Arrows lead from a caller to its request or statement, and from a lock wait to the holder. */
  arrows(bars) {
    const svg = name => document.createElementNS('http://www.w3.org/2000/svg', name);
    const sheet = svg('svg');
    const arrow = (className, x, y, toX, toY) => {
      const down = Math.sign(toY - y) || 1;
      const path = sheet.appendChild(svg('path'));
      const tip = toY - down * Bars.HEIGHT / 2;
      path.setAttribute('class', className);
      path.setAttribute('d', `M${x} ${y}V${tip - down * 4}H${toX}V${tip}m-3 ${-5 * down}l3 ${5 * down}l3 ${-5 * down}`);
    };
    const nearest = (bar, x) => Math.max(bar.left + 5, Math.min(bar.right - 5, x));
    for (const { span, left, right, y } of bars) {
      const source = this.source(span);
      const target = this.bars.get(span.link);
      const fromY = source?.y ?? this.middles.get(span.caller);
      if (target) {
        arrow('link', (left + right) / 2, y, nearest(target, (left + right) / 2), target.y);
      } else if (['handler', 'statement'].includes(span.kind) && (source || span.caller !== span.lane)) {
        arrow(this.trace.colour(span), source ? nearest(source, left + 6) : left + 6, fromY, left + 6, y);
      }
    }
    return sheet;
  }

  button(bar, isChosen) {
    const { span, left, right, y, isFrame } = bar;
    const height = Bars.HEIGHT + (isFrame ? 6 : 0);
    const flags = { frame: isFrame, decisive: span.decisive, culprit: span.culprit, failed: span.failed, open: span.open, chosen: isChosen };
    bar.element = element('button', isFrame || right - left < Math.min(bar.wanted - 1, Bars.LABEL_MIN) ? '' : bar.label, {
      className: ['bar', span.kind, this.trace.colour(span), ...Object.keys(flags).filter(name => flags[name])].join(' '),
      title: describe(span),
      onclick: () => this.choose(span),
    });
    Object.assign(bar.element.style, { left: `${left}px`, width: `${right - left}px`, top: `${y - height / 2}px`, height: `${height}px` });
    return bar.element;
  }
}
