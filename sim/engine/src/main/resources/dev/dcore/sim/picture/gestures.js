// Pans, zooms and selects in the timeline with a mouse or with fingers.

/** Dragging pans, pinching zooms, and a click selects. */
function listenToPointer(box) {
  const fingers = new Map();
  let moved = 0;
  const place = event => ({ x: event.clientX - box.getBoundingClientRect().left, y: event.clientY - box.getBoundingClientRect().top });
  box.onpointerdown = event => {
    fingers.set(event.pointerId, place(event));
    moved = 0;
  };
  box.onpointermove = event => {
    const now = place(event);
    const before = fingers.get(event.pointerId);
    if (before === undefined) {
      const i = lanes.hit(now.x, now.y);
      box.style.cursor = i < 0 ? '' : 'pointer';
      showHint(i < 0 ? null : `${seconds(run.from[i], run.steps ? 0 : 3)} ${run.name(run.node[i])} ${words(i)}`);
      return;
    }
    fingers.set(event.pointerId, now);
    moved += Math.abs(now.x - before.x);
    if (fingers.size === 1 && moved > 4) {
      box.setPointerCapture(event.pointerId);
      lanes.pan(before.x - now.x);
    } else if (fingers.size === 2) {
      const other = [...fingers].find(([id]) => id !== event.pointerId)[1];
      lanes.zoom((Math.abs(before.x - other.x) + 20) / (Math.abs(now.x - other.x) + 20), (now.x + other.x) / 2);
    }
  };
  box.onpointerup = event => {
    if (fingers.delete(event.pointerId) && moved <= 4) {
      const at = place(event);
      choose(at.x < lanes.names ? -1 : lanes.hit(at.x, at.y));
    }
  };
  box.onpointercancel = event => fingers.delete(event.pointerId);
  box.onpointerleave = () => showHint(null);
  box.addEventListener('wheel', event => {
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      lanes.pan(event.deltaX);
    } else if (event.ctrlKey || box.scrollHeight <= box.clientHeight + 1) {
      lanes.zoom(Math.exp(Math.max(-60, Math.min(60, event.deltaY)) / 200), place(event).x);
    } else {
      return;
    }
    event.preventDefault();
  }, { passive: false });
}
