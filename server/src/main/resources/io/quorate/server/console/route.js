// The state of the page in the fragment of its URL, such as `#keys?group=jobs&prefix=a/`.

import { escaped, unescaped } from './bytes.js';

/**
 * @typedef {object} Route
 * @property {string} view
 * @property {string} group
 * @property {string} prefix bytes
 * @property {string} from bytes: the first key of the list
 * @property {string} key bytes: the key that is open
 * @property {string} revision where the history of a deleted key ends
 */

/** @returns {Route} */
export function currentRoute() {
  const [, view, query] = /^#?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  const fields = new URLSearchParams(query);
  const bytes = (/** @type {string} */ name) => {
    try {
      return unescaped(fields.get(name) ?? '');
    } catch {
      return '';
    }
  };
  return {
    view: view || 'cluster',
    group: fields.get('group') || 'default',
    prefix: bytes('prefix'),
    from: bytes('from'),
    key: bytes('key'),
    revision: bytes('revision').replace(/\D/g, ''),
  };
}

/** @param {Partial<Route>} route */
export function href({ view = 'cluster', ...rest }) {
  const fields = Object.entries(rest)
    .filter(([name, value]) => value && !(name === 'group' && value === 'default'))
    .map(([name, value]) => [name, escaped(value)]);
  return `#${view}${fields.length ? `?${new URLSearchParams(fields)}` : ''}`;
}

/** @param {Partial<Route>} route */
export function go(route) {
  location.hash = href(route);
}

/** Keeps the view, and drops the group, prefix and key. */
export function forgetPlace() {
  history.replaceState(null, '', href({ view: currentRoute().view }));
}

/**
 * Marks this entry of the browser's history as the user's. If it was another user's, its group, prefix and key are dropped.
 *
 * @param {string} user
 */
export function claimPlace(user) {
  if (history.state?.user && history.state.user !== user) forgetPlace();
  history.replaceState({ user }, '');
}
