// The frame of the console: navigation, login, and the state of the connection.

import { h, render } from './lib/preact.js';
import { Code, endLogin, hasCode, isRefusal, session } from './api.js';
import { visibleName } from './bytes.js';
import { ClusterView } from './cluster.js';
import { CoordinationView } from './coordination.js';
import { confirm } from './dialog.js';
import { forgetDrafts } from './editor.js';
import { clock, sentence } from './format.js';
import { KeysView } from './keys.js';
import { Live } from './live.js';
import { LoadView } from './load.js';
import { LOGIN_NEEDS_QUORUM, REGAIN_QUORUM, Login } from './login.js';
import { MapView } from './map.js';
import { confirmQuorum, consoleOf, homeOf, loadOverview, nameOf } from './overview.js';
import { claimPlace, currentRoute, forgetPlace, go, href } from './route.js';
import { TreeView } from './tree.js';
import { UsersView } from './users.js';
import { badge, button, empty, section, valueOf } from './widgets.js';

/** @typedef {import('./route.js').Route} Route */

/** @type {Record<string, string>} */
const VIEWS = { cluster: 'Cluster', map: 'Map', load: 'Load', keys: 'Keys', locks: 'Locks and leases', users: 'Users' };

function closeDialog() {
  document.querySelector('dialog')?.close();
}

async function leave() {
  forgetPlace();
  location.reload();
  return undefined;
}

function logOut() {
  endLogin().then(leave, (error) => confirm({
    title: 'The logout has failed',
    effect: `${sentence(error)} If you leave now, your token may stay valid until it expires.`,
    verb: 'Leave anyway',
    run: leave,
  }));
}

/** @extends {Live<{}>} */
class App extends Live {
  overview = this.poll(1500, loadOverview);
  quorum = this.poll(1000, (signal) => confirmQuorum(signal).catch((error) => {
    this.overview.refresh(); // The overview shows whether the node is unreachable.
    throw error;
  }));
  /** The user who has logged in last. Unsaved edits are kept if the same user logs in again. */
  viewer = '';
  /** @type {Set<string>} the groups that were trees when they last reported their state */
  trees = new Set();

  componentDidMount() {
    session.onRefused = () => {
      closeDialog();
      if (session.needsLogin) this.overview.data = undefined;
      this.forceUpdate();
    };
    addEventListener('hashchange', () => {
      closeDialog();
      if (this.viewer) claimPlace(this.viewer);
      this.forceUpdate();
    });
    // Redraw every second, because data go stale even if no event occurs.
    setInterval(() => this.forceUpdate(), 1000);
    super.componentDidMount();
  }

  onLogin() {
    if (this.viewer !== session.user) forgetDrafts();
    claimPlace(session.user);
    this.viewer = session.user;
    this.overview.data = this.overview.error = this.quorum.error = undefined;
    this.refresh();
    this.forceUpdate();
  }

  /** Whether the node works, but refuses this user. A certificate may name a user who does not exist. */
  get isRefused() {
    return isRefusal(this.overview.error) || hasCode(this.overview.error, Code.FAILED_PRECONDITION);
  }

  /**
   * Whether the node reaches a majority. The overview shows a lost majority seconds before the read that confirms the quorum
   * times out.
   */
  get reachesMajority() {
    return !this.overview.data?.lacksQuorum;
  }

  /** @returns {{ state: string, text: string } | undefined} undefined unless the page may be out of date */
  trouble() {
    const { overview, quorum } = this;
    const node = overview.data ? nameOf(overview.data, overview.data.self) : 'The node';
    const lacksQuorum = hasCode(quorum.error, Code.NO_QUORUM);
    // Before a login, the overview waits for a quorum too.
    if (hasCode(overview.error, Code.NO_ANSWER) && (overview.data || !lacksQuorum)) {
      return { state: 'Node lost', text: `${node} does not answer. Check that it runs, and that you can reach it.` };
    }
    if (lacksQuorum) {
      return {
        state: 'No quorum',
        text: `${node} is cut off from the majority, or the majority is down. Check the other nodes and the network.`,
      };
    }
    const error = overview.error ?? (hasCode(quorum.error, Code.NO_ANSWER) || isRefusal(quorum.error) ? undefined : quorum.error);
    if (error) return { state: 'Node unavailable', text: sentence(error) };
    const isLate = [overview, quorum].some((poll) => poll.data && !poll.isCurrent);
    return isLate ? { state: 'Waiting', text: `${node} has not answered yet.` } : undefined;
  }

  /** @param {{ state: string, text: string }} trouble */
  banner({ state, text }) {
    const { data } = this.overview;
    const links = (data?.nodes ?? [])
      .filter((node) => node.id !== data?.self && consoleOf(node))
      .map((node) => [' ', h('a', { href: consoleOf(node) + location.hash }, node.name)]);
    return h('div', { id: 'trouble' },
      h('strong', null, `${state}. `), text,
      data && ' What you see may be out of date.',
      data && this.quorum.at > 0 && ` A quorum last confirmed it at ${clock(this.quorum.at)}.`,
      links.length > 0 && [' Other consoles:', links]);
  }

  /** @param {Route} route */
  groupChoice({ view, group }) {
    const names = new Set([...(this.overview.data?.groups ?? []).map((each) => each.name), group]);
    return h('label', { id: 'group' }, 'Group',
      h('select', { value: group, onChange: (/** @type {Event} */ event) => go({ view, group: valueOf(event) }) },
        [...names].map((name) => h('option', { key: name, value: name }, name))));
  }

  /**
   * Whether a group is a znode tree. A group without a replica on this node has no revision unless a voter has answered.
   *
   * @param {string} name
   */
  isTree(name) {
    const group = this.overview.data?.groups.find((each) => each.name === name);
    if (group?.tree) this.trees.add(name);
    else if (group?.revision) this.trees.delete(name);
    return this.trees.has(name);
  }

  /** The notice that replaces all views while the node returns no overview. */
  explanation() {
    const { error } = this.overview;
    const notice = (/** @type {string} */ title, /** @type {string[]} */ ...texts) =>
      section('explanation', title, texts.map((text) => h('p', null, text)));
    if (hasCode(error, Code.NOT_FOUND)) {
      return notice('You have no group', sentence(error), 'Ask the operator of the cluster for a new one. This page then continues by itself.');
    }
    if (this.isRefused) return notice('No access', sentence(error), 'Ask the operator of the cluster to check your user.');
    if (error && hasCode(this.quorum.error, Code.NO_QUORUM)) {
      return notice('The cluster cannot be shown', LOGIN_NEEDS_QUORUM, REGAIN_QUORUM,
        'The console of another node may still have a quorum. This page continues by itself.');
    }
    return empty(error ? 'This page continues when the node answers.' : 'Loading…');
  }

  /** @param {Route} route @param {boolean} isConfirmed */
  view(route, isConfirmed) {
    const { group } = route;
    const { data } = this.overview;
    if (!data || this.isRefused) return this.explanation();
    if (route.view === 'cluster') return h(ClusterView, { overview: this.overview, isConfirmed });
    if (route.view === 'map') return h(MapView, { overview: this.overview });
    if (route.view === 'load') return h(LoadView, null);
    if (route.view === 'users') {
      return h(UsersView, { key: group, group, groups: data.groups, home: homeOf(data), groupChoice: this.groupChoice(route) });
    }
    const isTree = this.isTree(group);
    return [
      this.groupChoice(route),
      route.view === 'keys'
        ? h(isTree ? TreeView : KeysView, { key: group, route })
        : h(CoordinationView, { key: group, group, isTree }),
    ];
  }

  /** @param {Route} route @param {import('./widgets.js').Children} state */
  header(route, state) {
    const { data } = this.overview;
    const views = Object.entries(VIEWS).filter(([view]) => view !== 'map' || !data || !homeOf(data));
    return h('header', null,
      h('span', { class: 'brand' }, h('img', { src: 'icon.svg', alt: '', width: 22, height: 22 }), 'Quorate'),
      h('nav', { 'aria-label': 'Views' }, views.map(([view, title]) =>
        h('a', { href: href({ view, group: route.group }), 'aria-current': view === route.view && 'page' }, title))),
      h('span', { id: 'connection' },
        data && h('span', null, nameOf(data, data.self)),
        state,
        session.user && button(`Log out ${visibleName(session.user)}`, logOut)));
  }

  render() {
    const route = currentRoute();
    if (!Object.hasOwn(VIEWS, route.view)) route.view = 'cluster';
    route.group = (this.overview.data && homeOf(this.overview.data)) ?? route.group;
    const trouble = session.needsLogin || this.isRefused ? undefined : this.trouble();
    const isConfirmed = !trouble && this.overview.isCurrent && this.quorum.isCurrent && !session.needsLogin;
    document.title = `${trouble ? `${trouble.state} · ` : ''}${VIEWS[route.view]} · Quorate`;
    return [
      this.header(route, trouble ? badge('bad', trouble.state) : isConfirmed && this.reachesMajority && badge('good', 'Live')),
      h('div', { role: 'alert', class: 'alerts' }, trouble && this.banner(trouble)),
      h('main', { class: trouble && 'unconfirmed' },
        h('h1', { class: 'unseen' }, VIEWS[route.view]),
        session.needsLogin
          ? h(Login, { hasExpired: this.viewer !== '', onDone: () => this.onLogin() })
          : h('div', { class: 'view' }, this.view(route, isConfirmed))),
    ];
  }
}

render(h(App, null), /** @type {HTMLElement} */ (document.getElementById('app')));
