// The view of locks, elections, leases and transactions across groups.

import { h } from './lib/preact.js';
import { breakLock, resolveTransaction } from './actions.js';
import { call } from './api.js';
import { bytesOf, folderOf, shortened } from './bytes.js';
import { counted, duration, hex, number } from './format.js';
import { Live, shown } from './live.js';
import { ELECTIONS, LOCKS, PAGE, leaseOf, queuesFrom } from './queues.js';
import { href } from './route.js';
import { PagedTable, button, code, empty, numberedPager, pageStart, pager, section, table } from './widgets.js';

/**
 * @typedef {import('./queues.js').Lease} Lease
 * @typedef {import('./queues.js').Queue} Queue
 * @typedef {{ group: string }} Props
 * @typedef {{ id: string, coordinator: string, committed?: boolean,
 *   prepared?: { group: string, keys?: string[] }[] }} Transaction
 */

const MOST_NAMED = 3;

/** @param {Lease | undefined} lease */
function timeLeft(lease) {
  if (!lease) return 'no limit';
  if (lease.TTL === '-1') return 'ended';
  if (!lease.grantedTTL) return 'unknown';
  const [left, granted] = [Number(lease.TTL ?? 0), Number(lease.grantedTTL)];
  return h('span', { class: 'time' },
    h('progress', { value: left, max: granted, 'aria-hidden': true }), ` ${duration(left)} of ${duration(granted)}`);
}

/** The first items, one per line. @param {import('./widgets.js').Children[]} items @param {number} [total] */
function few(items, total = items.length) {
  const named = items.slice(0, MOST_NAMED);
  return [
    named.map((item) => h('div', null, item)),
    total > named.length && h('div', { class: 'hint' }, `and ${number(total - named.length)} more`),
  ];
}

/** @param {string} group @param {string} base64 */
function keyLink(group, base64) {
  const key = bytesOf(base64);
  const prefix = folderOf(key);
  return h('a', { href: href({ view: 'keys', group, prefix, key }) }, code(shortened(key)));
}

/**
 * The owner of a queued key: its value, or else its lease, because etcd's clients leave the value empty.
 *
 * @param {import('./api.js').KeyValue} kv
 */
function ownerOf({ value, lease }) {
  const bytes = bytesOf(value);
  return bytes ? code(shortened(bytes)) : ['lease ', code(hex(lease))];
}

/**
 * Describes a queue's waiters. If all keys that were read hold a read lock, the unread keys may hold it too.
 *
 * @param {Queue} queue
 */
function waitersOf({ waiters, waiting }) {
  if (!waiting) return 'none';
  return waiters.length ? few(waiters.map(ownerOf), waiting) : `${number(waiting)} more hold it or wait`;
}

/** @typedef {Props & { parent: string }} QueuesProps */

/** @extends {Live<QueuesProps>} */
class Queues extends Live {
  /** The first key of the current page and of each earlier page. */
  starts = [this.props.parent];

  page = this.poll(2000, (signal) =>
    queuesFrom(this.props.parent, this.starts[this.starts.length - 1], { group: this.props.group, signal }));

  /** @param {string[]} starts */
  turn(starts) {
    this.starts = [...new Set(starts)];
    this.refresh();
  }

  /** @param {Queue} queue */
  row(queue) {
    const { group, parent } = this.props;
    const name = shortened(queue.name);
    const cells = [
      [code(name), queue.isShared && h('span', { class: 'hint' }, ' (read lock)')],
      few(queue.holders.map(ownerOf)),
      few(queue.holders.map((holder) => holder.create_revision)),
      timeLeft(queue.lease),
      waitersOf(queue),
    ];
    const action = button('Break…', () => breakLock(group, queue), name);
    return { key: queue.name, cells: parent === LOCKS ? [...cells, action] : cells };
  }

  render() {
    const isLocks = this.props.parent === LOCKS;
    const headings = isLocks
      ? ['Lock', 'Holder', 'Token', 'Time left', 'Waiters', '']
      : ['Election', 'Leader', 'Token', 'Time left', 'Other candidates'];
    return shown(this.page, ({ queues, next }) => [
      queues.length
        ? table(headings, queues.map((queue) => this.row(queue)))
        : empty(isLocks ? 'No lock is held.' : 'No election has a leader.'),
      (next || this.starts.length > 1) && pager(`Page ${this.starts.length}`,
        this.starts.length > 1 && (() => this.turn(this.starts.slice(0, -1))),
        next !== undefined && (() => this.turn([...this.starts, next]))),
    ], `Your user may not read the keys below ${this.props.parent}.`);
  }
}

/** @typedef {Props & { isTree: boolean }} LeasesProps */

/**
 * The list of leases. In a tree, a lease is a session, and its keys that are paths are the session's ephemerals.
 *
 * @extends {Live<LeasesProps>}
 */
class Leases extends Live {
  first = 0;

  page = this.poll(2000, async (signal) => {
    const options = { group: this.props.group, signal };
    /** @type {{ leases?: Lease[] }} */
    const { leases: all = [] } = await call('/v3/lease/leases', {}, options);
    const ids = all.map((lease) => lease.ID).sort();
    const first = pageStart(this.first, PAGE, ids.length);
    const leases = [];
    for (const id of ids.slice(first, first + PAGE)) leases.push(await leaseOf(id, true, options));
    return { leases, first, total: ids.length };
  });

  /** @param {Lease} lease */
  row(lease) {
    const { group, isTree } = this.props;
    const keys = (lease.keys ?? []).filter((key) => !isTree || bytesOf(key).startsWith('/'));
    return {
      key: lease.ID,
      cells: [
        code((isTree ? '0x' : '') + hex(lease.ID)),
        timeLeft(lease),
        keys.length ? few(keys.slice(0, MOST_NAMED).map((key) => keyLink(group, key)), keys.length) : '–',
      ],
    };
  }

  render() {
    const { isTree } = this.props;
    return shown(this.page, ({ leases, first, total }) => total === 0 ? empty(`There is no ${isTree ? 'session' : 'lease'}.`) : [
      table(isTree ? ['Session', 'Time left', 'Ephemerals'] : ['Lease', 'Time left', 'Keys'], leases.map((lease) => this.row(lease))),
      numberedPager(first, PAGE, total, (to) => {
        this.first = to;
        this.refresh();
      }),
    ]);
  }
}

/** @extends {Live<Props>} */
class Transactions extends Live {
  /** @type {import('./live.js').Poll<{ transactions?: Transaction[] }>} */
  list = this.poll(2000, (signal) => call('/quorate/v1/Transactions/List', {}, { signal }));

  /** @param {Transaction} transaction */
  row({ id, coordinator, committed, prepared = [] }) {
    const keys = prepared.flatMap(({ group, keys = [] }) => keys.map((key) => [`${group}: `, keyLink(group, key)]));
    return {
      key: id,
      cells: [
        code(id),
        `${committed ? 'committed' : 'prepared'} in ${counted(prepared.length, 'group')}`,
        coordinator,
        few(keys),
        button('Resolve…', () => resolveTransaction(id), id),
      ],
    };
  }

  render() {
    return shown(this.list, ({ transactions }) => transactions
      ? h(PagedTable, {
        size: PAGE,
        headings: ['Transaction', 'State', 'Coordinator', 'Locked keys', ''],
        rows: transactions.map((transaction) => this.row(transaction)),
      })
      : empty('No transaction has locked keys.'), 'Only the role root may see them.');
  }
}

/** The locks and elections of a tree are znodes. @param {Props & { isTree: boolean }} props */
export function CoordinationView(props) {
  const { isTree } = props;
  return [
    !isTree && section('locks', 'Locks', h(Queues, { ...props, parent: LOCKS })),
    !isTree && section('elections', 'Elections', h(Queues, { ...props, parent: ELECTIONS })),
    section('leases', isTree ? 'Sessions' : 'Leases', h(Leases, props)),
    section('transactions', 'Open transactions in all groups', h(Transactions, props)),
  ];
}
