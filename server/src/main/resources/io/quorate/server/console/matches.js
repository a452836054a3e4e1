// Finds keys by a part of their name. The store has no index for that, so the page reads the names.

import { h } from './lib/preact.js';
import { Code, hasCode, isRefusal, txn } from './api.js';
import { below, bytesOf, caseFolded, folderOf, shortened } from './bytes.js';
import { counted, number, sentence } from './format.js';
import { Live } from './live.js';
import { href } from './route.js';
import { scan } from './scan.js';
import { PagedTable, button, code, empty, section } from './widgets.js';

/** A search pauses after about this many keys, or with this many matches. */
const KEYS_PER_STEP = 50_000;
const MOST_MATCHES = 100;

/** @typedef {{ route: import('./route.js').Route }} MatchesProps */

/**
 * Searches the folder of the route's prefix for the rest of that prefix.
 *
 * @extends {Live<MatchesProps>}
 */
export class Matches extends Live {
  folder = folderOf(this.props.route.prefix);
  part = this.props.route.prefix.slice(this.folder.length);
  /** @type {string[]} */
  found = [];
  cursor = this.folder;
  searched = 0;
  left = 0;
  isSearching = false;
  /** @type {unknown} */
  error;
  stopped = new AbortController();

  componentDidMount() {
    // A transaction needs the rights for both its branches, but this permission check reads no keys.
    const check = { failure: [{ request_range: below(this.folder) }] };
    this.guard((signal) => this.searched > 0 && txn(check, { group: this.props.route.group, signal }), (error) => this.fail(error));
    super.componentDidMount();
    this.search();
  }

  componentWillUnmount() {
    super.componentWillUnmount();
    this.stopped.abort();
  }

  /** @param {unknown} error */
  fail(error) {
    this.error = error;
    if (isRefusal(error)) Object.assign(this, { found: [], cursor: this.folder, searched: 0, left: 0 });
  }

  async search() {
    if (this.isSearching) return;
    Object.assign(this, { isSearching: true, error: undefined });
    if (this.found.length === MOST_MATCHES) this.found = [];
    this.forceUpdate();
    const end = this.searched + KEYS_PER_STEP;
    const options = { group: this.props.route.group, signal: this.stopped.signal };
    try {
      for await (const { kvs, left } of scan(this.folder, this.cursor, true, options)) {
        this.take(kvs, left);
        this.forceUpdate();
        if (this.found.length === MOST_MATCHES || this.searched >= end) break;
      }
    } catch (error) {
      this.fail(error);
    }
    this.isSearching = false;
    this.forceUpdate();
  }

  /**
   * Collects the matches in a batch. Skips the keys with the prefix, which the list beside the matches shows.
   *
   * @param {import('./api.js').KeyValue[]} kvs @param {number} left
   */
  take(kvs, left) {
    const part = caseFolded(this.part);
    this.left = left + kvs.length;
    for (const kv of kvs) {
      if (this.found.length === MOST_MATCHES) return;
      const key = bytesOf(kv.key);
      const name = key.slice(this.folder.length);
      if (!name.startsWith(this.part) && (name.includes(this.part) || caseFolded(name).includes(part))) this.found.push(key);
      this.cursor = `${key}\0`;
      this.searched++;
      this.left--;
    }
  }

  render() {
    const { route } = this.props;
    const title = ['Other keys that contain ', code(shortened(this.part)), this.folder && [' below ', code(shortened(this.folder))]];
    if (hasCode(this.error, Code.PERMISSION_DENIED)) {
      return section('matches', title, empty('Your user may not read all these keys. Put a folder that your roles allow before the text.'));
    }
    const rows = this.found.map((key) => ({
      key,
      cells: [h('a', { href: href({ ...route, key, revision: '' }), 'aria-current': key === route.key }, code(shortened(key)))],
    }));
    return section('matches', title,
      rows.length > 0 && h(PagedTable, { size: 15, headings: ['Key'], rows }),
      Boolean(this.error) && h('p', { class: 'notice bad' }, sentence(this.error)),
      h('div', { class: 'pager' },
        h('span', null, `${this.isSearching ? 'Searching: ' : ''}${counted(rows.length, 'match', 'matches')}.`
          + ` ${counted(this.searched, 'key')} searched${this.left ? `, ${number(this.left)} left` : ''}.`),
        !this.isSearching && (this.left > 0 || Boolean(this.error)) && button('Search further', () => this.search())));
  }
}
