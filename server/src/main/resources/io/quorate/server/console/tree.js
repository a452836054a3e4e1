// The view of a group that is a tree. It only reads, because only ZooKeeper's clients can write to one.

import { h } from './lib/preact.js';
import { range } from './api.js';
import { bytesOf, folderOf, shortened } from './bytes.js';
import { bytesView } from './editor.js';
import { counted, duration, hex, number, size } from './format.js';
import { exportKeys } from './key-actions.js';
import { Browsing, Search, breadcrumbs } from './keys.js';
import { Live, shown } from './live.js';
import { href } from './route.js';
import { Sizes } from './sizes.js';
import { PagedTable, button, code, empty, section, table } from './widgets.js';
import { childrenOf, sessionOf, znodeAt } from './znodes.js';

/**
 * @typedef {import('./route.js').Route} Route
 * @typedef {import('./znodes.js').Znode} Znode
 */

/** The names of ZooKeeper's permissions, in the order of their bits. */
const PERMISSIONS = ['read', 'write', 'create', 'delete', 'admin'];

const NEEDS_GROUP = 'That needs read permission for the whole group.';

/** A zxid or a session, as ZooKeeper writes it. @param {bigint} id */
function hexadecimal(id) {
  return code(`0x${hex(String(id))}`);
}

/** @param {bigint} millis 0 for the znodes that each tree has from its start */
function time(millis) {
  return millis ? new Date(Number(millis)).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'long' }) : 'none';
}

/** @param {bigint} millis */
function span(millis) {
  return millis < 120_000n ? `${Number(millis) / 1000} s` : duration(Number(millis) / 1000);
}

/** @param {Znode} znode @param {Awaited<ReturnType<typeof sessionOf>>} session */
function lifetimeOf({ kind, lifetime }, session) {
  if (kind === 'ephemeral') {
    return ['Ephemeral. Its owner is the session ', hexadecimal(lifetime),
      session ? `, which has ${counted(session.ephemerals, 'ephemeral')} and a timeout of ${span(session.timeoutMillis)}.` : '.'];
  }
  if (kind === 'container') return 'Container. It is deleted after its last child.';
  return kind === 'TTL' ? `TTL of ${span(lifetime)}. It is deleted that long after its mtime, if it has no child.` : 'Persistent.';
}

/** Shows a znode's Stat. The fields have the names that zkCli prints. @param {Znode} znode */
function statOf(znode) {
  const fields = {
    cZxid: hexadecimal(znode.czxid),
    ctime: time(znode.ctime),
    mZxid: hexadecimal(znode.mzxid),
    mtime: time(znode.mtime),
    pZxid: hexadecimal(znode.pzxid),
    cversion: znode.cversion,
    dataVersion: znode.version,
    aclVersion: znode.aversion,
    ephemeralOwner: hexadecimal(znode.kind === 'ephemeral' ? znode.lifetime : 0n),
    dataLength: `${znode.dataLength}${znode.isNull ? ' (null)' : ''}`,
    numChildren: znode.children,
  };
  return h('dl', { id: 'stat' }, Object.entries(fields).map(([name, value]) => [h('dt', null, name), h('dd', null, value)]));
}

/** @param {Znode} znode */
function aclOf({ acl }) {
  const rows = acl.map(({ permissions, scheme, id }, index) => ({
    key: String(index),
    cells: [
      code(shortened(scheme)),
      [code(shortened(id)), scheme === 'digest' && h('span', { class: 'hint' }, ' (hash not shown)')],
      PERMISSIONS.filter((_, bit) => permissions & (1 << bit)).join(', ') || 'none',
    ],
  }));
  return h('div', { id: 'acl' }, h(PagedTable, { size: 10, headings: ['Scheme', 'Id', 'Permissions'], rows }));
}

/** @typedef {{ group: string, path: string }} DetailsProps */

/**
 * The details of a znode. Its data and its Stat load separately, because a user may be allowed to read only the data.
 *
 * @extends {Live<DetailsProps>}
 */
class Details extends Live {
  /** The data are loaded and drawn once for each version, because they can be large. */
  drawn = { version: '', view: /** @type {import('./widgets.js').Children} */ (null) };

  data = this.poll(2000, async (signal) => {
    const [key, options] = [btoa(this.props.path), { group: this.props.group, signal }];
    const { header, kvs } = await range({ key, keys_only: true }, options);
    const version = `${header.group} ${kvs?.[0].mod_revision}`;
    if (version !== this.drawn.version) {
      const kv = (await range({ key }, options)).kvs?.[0];
      const view = kv?.value ? bytesView(bytesOf(kv.value)) : empty(kv ? 'It has no data.' : 'This znode does not exist.');
      this.drawn = { version, view };
    }
    return this.drawn;
  });

  stat = this.poll(2000, async (signal) => {
    const options = { group: this.props.group, signal };
    const znode = await znodeAt(this.props.path, options);
    return { znode, session: znode?.kind === 'ephemeral' ? await sessionOf(znode.lifetime, options) : undefined };
  });

  render() {
    return section('znode', code(shortened(this.props.path)),
      shown(this.data, ({ view }) => view, 'Your user may not read its data.'),
      shown(this.stat, ({ znode, session }) => znode && [
        h('p', null, lifetimeOf(znode, session)), h('h3', null, 'Stat'), statOf(znode), h('h3', null, 'ACL'), aclOf(znode),
      ], `Your user may not read its Stat and ACL. ${NEEDS_GROUP}`));
  }
}

class Children extends Browsing {
  listing = this.poll(3000, async (signal) => {
    const { group, prefix, from } = this.props.route;
    return { from, ...(await childrenOf(prefix, from, { group, signal })) };
  });

  /** @param {{ path: string, znode: Znode }} child */
  row({ path, znode }) {
    const { route } = this.props;
    const name = code(shortened(path.slice(folderOf(path).length)));
    const link = znode.children
      ? h('a', { href: href({ view: route.view, group: route.group, prefix: `${path}/` }), class: 'folder' }, name, code('/'))
      : h('a', { href: href({ ...route, key: path, revision: '' }), 'aria-current': path === route.key }, name);
    return { key: path, cells: [link, znode.kind, number(znode.children), size(znode.dataLength)] };
  }

  render() {
    const { route } = this.props;
    const { group, prefix, key } = route;
    const isFolder = prefix.endsWith('/');
    const path = (key || folderOf(prefix)).replace(/(?<!^)\/$/, '');
    return h('div', { class: 'columns even' },
      h('div', { class: 'side' },
        section('children', 'Znodes', breadcrumbs(route, true),
          shown(this.listing, ({ children, total, ...page }) => total === '0'
            ? empty(isFolder ? 'No znode is below this path.' : 'No child has a name that begins like this.')
            : [
              table(['Name', 'Kind', 'Children', 'Data'], children.map((child) => this.row(child))),
              this.pages(`${counted(total, 'child', 'children')}${isFolder ? '' : ' with this prefix'}`, page),
              h('div', { class: 'row actions' }, button('Export data…', () => exportKeys(group, prefix))),
            ], `Your user may not list these znodes. ${NEEDS_GROUP}`))),
      h('div', { class: key ? 'side first' : 'side' }, h(Details, { key: path, group, path }), this.changes(this.listing, 'Znode')));
  }
}

/** Each path begins with a slash, so no link leads to the tree's other keys, which contain hashes. @param {{ route: Route }} props */
export function TreeView({ route }) {
  const absolute = (/** @type {string} */ path) => (path.startsWith('/') ? path : `/${path}`);
  const inTree = { ...route, prefix: absolute(route.prefix), key: route.key && absolute(route.key) };
  return [h(Search, { route: inTree, isTree: true }), h(Children, { key: inTree.prefix, route: inTree }), h(Sizes, { route })];
}
