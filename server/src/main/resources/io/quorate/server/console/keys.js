// The view of the keys of one group.

import { Component, h } from './lib/preact.js';
import { escaped, folderOf, shortened, unescaped } from './bytes.js';
import { Editor } from './editor.js';
import { Feed, KEPT } from './feed.js';
import { clock, counted, hex, sentence } from './format.js';
import { deleteKeys, exportKeys } from './key-actions.js';
import { list } from './listing.js';
import { Live, shown } from './live.js';
import { MachineSection } from './machine.js';
import { Matches } from './matches.js';
import { previewsOf } from './previews.js';
import { ReadableKeys } from './readable-keys.js';
import { go, href } from './route.js';
import { Sizes } from './sizes.js';
import { badge, button, code, empty, pager, section, submitting, table, valueOf } from './widgets.js';

/** @typedef {import('./route.js').Route} Route */

const REDRAW_MILLIS = 500;

/** Only the folders in this many bytes of a prefix get links of their own, because each link holds all folders before it. */
const LINKED_BYTES = 500;

/** @param {Route} route @param {boolean} [isTree] whether the group is a tree, whose root is the first slash */
export function breadcrumbs({ view, group, prefix }, isTree = false) {
  const top = isTree ? '/' : '';
  const linked = folderOf(prefix.slice(0, LINKED_BYTES));
  const parts = [...linked.slice(top.length).match(/[^/]*\//g) ?? [], prefix.slice(linked.length)].filter(Boolean);
  return h('nav', { class: 'path', 'aria-label': 'Prefix' },
    h('a', { href: href({ view, group }) }, isTree ? 'Root' : 'All keys'),
    parts.map((part, index) =>
      [' › ', h('a', { href: href({ view, group, prefix: top + parts.slice(0, index + 1).join('') }) }, code(shortened(part)))]));
}

/** @typedef {{ route: Route, isTree?: boolean }} SearchProps */

/** @extends {Component<SearchProps>} */
export class Search extends Component {
  prefix = this.props.route.prefix;
  text = escaped(this.prefix);
  error = '';

  /** @param {(bytes: string) => Partial<Route>} target */
  open(target) {
    const { view, group } = this.props.route;
    try {
      go({ view, group, ...target(unescaped(this.text)) });
      this.error = '';
    } catch (error) {
      this.error = sentence(error);
    }
    this.forceUpdate();
  }

  render() {
    if (this.prefix !== this.props.route.prefix) {
      this.prefix = this.props.route.prefix;
      this.text = escaped(this.prefix);
    }
    const [label, placeholder, open] = this.props.isTree
      ? ['Path', 'a path, or its beginning', 'Open znode']
      : ['Key', 'a prefix, or a part of a name', 'Open or create key'];
    const onInput = (/** @type {Event} */ event) => (this.text = valueOf(event));
    const openKey = () => this.open((key) => {
      if (!key) throw new Error(`enter the ${this.props.isTree ? 'path' : 'name of the key'} first`);
      return { key, prefix: folderOf(key) };
    });
    return h('form', { id: 'search', onSubmit: submitting(() => this.open((prefix) => ({ prefix }))) },
      h('div', { class: 'row' },
        h('label', { class: 'grow' }, label, h('input', { spellcheck: false, placeholder, value: this.text, onInput })),
        h('button', { type: 'submit', class: 'primary' }, 'Find'),
        button(open, openKey)),
      this.error && h('p', { class: 'notice bad', role: 'alert' }, this.error));
  }
}

/** @typedef {{ route: Route }} BrowsingProps */

/** A list with pages, and the live changes below its prefix. @extends {Live<BrowsingProps>} */
export class Browsing extends Live {
  isRedrawDue = false;

  feed = new Feed(this.props.route.group, this.props.route.prefix, () => {
    if (this.isRedrawDue) return;
    this.isRedrawDue = true;
    setTimeout(() => {
      this.isRedrawDue = false;
      this.refresh();
      this.forceUpdate();
    }, REDRAW_MILLIS);
  });

  componentDidMount() {
    super.componentDidMount();
    this.feed.start();
  }

  /** @param {Browsing['props']} before */
  componentDidUpdate(before) {
    if (before.route.from !== this.props.route.from) this.refresh();
  }

  componentWillUnmount() {
    super.componentWillUnmount();
    this.feed.stop();
  }

  /** @param {string} summary @param {{ from: string, previous: string, next: string | undefined }} page where it and its neighbours begin */
  pages(summary, { from, previous, next }) {
    const { route } = this.props;
    const turn = (/** @type {string} */ to) => () => from === route.from && go({ ...route, from: to });
    return pager(from === route.from ? summary : 'Loading…', from !== '' && turn(previous), next !== undefined && turn(next));
  }

  /** @param {{ isCurrent: boolean }} listing @param {string} heading of the first column */
  changes(listing, heading) {
    const { changes, isLive, hasGaps } = this.feed;
    const rows = changes.map(({ key, revision, isDeletion, at }) => {
      const target = href({ ...this.props.route, key, revision: String(BigInt(revision) - (isDeletion ? 1n : 0n)) });
      return {
        key: `${revision} ${key}`,
        cells: [h('a', { href: target }, code(shortened(key))), isDeletion ? 'deleted' : 'written', revision, clock(at)],
      };
    });
    return section('feed', 'Live changes',
      h('p', null,
        isLive && listing.isCurrent ? badge('good', 'watching') : badge('warn', 'not watching'),
        hasGaps && h('span', { class: 'hint' }, ' The watch was interrupted, so changes may be missing here.')),
      rows.length ? table([heading, 'Change', 'Revision', 'Seen'], rows) : empty('No change has been seen below this prefix.'),
      rows.length === KEPT && h('p', { class: 'hint' }, `Only the latest ${KEPT} changes are listed.`));
  }
}

class Folder extends Browsing {
  /** @type {Map<string, import('./previews.js').Preview>} */
  previews = new Map();

  listing = this.poll(3000, async (signal) => {
    const { group, prefix, from } = this.props.route;
    const listing = await list(prefix, from, { group, signal });
    this.previews = await previewsOf(listing, this.previews, { group, signal });
    return { from, ...listing };
  });

  /** @param {import('./listing.js').Entry} entry */
  row({ path, kv, count }) {
    const { route } = this.props;
    const name = code(shortened(path.slice(route.prefix.lastIndexOf('/') + 1) || path));
    const link = kv
      ? h('a', { href: href({ ...route, key: path, revision: '' }), 'aria-current': path === route.key }, name)
      : h('a', { href: href({ view: route.view, group: route.group, prefix: path }), class: 'folder' }, name);
    if (!kv) return { key: path, cells: [link, h('span', { class: 'hint' }, counted(count, 'key')), null, null] };
    const preview = this.previews.get(kv.key);
    const value = preview?.text
      ? h('code', { class: preview.isEscaped ? 'preview escaped' : 'preview', dir: preview.isEscaped ? 'ltr' : 'auto', title: preview.text }, preview.text)
      : h('span', { class: 'hint' }, preview ? 'empty' : '…');
    const lease = kv.lease && h('div', { class: 'hint' }, 'lease ', code(hex(kv.lease)));
    return { key: path, cells: [link, [value, lease], preview?.size, kv.mod_revision] };
  }

  /** @param {import('./listing.js').Listing & { from: string }} listing */
  entries({ entries, total, ...page }) {
    const { route } = this.props;
    if (total === '0') return empty(route.prefix ? 'No key has this prefix.' : 'This group has no keys yet.');
    return [
      table(['Name', 'Value', 'Size', 'Revision'], entries.map((entry) => this.row(entry))),
      this.pages(`${counted(total, 'key')} in all`, page),
      h('div', { class: 'row actions' },
        button('Export…', () => exportKeys(route.group, route.prefix)),
        route.prefix && button(route.prefix.endsWith('/') ? 'Delete folder…' : 'Delete these keys…',
          () => deleteKeys(route.group, route.prefix, total))),
    ];
  }

  render() {
    const { route } = this.props;
    const { group, key, revision } = route;
    const changed = this.feed.changes.find((change) => change.key === key)?.revision;
    return h('div', { class: 'columns even' },
      h('div', { class: 'side' },
        section('listing', 'Keys', breadcrumbs(route),
          shown(this.listing, (listing) => this.entries(listing),
            h(ReadableKeys, { group, denial: 'Your user may not read all keys with this prefix.' }))),
        route.prefix !== folderOf(route.prefix) && h(Matches, { route })),
      h('div', { class: key ? 'side first' : 'side' },
        key && h(Editor, { key, group, path: key, revision, changed }),
        this.changes(this.listing, 'Key')));
  }
}

/** @param {{ route: Route }} props */
export function KeysView({ route }) {
  const { group, prefix } = route;
  return [h(MachineSection, { group }), h(Search, { route }), h(Folder, { key: prefix, route }), h(Sizes, { route })];
}
