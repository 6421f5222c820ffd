// The connection to an agent: authenticated requests, the event stream, and failover when
// the agent stops.

const STORAGE_KEY = 'dcore';

/** Agents send an empty line every 5 s. */
const SILENCE_MILLIS_MAX = 12_000;
const ANSWER_MILLIS_MAX = 15_000;
const PAUSE_MILLIS = 500;

/** The stream's empty lines go on while the agent's node is frozen, so the page also probes it. */
const PROBE_MILLIS = 1_500;
const PROBE_MILLIS_MAX = 4_500;

/** A browser refuses to send other characters in a header. */
const TOKEN = /^[!-~]{1,1000}$/;

/** The delay before a failover. An agent that merely restarts is back sooner. */
const LOST_MILLIS = 1_500;

/** Half the lifetime of a dashboard token. */
const RENEWAL_MILLIS = 6 * 3_600_000;

/**
 * `token` is for this agent. `others` are the agents to fail over to, whose `admin` is HOST:PORT.
 *
 * A failover passes tokens in the URL, which the browser keeps in its history. A token that was
 * typed may never expire, so it stays in this tab: `spare` goes in its place, until `renewAt`.
 */
let session = { token: '', others: [] };

export class Refused extends Error {
  constructor(status, sentence, code = null) {
    super(sentence);
    this.status = status;
    this.code = code;
  }
}

/** Moves the token from the URL to this tab's storage, or else loads the stored token. */
export function begin() {
  const given = new URLSearchParams(location.hash.slice(1));
  if (given.has('token')) {
    const others = given.getAll('other').map(text => text.split(' ', 2));
    keep({ token: given.get('token'), others: others.map(([admin, token]) => ({ admin, token })) });
    history.replaceState(null, '', location.pathname);
  } else {
    session = JSON.parse(sessionStorage.getItem(STORAGE_KEY)) ?? session;
  }
}

export function use(token) {
  keep({ token, others: [], renewAt: 0 });
}

/** Whether the page has a token to try. If not, `denial()` says why the last one was refused. */
export const hasToken = () => session.token !== '';

export const denial = () => session.denial ?? null;

function keep(next) {
  session = next;
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(session));
}

/**
 * Records the other agents' addresses. A granted token works with all of them; an agent's
 * own token does not.
 */
export async function learn(agents, granted) {
  const others = agents.filter(agent => agent.admin && agent.admin !== location.host);
  if (granted && others.length > 0) {
    if (Date.now() >= (session.renewAt ?? Infinity)) {
      const spare = await dashboardToken();
      keep({ ...session, spare, renewAt: Date.now() + RENEWAL_MILLIS });
    }
    keep({ ...session, others: others.map(({ admin }) => ({ admin, token: tokenForUrl() })) });
  }
}

const tokenForUrl = () => session.spare ?? session.token;

async function dashboardToken() {
  try {
    return (await ask('POST', '/v1/access/dashboard')).token;
  } catch (failure) {
    if (failure.status === 403) {
      return session.token; // Only a dashboard token cannot create another.
    }
    throw failure;
  }
}

async function send(method, path, parameters, signal) {
  if (!TOKEN.test(session.token)) {
    throw new Refused(401, 'the token has characters that no token has, such as quotes or spaces');
  }
  const query = new URLSearchParams(parameters).toString();
  return fetch(query ? `${path}?${query}` : path, {
    method,
    signal,
    cache: 'no-store',
    headers: { Authorization: `Bearer ${session.token}` },
  });
}

async function refusal(answer) {
  const { status } = answer;
  const json = await answer.json().catch(() => ({}));
  return new Refused(status, json.error ?? `the agent responded with status ${status}`, json.code);
}

/** Calls the agent. Throws `Refused` with the agent's message on an error status. */
export async function ask(method, path, parameters = {}, millisMax = ANSWER_MILLIS_MAX) {
  const answer = await send(method, path, parameters, AbortSignal.timeout(millisMax));
  if (!answer.ok) {
    throw await refusal(answer);
  }
  return answer.json();
}

/** Throws unless the agent's node is responsive. The failure's `since` is when it was asked. */
async function probe() {
  const since = Date.now();
  try {
    await ask('GET', '/health/live', {}, PROBE_MILLIS_MAX);
  } catch (failure) {
    throw Object.assign(new Refused(failure.status, failure.message), { since });
  }
}

async function probeUntil(stop) {
  for (await pause(PROBE_MILLIS); !stop.signal.aborted; await pause(PROBE_MILLIS)) {
    await probe().catch(failure => stop.abort(failure));
  }
}

async function read(path, onObject) {
  await probe();
  const stop = new AbortController();
  probeUntil(stop);
  let silence = setTimeout(() => stop.abort(), SILENCE_MILLIS_MAX);
  try {
    const answer = await send('GET', path, {}, stop.signal);
    if (!answer.ok) {
      throw await refusal(answer);
    }
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let pieces = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(() => stop.abort(), SILENCE_MILLIS_MAX);
      const lines = (pieces + part.value).split('\n');
      pieces = lines.pop();
      lines.filter(line => line !== '').forEach(line => onObject(JSON.parse(line)));
    }
  } finally {
    clearTimeout(silence);
    stop.abort();
  }
}

export const pause = millis => new Promise(done => setTimeout(done, millis));

/**
 * Follows a stream for as long as the token is valid. `onLost` gets the time when the connection
 * was lost, and the agent's own explanation, if any. `onDenied` must hide the page, which is then
 * replaced by another agent's, or by an empty one that asks for a token.
 */
export async function follow(path, onObject, onLost, onDenied) {
  let since = null;
  for (;;) {
    let failure = null;
    try {
      await read(path, object => {
        since = null;
        onObject(object);
      });
    } catch (caught) {
      failure = caught;
    }
    if (failure?.status === 401 || failure?.status === 403) {
      onDenied();
      if (!(await failOver(false))) {
        keep({ token: '', others: [], denial: failure.message });
        location.reload();
      }
      return;
    }
    since ??= failure?.since ?? Date.now();
    onLost(since, failure?.status ? failure.message : null);
    await pause(PAUSE_MILLIS);
    if (Date.now() - since >= LOST_MILLIS) {
      await failOver(true);
    }
  }
}

/**
 * Opens the page of another reachable agent.
 *
 * @param back whether that page may fail back to this agent; false if the token is invalid here,
 *   to avoid a redirect loop
 */
async function failOver(back) {
  const others = session.others.filter(other => other.admin !== location.host);
  const answers = await Promise.all(others.map(other => isReachable(other.admin)));
  const next = others.find((_, i) => answers[i]);
  if (next === undefined) {
    return false;
  }
  // This agent comes last, in case the next one stops too.
  const all = others.filter(other => other !== next);
  if (back) {
    all.push({ admin: location.host, token: tokenForUrl() });
  }
  const fragment = new URLSearchParams({ token: next.token });
  all.forEach(({ admin, token }) => fragment.append('other', `${admin} ${token}`));
  location.replace(`${location.protocol}//${next.admin}/dashboard#${fragment}`);
  await pause(ANSWER_MILLIS_MAX);
  return true;
}

/** A cross-origin response is opaque, but a prompt one shows that the agent is not frozen. */
async function isReachable(admin) {
  try {
    const signal = AbortSignal.timeout(LOST_MILLIS);
    await fetch(`${location.protocol}//${admin}/health/live`, { mode: 'no-cors', signal });
    return true;
  } catch {
    return false;
  }
}
