// Keeps what is shown current. The watch only says which keys have changed; parts then read themselves again.
import * as api from './api.js';
import {element, fill, note, problem} from './dom.js';

/** Browsers open six connections to a host, for all tabs together. */
const STREAMS_MAX = 3;
const EVENTS_PER_SECOND_MAX = 2000;
const PAUSE_MILLIS = 3000;

const listeners = new Set();
const pause = millis => new Promise(resolve => { setTimeout(resolve, millis); });

/** Says that a key has changed; without a key, that anything may have. */
export const changed = key => listeners.forEach(listener => listener(key));

export function onChange(listener, signal) {
  if (!signal?.aborted) {
    listeners.add(listener);
    signal?.addEventListener('abort', () => listeners.delete(listener));
  }
}

export const within = scope => key => (scope.key === undefined ? key.startsWith(scope.prefix) : key === scope.key);

/** Runs work on demand, one run at a time, and rests after each in proportion to what it cost. */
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
        await work();
        await pause(Math.min(PAUSE_MILLIS, 150 + 2 * (performance.now() - begin)));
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

/** A part of a page that is rendered again when a key that concerns it changes, or by its `refresh()`. */
export function livePart(signal, concerns, render) {
  const part = replaceablePart();
  part.refresh = throttled(async () => {
    if (signal.aborted) {
      return;
    }
    part.show(await render().catch(failure => {
      if (failure.isPassing) {
        setTimeout(part.refresh, PAUSE_MILLIS);
      }
      return problem(failure.message);
    }));
  });
  onChange(key => (key === undefined || concerns(key)) && part.refresh(), signal);
  part.refresh();
  return part;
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

function showState(text, mood, reason = '') {
  const state = document.getElementById('live');
  if (state.textContent !== text) {
    Object.assign(state, {textContent: text, className: `badge ${mood}`, title: reason});
  }
}

async function follow(scope, signal) {
  while (!signal.aborted) {
    try {
      const stream = await api.events(scope, signal);
      showState('live', 'good');
      changed();
      await listen(stream.pipeThrough(new TextDecoderStream()).getReader());
    } catch (failure) {
      if (!signal.aborted) {
        showState('offline', 'bad', failure.message);
      }
    }
    await pause(PAUSE_MILLIS);
  }
}

/** Ends with the stream, or when reading everything again after a pause is cheaper than listening. */
async function listen(reader) {
  let rest = '';
  let second = {begin: 0, events: 0};
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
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
