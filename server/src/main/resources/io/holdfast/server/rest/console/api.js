/** What the member answered instead of what was asked for; `status` is HTTP's. */
export class Refusal extends Error {
  constructor(status, problem) {
    super([problem.title, problem.detail].filter(Boolean).join('. ') || `The member answers with status ${status}.`);
    this.status = status;
  }
}

const TOKEN = 'holdfast-token';
const USER = 'holdfast-user';

let signInAgain = () => Promise.reject(new Error('nobody can sign in yet'));

/** Says how a visitor is asked for a user and a password; resolves when they have signed in. */
export function onSignInNeeded(ask) {
  signInAgain = ask;
}

export const user = () => sessionStorage.getItem(USER);

export function signOut() {
  sessionStorage.clear();
}

/** Signs in, for as long as this tab is open. */
export async function signIn(name, password) {
  const answer = await fetch('/v3/auth/authenticate', {
    method: 'POST',
    headers: {'Content-Type': 'application/json'},
    body: JSON.stringify({name, password}),
  });
  const told = await answer.json();
  if (!answer.ok) {
    throw new Refusal(answer.status, {title: told.message});
  }
  sessionStorage.setItem(TOKEN, told.token);
  sessionStorage.setItem(USER, name);
}

async function send(path, options) {
  const headers = new Headers(options.headers);
  const token = sessionStorage.getItem(TOKEN);
  if (token) {
    headers.set('Authorization', `Bearer ${token}`);
  }
  return fetch(path, {...options, headers});
}

/** Answers with the response; a visitor whose token has ended is asked to sign in. */
async function request(path, options = {}) {
  const shown = sessionStorage.getItem(TOKEN);
  let answer = await send(path, options);
  if (answer.status === 401) {
    // Somebody may have signed in while this was under way.
    if (sessionStorage.getItem(TOKEN) === shown) {
      signOut();
      await signInAgain();
    }
    answer = await send(path, options);
  }
  if (!answer.ok) {
    const text = await answer.text();
    let problem;
    try {
      problem = JSON.parse(text);
    } catch {
      problem = {title: text.trim()};
    }
    throw new Refusal(answer.status, {title: problem.title ?? problem.message, detail: problem.detail});
  }
  return answer;
}

const json = async (path, options) => (await request(path, options)).json();
const query = parameters => new URLSearchParams(
  Object.entries(parameters).filter(([, value]) => value !== undefined)).toString();
const address = key => `/api/v1/keys/${key.split('/').map(encodeURIComponent).join('/')}`;

/** One level of the tree. */
export const folders = (prefix, after) => json(`/api/v1/folders?${query({prefix, after})}`);

export const search = (text, after) => json(`/api/v1/search?${query({text, after})}`);

export const history = key => json(`${address(key).replace('/keys/', '/history/')}?limit=1000`);

/** The value, its type and the revision that changed it last; undefined if there is no such key. */
export async function read(key) {
  try {
    const answer = await request(address(key));
    const bytes = new Uint8Array(await answer.arrayBuffer());
    const revision = answer.headers.get('ETag');
    return {key, bytes, text: asText(bytes), type: answer.headers.get('Content-Type'), revision};
  } catch (refusal) {
    if (refusal.status === 404) {
      return undefined;
    }
    throw refusal;
  }
}

function asText(bytes) {
  try {
    return new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Writes a value, unless somebody else has changed it: then the refusal has the status 412.
 *
 * @param {string|undefined} revision what the key had when it was read; undefined for a new key
 */
export const write = (key, text, type, revision) => request(address(key), {
  method: 'PUT',
  headers: {'Content-Type': type, ...(revision ? {'If-Match': revision} : {'If-None-Match': '*'})},
  body: text,
});

export const remove = (key, revision) => request(address(key), {method: 'DELETE', headers: {'If-Match': revision}});

/** A call of etcd's, as JSON. */
export const call = (path, message = {}) => json(`/v3/${path}`, {
  method: 'POST',
  headers: {'Content-Type': 'application/json'},
  body: JSON.stringify(message),
});

/**
 * Tells every change below a prefix until it is stopped. Comes back by itself, where it was.
 *
 * @param {function({key: string, deleted: boolean})} changed
 * @param {function(boolean)} connected
 */
export function watch(prefix, changed, connected) {
  const stopping = new AbortController();
  let last = '';
  const listen = async () => {
    const answer = await request(`/api/v1/watch?${query({prefix})}`,
      {signal: stopping.signal, headers: last ? {'Last-Event-ID': last} : {}});
    connected(true);
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ''; ;) {
      const {done, value} = await reader.read();
      if (done) {
        return;
      }
      const events = (rest + value).split('\n\n');
      rest = events.pop();
      for (const event of events) {
        const fields = Object.fromEntries(event.split('\n').map(line => line.split(/: ?(.*)/s)));
        last = fields.id || last;
        if (fields.event === 'put' || fields.event === 'delete') {
          changed({key: JSON.parse(fields.data).key, deleted: fields.event === 'delete'});
        }
      }
    }
  };
  const again = async () => {
    while (!stopping.signal.aborted) {
      try {
        await listen();
      } catch (failure) {
        if (failure.status === 410) {
          last = '';
        }
      }
      connected(false);
      await new Promise(resolve => { setTimeout(resolve, 1000 + Math.random() * 2000); });
    }
  };
  again();
  return () => stopping.abort();
}
