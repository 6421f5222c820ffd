/** A scrolling list of which only the visible rows exist in the DOM. */
class List {
  static ROW = 26;

  /** `rowAt` creates the row with an index. `drawn` receives the range of the visible rows. */
  constructor(box, rowAt, drawn = () => {}) {
    Object.assign(this, { box, rowAt, drawn, size: 0, wraps: false });
    box.onscroll = () => this.wraps || this.draw();
    new ResizeObserver(() => this.draw()).observe(box);
  }

  /** Starts over. In a short list that `wraps`, all rows exist and may have several lines. */
  reset(size, wraps = false) {
    Object.assign(this, { size, wraps });
    this.box.classList.toggle('wraps', wraps);
    this.box.firstElementChild.style.height = wraps ? '' : `${size * List.ROW}px`;
    this.box.scrollTop = 0;
    this.draw();
  }

  draw() {
    const { box, size, wraps } = this;
    const first = wraps ? 0 : Math.floor(box.scrollTop / List.ROW);
    const end = wraps ? size : Math.min(size, Math.ceil((box.scrollTop + box.clientHeight) / List.ROW));
    box.firstElementChild.replaceChildren(...Array.from({ length: end - first }, (_, i) => {
      const row = this.rowAt(first + i);
      row.style.top = `${(first + i) * List.ROW}px`;
      return row;
    }));
    this.drawn(first, end);
  }

  reveal(index) {
    const { box } = this;
    const row = this.wraps && box.firstElementChild.children[index];
    const [top, height] = row ? [row.offsetTop, row.offsetHeight] : [index * List.ROW, List.ROW];
    if (top < box.scrollTop || top + height > box.scrollTop + box.clientHeight) {
      box.scrollTop = top - Math.floor(box.clientHeight * 0.6 / height) * height;
    }
    this.draw();
  }
}
