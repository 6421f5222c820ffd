// The strip above the timeline, which shows the whole run and the visible part.

function drawOverview() {
  const canvas = $('overview');
  const { clientWidth: width, clientHeight: height } = canvas;
  canvas.width = width * devicePixelRatio;
  canvas.height = height * devicePixelRatio;
  const pen = canvas.getContext('2d');
  pen.scale(devicePixelRatio, devicePixelRatio);
  const { soft, warn, bad, info, raised } = colours();
  const x = time => time / run.end * width;
  pen.fillStyle = raised;
  pen.fillRect(x(lanes.from), 0, Math.max(2, x(lanes.to) - x(lanes.from)), height);
  run.density ??= density();
  const most = Math.max(...run.density, 1);
  pen.fillStyle = soft;
  run.density.forEach((count, at) => {
    const tall = Math.sqrt(count / most) * (height - 10);
    pen.fillRect(at / run.density.length * width, height - tall, Math.max(1, width / run.density.length - 1), tall);
  });
  for (const i of run.spans) {
    if (run.kind[i] === FAULT) {
      pen.fillStyle = warn;
      pen.fillRect(x(run.from[i]), 2, Math.max(2, x(run.to[i]) - x(run.from[i])), 3);
    }
  }
  pen.fillStyle = bad;
  run.broken.forEach(i => pen.fillRect(x(run.from[i]) - 1, 0, 3, height));
  pen.strokeStyle = info;
  pen.strokeRect(x(lanes.from) + 0.5, 0.5, Math.max(3, x(lanes.to) - x(lanes.from)) - 1, height - 1);
}

/** The number of notable events in each part of the run. */
function density() {
  const counts = Array(240).fill(0);
  for (let i = 0; i < run.size; i++) {
    if (run.kind[i] === NOTABLE || run.kind[i] === WARNING) {
      counts[Math.min(239, Math.floor(run.from[i] / run.end * 240))]++;
    }
  }
  return counts;
}

function listenToOverview() {
  const canvas = $('overview');
  const move = event => {
    const time = event.offsetX / canvas.clientWidth * run.end;
    const half = (lanes.to - lanes.from) / 2;
    lanes.show(time - half, time + half);
  };
  canvas.onpointerdown = event => {
    canvas.setPointerCapture(event.pointerId);
    if (lanes.to - lanes.from > run.end * 0.9) {
      lanes.show(0, run.end / 10);
    }
    move(event);
  };
  canvas.onpointermove = event => event.buttons > 0 && move(event);
}
