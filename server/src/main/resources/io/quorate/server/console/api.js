// Calls to the node's JSON gateway. 64-bit numbers stay strings, and empty fields are missing.

/**
 * @typedef {{ revision?: string, member_id?: string, group?: number }} Header
 * @typedef {{ key: string, value?: string, create_revision?: string, mod_revision: string,
 *   version?: string, lease?: string }} KeyValue
 * @typedef {{ header: Header, kvs?: KeyValue[], count?: string, more?: boolean }} Range
 * @typedef {{ header: Header, succeeded?: boolean, responses?: { response_range?: Range }[] }} Txn
 * @typedef {{ group?: string, signal?: AbortSignal, millis?: number }} Options
 */

/** gRPC's status codes, and two codes of the console's own for a node that does not answer or has no quorum. */
export const Code = {
  NO_QUORUM: -2,
  NO_ANSWER: -1,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  PERMISSION_DENIED: 7,
  FAILED_PRECONDITION: 9,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
};

export class Failure extends Error {
  /** @param {number} code @param {string} message */
  constructor(code, message) {
    super(message.replace(/^(etcdserver|quorate): /, ''));
    this.code = code;
  }
}

/** @param {unknown} error @param {number[]} codes */
export function hasCode(error, ...codes) {
  return error instanceof Failure && codes.includes(error.code);
}

/** Whether the user lacks the right, or the group is gone. The page must then drop what it has read. @param {unknown} error */
export function isRefusal(error) {
  return hasCode(error, Code.PERMISSION_DENIED, Code.NOT_FOUND, Code.UNAUTHENTICATED);
}

/** The current login. The token is kept only in this object, so a reload logs the user out. */
export const session = {
  user: '',
  token: '',
  needsLogin: false,
  /** Why the user's own action has ended the login; empty otherwise. */
  farewell: '',
  /** Runs when the login has ended, or when a right is lost. */
  onRefused: () => {},
  /** @type {string[]} a client URL of each member, for commands */
  endpoints: [],
};

const NEEDS_LOGIN = ['user name is empty', 'invalid auth token', 'revision of auth store is old'];

/** Forgets the login, so that the page asks for a new one. @param {string} [farewell] */
export function requireLogin(farewell = session.farewell) {
  Object.assign(session, { user: '', token: '', needsLogin: true, farewell });
  session.onRefused();
}

/** @param {string} path @param {RequestInit} request */
async function send(path, request) {
  try {
    return await fetch(`..${path}`, request);
  } catch {
    throw request.signal?.aborted ? new Failure(Code.NO_ANSWER, 'the node has not answered in time') : noAnswer();
  }
}

function noAnswer() {
  return new Failure(Code.NO_ANSWER, 'the node does not answer');
}

/** @param {Response} response */
function textOf(response) {
  return response.text().catch(() => Promise.reject(noAnswer()));
}

/** @param {string} path @param {object} body @param {string | undefined} group @param {AbortSignal} signal */
async function post(path, body, group, signal) {
  const { token } = session;
  const headers = new Headers();
  if (token) headers.set('Authorization', token);
  if (group) headers.set('Grpc-Metadata-Quorate-Group', encodeURIComponent(group));
  const response = await send(path, { method: 'POST', body: JSON.stringify(body), headers, signal });
  if (response.ok) return response;
  const failure = await failureOf(response);
  if (NEEDS_LOGIN.includes(failure.message) && token === session.token) requireLogin();
  throw failure;
}

/** @param {Response} response */
async function failureOf(response) {
  const text = await textOf(response);
  if (response.headers.get('Content-Type')?.startsWith('application/json')) {
    const answer = JSON.parse(text);
    const { code, message } = answer.error ?? answer;
    return new Failure(code, message);
  }
  // A proxy has answered, or the node has refused the page's host name.
  return response.status >= 500 ? noAnswer() : new Failure(Code.UNAVAILABLE, text.trim());
}

/** @param {Options} options */
function limited({ signal, millis = 10_000 }) {
  return AbortSignal.any([AbortSignal.timeout(millis), ...(signal ? [signal] : [])]);
}

/**
 * @param {string} path
 * @param {object} body
 * @param {Options} [options]
 * @returns {Promise<any>} the response; callers name its type
 */
export async function call(path, body, options = {}) {
  return JSON.parse(await textOf(await post(path, body, options.group, limited(options))));
}

/** @param {object} request @param {Options} options @returns {Promise<Range>} */
export function range(request, options) {
  return call('/v3/kv/range', request, options);
}

/** @param {object} request @param {Options} options @returns {Promise<Txn>} */
export function txn(request, options) {
  return call('/v3/kv/txn', request, options);
}

/**
 * The body of a streaming call, in pieces as they arrive.
 *
 * @param {string} path @param {object} body @param {string | undefined} group @param {AbortSignal} signal
 */
export async function* stream(path, body, group, signal) {
  const response = await post(path, body, group, signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let piece = await reader?.read(); piece && !piece.done; piece = await reader?.read()) {
    yield piece.value;
  }
}

/**
 * The messages of a streaming call about the whole cluster.
 *
 * @param {string} path @param {object} body @param {AbortSignal} signal
 * @returns {AsyncGenerator<any>} callers name their type
 */
export async function* messages(path, body, signal) {
  let rest = '';
  for await (const piece of stream(path, body, undefined, signal)) {
    const lines = piece.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const { result, error } of lines.map((line) => JSON.parse(line))) {
      if (error) throw new Failure(error.code, error.message);
      yield result;
    }
  }
}

/**
 * Throws the error of a call that needs a quorum, with the code NO_QUORUM if a missing quorum caused it. Such a call also times
 * out at an unreachable node, so fetching a static file tells the two cases apart.
 *
 * @param {unknown} error @returns {Promise<never>}
 */
export async function diagnose(error) {
  const mayLackQuorum = hasCode(error, Code.NO_ANSWER, Code.DEADLINE_EXCEEDED)
    || (hasCode(error, Code.UNAVAILABLE) && /leader|timed out/.test(String(error)));
  if (!mayLackQuorum) throw error;
  const { ok } = await send('/console/icon.svg', { cache: 'no-store', signal: limited({ millis: 2000 }) });
  throw ok ? new Failure(Code.NO_QUORUM, 'the node has no quorum') : noAnswer();
}

/** Succeeds only for the role root, and for the administrators of a tenant. @param {AbortSignal} signal */
export function confirmAdministrator(signal) {
  return call('/v3/auth/role/list', {}, { signal });
}

/** @param {string} name @param {string} password */
export async function logIn(name, password) {
  const { token } = await call('/v3/auth/authenticate', { name, password });
  Object.assign(session, { user: name, token, needsLogin: false, farewell: '' });
}

/** Ends the token on all nodes. A token that is invalid already needs no logout. */
export async function endLogin() {
  try {
    await call('/quorate/v1/Users/LogOut', {});
  } catch (error) {
    if (!session.needsLogin) throw error;
  }
}
