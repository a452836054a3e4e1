// Keeps a run in the page's address, as in #free?protocol=zab&nodes=5&at=40000. Times are in microseconds.

/** @import { RunRequest } from './types.js' */

/**
 * A run, and what the page shows of it.
 * @typedef {{request: RunRequest, view?: string, time?: number}} Place
 */

const NUMBERS = /** @type {const} */ (['seed', 'nodes', 'until', 'from']);
const FIELDS = ['protocol', ...NUMBERS, 'at', 'actions'];

/** @param {string} text */
function parseActions(text) {
  try {
    /** @type {unknown} */
    const actions = JSON.parse(text);
    return /** @type {RunRequest['actions']} */ (actions);
  } catch (cause) {
    throw new Error('its list of actions is incomplete', { cause });
  }
}

/**
 * Reads the run from the page's address. Validating the request is left to the server.
 * @returns {Place}
 */
export function readAddress() {
  const [path = '', ...query] = location.hash.slice(1).split('?');
  const fields = new URLSearchParams(query.join('?'));
  const unknown = [...fields.keys()].find((name) => !FIELDS.includes(name));
  if (unknown !== undefined) throw new Error(`it has the field "${unknown}", which is none of ${FIELDS.join(', ')}`);
  const scene = path.toLowerCase().replace(/\/$/, '');
  /** @type {RunRequest} */
  const request = scene ? { scene } : {};
  for (const name of NUMBERS) {
    if (fields.has(name)) request[name] = Number(fields.get(name));
  }
  const actions = fields.get('actions');
  if (actions !== null) request.actions = parseActions(actions);
  const time = Number(fields.get('at'));
  if (Number.isNaN(time)) throw new Error('at must be a number of microseconds');
  return { request, view: fields.get('protocol') ?? undefined, time };
}

/** @param {Place} place */
export function addressOf({ request, view, time }) {
  const fields = new URLSearchParams();
  if (view) fields.set('protocol', view);
  for (const name of NUMBERS) {
    if (request[name] !== undefined) fields.set(name, String(request[name]));
  }
  if (time) fields.set('at', String(Math.floor(time)));
  if (request.actions?.length) fields.set('actions', JSON.stringify(request.actions));
  return `#${request.scene ?? ''}${fields.size > 0 ? '?' : ''}${fields.toString()}`;
}
