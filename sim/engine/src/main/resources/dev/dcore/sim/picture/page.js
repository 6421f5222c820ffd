// Loads the run, fills the header, and switches between the views.

let run;
let story;

/** Shows `cause`, `story` or `timeline`. */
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

/** A protocol or a scenario opens with its messages. What dcore's nodes do on their own has no spans. */
function firstView(trace) {
  const isProgram = !states && (trace.spans.length > 0 || !run.kind.includes(MESSAGE));
  if (trace.hasCause || (isProgram && trace.details && run.broken.length > 0)) {
    return 'cause';
  }
  return trace.spans.some(span => span.parent) && !run.protocol.includes('Swim') ? 'story' : 'timeline';
}

function markTab(name) {
  document.body.dataset.view = name;
  for (const tab of $('tabs').children) {
    tab.ariaSelected = String(tab.value === name);
  }
  $('timeline').hidden = name !== 'timeline';
  $('account').hidden = name !== 'cause' || story.trace.hasCause;
  $('story').hidden = !$('timeline').hidden || !$('account').hidden;
  $('finder').hidden = name === 'timeline' || story.trace.spans.length === 0;
}

/** Shows what the console prints below the failure. It is folded if the page draws the cause. */
function showAccount({ details, threadDump, hasCause }) {
  const folded = (title, text) => group('details', '', element('summary', title), element('pre', text));
  const parts = [
    details && (hasCause ? folded('The stack trace and details', details) : element('pre', details)),
    threadDump && folded('The stacks of all threads', threadDump),
  ].filter(Boolean);
  $(hasCause ? 'clues' : 'account').append(...hasCause ? parts.map(part => group('li', '', part)) : parts);
}

function listenToKeys() {
  addEventListener('keydown', event => {
    const [keys, list] = $('timeline').hidden ? [story.keys, $('steps')] : [TIMELINE_KEYS, $('rows')];
    const typing = event.target.matches('select, input') || $('operations').open || (!$('account').hidden && event.key !== '/');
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
  const visit = i => {
    showView('timeline');
    goTo(i);
  };
  $('broken').append(...run.broken.map(i => {
    const time = `${run.when(run.from[i])}: `;
    return story.trace.spans.length === 0
      ? group('li', '', element('button', time + run.text[i], { className: 'link', onclick: () => visit(i) }))
      : group('li', '', time, ...withValues(run.text[i]));
  }));
}

async function open() {
  run = new Run((await unpack($('data'))).split('\n'));
  const trace = new Trace(JSON.parse(await unpack($('spans'))), run.broken.map(i => run.text[i]).join(' '), (run.end + 1) * 1e3);
  story = new Story(trace, markTab);
  const [causeTab, storyTab] = $('tabs').children;
  causeTab.hidden = !trace.hasCause && !trace.details;
  causeTab.textContent = run.broken.length > 0 ? 'Cause' : 'Warnings';
  storyTab.hidden = trace.spans.length === 0;
  $('views').hidden = causeTab.hidden && storyTab.hidden;
  $('tabs').onclick = event => event.target.value && showView(event.target.value);
  showAccount(trace);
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
