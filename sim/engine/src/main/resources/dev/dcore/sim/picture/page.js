// Loads the run, fills the header, and switches between the views.

let run;
let story;

/** Shows `cause`, `story` or `timeline`. A run without spans has only the timeline. */
function showView(name) {
  markTab(name);
  if (name === 'cause') {
    story.showCause();
  } else if (name === 'story') {
    story.showAll();
  } else if (lanes === undefined) {
    openTimeline();
  }
}

/** What dcore's nodes do has no spans, so a run with nodes opens with its cause only if there is a clue. */
function firstView(trace) {
  if (trace.clues.length === 0 && run.protocol.includes('Swim')) {
    return 'timeline';
  }
  return trace.hasCause ? 'cause' : trace.spans.some(span => span.parent) ? 'story' : 'timeline';
}

function markTab(name) {
  document.body.dataset.view = name;
  for (const tab of $('tabs').children) {
    tab.ariaSelected = String(tab.value === name);
  }
  $('timeline').hidden = name !== 'timeline';
  $('story').hidden = $('finder').hidden = name === 'timeline';
}

function listenToKeys() {
  addEventListener('keydown', event => {
    const [keys, list] = $('timeline').hidden ? [story.keys, $('steps')] : [TIMELINE_KEYS, $('rows')];
    const typing = event.target.matches('select, input') || $('operations').open;
    if (event.target.type === 'search' && (event.key === 'ArrowDown' || event.key === 'Enter')) {
      list.focus();
      keys.ArrowDown();
    } else if (typing || event.ctrlKey || event.metaKey || event.altKey || !Object.hasOwn(keys, event.key)) {
      return;
    } else {
      keys[event.key]();
    }
    event.preventDefault();
  });
}

/** Sets up the dialog that shows a non-linearizable client history. */
function showHistory() {
  const page = new TextDecoder().decode(bytes($('operations-data').textContent));
  $('history').hidden = page === '';
  $('history').onclick = () => {
    document.querySelector('#operations iframe').srcdoc = page;
    $('operations').showModal();
  };
}

/** Where a page may not use the clipboard, the button unfolds the command and selects it. */
function showReplay() {
  const unfold = open => {
    $('command').hidden = !open;
    $('unfold').ariaExpanded = String(open);
  };
  $('command').textContent = run.command;
  $('unfold').onclick = () => unfold($('command').hidden);
  $('copy').onclick = async () => {
    try {
      await navigator.clipboard.writeText(run.command);
      $('copy').classList.add('done');
    } catch {
      unfold(true);
      getSelection().selectAllChildren($('command'));
    }
  };
  $('copy').onblur = () => $('copy').classList.remove('done');
}

function showHead() {
  document.title = run.title;
  $('title').textContent = run.title;
  const errors = run.errors === 0 ? '' : `, with ${run.errors} application or disk ${run.errors === 1 ? 'error' : 'errors'}`;
  const length = run.steps ? `${run.end / 1e6 - 1} steps` : took(run.end);
  $('verdict').textContent = `${run.broken.length > 0 ? 'failed' : 'passed'}, ${length}${errors}`;
  $('broken').append(...run.broken.map(i => {
    const time = `${run.when(run.from[i])}: `;
    return story === undefined
      ? group('li', '', element('button', time + run.text[i], { className: 'link', onclick: () => goTo(i) }))
      : group('li', '', time, ...withValues(run.text[i]));
  }));
}

async function open() {
  run = new Run((await unpack($('data'))).split('\n'));
  const trace = new Trace(JSON.parse(await unpack($('spans'))), run.broken.map(i => run.text[i]).join(' '), (run.end + 1) * 1e3);
  if (trace.spans.length > 0 || trace.hasCause) {
    story = new Story(trace, markTab);
    $('views').hidden = false;
    $('tabs').firstElementChild.hidden = !trace.hasCause;
    $('tabs').onclick = event => event.target.value && showView(event.target.value);
  }
  openStates((await unpack($('states-data'))).split('\n'));
  showHead();
  showReplay();
  showHistory();
  listenToKeys();
  showView(firstView(trace));
  document.body.dataset.ready = 'yes';
}

open().catch(error => {
  $('title').textContent = `This page cannot be shown: ${error.message}`;
  throw error;
});
