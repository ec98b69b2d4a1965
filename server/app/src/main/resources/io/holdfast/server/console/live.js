// Loads what pages show, and keeps it current. The watch only says which keys have changed; parts then read themselves again.
import * as api from './api.js';
import {element, fill, note, problem} from './dom.js';

/** Browsers open six connections to a host, for all tabs together. */
const STREAMS_MAX = 3;
const EVENTS_PER_SECOND_MAX = 2000;
const PAUSE_MILLIS = 3000;
/** No watch reports a change of users and roles, or of keys that the user may not read. */
const REFRESH_MILLIS = 10_000;
const LATE_MILLIS = 5000;
/** Three of the member's heartbeats. */
const SILENCE_MILLIS = 45_000;

/** As an interval: read again only for a change of keys, or on request. */
export const NEVER = Infinity;

const listeners = new Set();

/** Ends early with the signal. */
const pause = (millis, signal) => new Promise(resolve => {
  setTimeout(resolve, signal?.aborted ? 0 : millis);
  signal?.addEventListener('abort', resolve);
});

/** Says that a key has changed; without a key, that anything may have. */
export const changed = key => listeners.forEach(listener => listener(key));

export function onChange(listener, signal) {
  if (!signal?.aborted) {
    listeners.add(listener);
    signal?.addEventListener('abort', () => listeners.delete(listener));
  }
}

export const within = scope => key => (scope.key === undefined ? key.startsWith(scope.prefix) : key === scope.key);

/** Runs work on demand, one run at a time, and rests after each in proportion to what it cost. `work` may resolve with a signal that ends the rest. */
export function throttled(work) {
  let running = false;
  let wanted = false;
  return async () => {
    wanted = true;
    if (running) {
      return;
    }
    running = true;
    try {
      while (wanted) {
        wanted = false;
        const begin = performance.now();
        const result = await work();
        await pause(Math.min(PAUSE_MILLIS, 150 + 2 * (performance.now() - begin)), result instanceof AbortSignal ? result : undefined);
      }
    } finally {
      running = false;
    }
  };
}

/** Repeats work while the tab is visible. */
export function every(millis, work, signal) {
  const timer = setInterval(() => document.hidden || work(), millis);
  signal?.addEventListener('abort', () => clearInterval(timer));
}

/** By load or watch, why what it shows may be out of date. */
const troubles = new Map();
/** Undefined before the first page. */
let isSnapshot;

function showState() {
  if (isSnapshot === undefined) {
    return;
  }
  const [reason] = troubles.values();
  const calm = isSnapshot ? ['snapshot', '', 'This page does not follow changes.'] : ['live', 'good', ''];
  const [text, mood, title] = reason ? ['stale', 'bad', `This page may be out of date. ${reason}`] : calm;
  const state = Object.assign(document.getElementById('live'), {className: `badge ${mood}`, title});
  // Screen readers announce each new text.
  if (state.textContent !== text) {
    state.textContent = text;
  }
}

/** Without a reason, the source is current again. */
export function setTrouble(source, reason) {
  if (reason) {
    troubles.set(source, reason);
  } else {
    troubles.delete(source);
  }
  showState();
}

/** Says whether the page shows only what was stored when it was loaded. */
export function setSnapshot(wanted) {
  isSnapshot = wanted;
  showState();
}

/**
 * The one way to load something until the signal ends it. One read runs at a time, so an older result never replaces a newer one.
 * The header says "live" only while no load is late or has failed. A failure that may pass is retried.
 *
 * `read(signal)` resolves with what `show` gets, and `fail` gets its failure. Its signal ends with the next read.
 * `everyMillis()` is the time from one read to the next.
 * Returns `update()`, for data that has changed, and `refresh()`, for a changed question, which also drops the read in progress.
 */
export function load(signal, {read, show, fail, everyMillis = () => REFRESH_MILLIS}) {
  let attempt;
  let timer;

  /** Resolves with the time until the next read. */
  async function readOnce(current) {
    try {
      const result = await read(current);
      if (!current.aborted) {
        setTrouble(update);
        show(result);
      }
      return everyMillis();
    } catch (failure) {
      if (!current.aborted) {
        setTrouble(update, (failure.isPassing || failure.status === 401) && failure.message);
        await fail(failure);
      }
      // Each denial is audited, and new permissions load everything again.
      return failure.status === 403 ? NEVER : Math.min(everyMillis(), failure.isPassing ? PAUSE_MILLIS : NEVER);
    }
  }

  const update = throttled(async () => {
    if (signal?.aborted) {
      return signal;
    }
    clearTimeout(timer);
    attempt?.abort();
    attempt = new AbortController();
    const current = attempt.signal;
    const late = setTimeout(() => signal?.aborted || setTrouble(update, 'The member is not responding.'), LATE_MILLIS);
    const millis = await readOnce(current).finally(() => clearTimeout(late));
    if (millis !== NEVER) {
      timer = setTimeout(() => document.hidden || update(), millis);
    }
    return current;
  });
  signal?.addEventListener('abort', () => {
    attempt?.abort();
    setTrouble(update);
  });
  // The caller may still be creating what `read` uses.
  queueMicrotask(update);
  return {
    update,
    refresh() {
      attempt?.abort();
      update();
    },
  };
}

/** Keeps a result for the reads of one interval, unless a key changes that concerns it, or reading fails. */
export function cached(signal, concerns, read) {
  let kept;
  onChange(key => {
    if (key === undefined || concerns(key)) {
      kept = undefined;
    }
  }, signal);
  return () => {
    if (!kept || performance.now() - kept.begin >= REFRESH_MILLIS) {
      const result = read().catch(failure => {
        kept = undefined;
        throw failure;
      });
      kept = {begin: performance.now(), result};
    }
    return kept.result;
  };
}

/** A part of a page whose `show(content)` replaces its content at once, unless that is unchanged. */
export function replaceablePart() {
  const part = element('div', {tabindex: '-1'}, note('Loading …'));
  let shown;
  part.show = content => {
    const fresh = element('div', {}, content);
    if (!fresh.isEqualNode(shown)) {
      shown = fresh.cloneNode(true);
      replaceKeepingPlace(part, fresh);
    }
  };
  return part;
}

/** A part of a page that loads `render(signal)` at intervals, and when a key changes that concerns it. It has the load's `refresh()`. */
export function livePart(signal, concerns, render, everyMillis = REFRESH_MILLIS) {
  const part = replaceablePart();
  const {update, refresh} = load(signal, {read: render, show: part.show, fail: failure => part.show(problem(failure.message)), everyMillis: () => everyMillis});
  onChange(key => (key === undefined || concerns(key)) && update(), signal);
  return Object.assign(part, {refresh});
}

/** The focus stays on the control of the same name, and what was unfolded stays so. */
function replaceKeepingPlace(part, fresh) {
  const nameOf = control => control.ariaLabel ?? control.textContent;
  const focused = part.contains(document.activeElement) && document.activeElement;
  const unfolded = [...part.querySelectorAll('[open] > summary')].map(nameOf);
  fill(part, fresh);
  part.querySelectorAll('summary').forEach(summary => { summary.parentElement.open = unfolded.includes(nameOf(summary)); });
  if (focused && focused !== part) {
    const same = [...part.querySelectorAll(focused.tagName)].find(control => nameOf(control) === nameOf(focused));
    (same ?? part).focus({preventScroll: true});
  }
}

let watching;

/** Watches these scopes instead of those before. A hidden tab watches nothing. */
export function watch(scopes) {
  watching?.abort();
  watching = new AbortController();
  if (!document.hidden) {
    scopes.slice(0, STREAMS_MAX).forEach(scope => follow(scope, watching.signal));
    if (scopes.length > STREAMS_MAX) {
      every(PAUSE_MILLIS, changed, watching.signal);
    }
  }
}

async function follow(scope, signal) {
  signal.addEventListener('abort', () => setTrouble(scope));
  while (!signal.aborted) {
    try {
      const stream = await api.events(scope, signal);
      setTrouble(scope);
      changed();
      await listen(stream.pipeThrough(new TextDecoderStream()).getReader());
    } catch (failure) {
      if (!signal.aborted) {
        setTrouble(scope, failure.message);
      }
    }
    await pause(PAUSE_MILLIS);
  }
}

/** A connection can die without being closed. */
function readUnlessSilent(reader) {
  const timer = setTimeout(() => reader.cancel(), SILENCE_MILLIS);
  return reader.read().finally(() => clearTimeout(timer));
}

/** Ends with the stream, or when reading everything again after a pause is cheaper than listening. */
async function listen(reader) {
  let rest = '';
  let second = {begin: 0, events: 0};
  for (let part = await readUnlessSilent(reader); !part.done; part = await readUnlessSilent(reader)) {
    const lines = (rest + part.value).split('\n');
    rest = lines.pop();
    const keys = lines.filter(line => line.startsWith('data: ')).map(line => JSON.parse(line.slice('data: '.length)).key);
    keys.filter(key => key !== undefined).forEach(changed);
    if (performance.now() - second.begin > 1000) {
      second = {begin: performance.now(), events: 0};
    }
    second.events += keys.length;
    if (second.events > EVENTS_PER_SECOND_MAX) {
      await reader.cancel();
    }
  }
}
