// The view of users and roles.

import { h } from './lib/preact.js';
import { call } from './api.js';
import { visibleName } from './bytes.js';
import { commandAt } from './format.js';
import { Live, shown } from './live.js';
import { href } from './route.js';
import * as actions from './user-actions.js';
import { badge, button, code, commandBlock, empty, numberedPager, pageStart, section, table } from './widgets.js';

const PAGE = 15;
const ROOT = 'root';
const DENIED = 'Only the role root may see them.';

/** @param {string} name */
function nameOf(name) {
  return code(visibleName(name));
}

/** @param {import('./widgets.js').Children} item @param {string} subject @param {() => void} revoke */
function revocable(item, subject, revoke) {
  return h('div', { class: 'grant' }, item, button('Revoke…', revoke, subject));
}

/** @param {{ enabled?: boolean }} status */
function authState({ enabled }) {
  return enabled ? h('p', null, badge('good', 'On'), ' Each client has the rights of its user.') : [
    h('p', null, badge('warn', 'Off'), ' Anyone may do everything. To apply the rights below, add the user root, and run:'),
    commandBlock(commandAt(['auth', 'enable'])),
  ];
}

/** @extends {Live<{ group: string, groups: import('./overview.js').Group[], groupChoice: import('./widgets.js').Children }>} */
export class UsersView extends Live {
  /** Where the pages of the two lists begin. */
  first = { user: 0, role: 0 };

  /** @type {import('./live.js').Poll<{ enabled?: boolean }>} */
  status = this.poll(5000, (signal) => call('/v3/auth/status', {}, { signal }));

  users = this.poll(5000, (signal) => this.load('user', (name) => ({ name }), { signal }));
  roles = this.poll(5000, (signal) => this.load('role', (role) => ({ role }), { signal, group: this.props.group }));

  /**
   * Reads all names, and the details of one page.
   *
   * @param {'user' | 'role'} kind @param {(name: string) => object} request @param {import('./api.js').Options} options
   */
  async load(kind, request, options) {
    /** @type {string[]} */
    const names = (await call(`/v3/auth/${kind}/list`, {}, { signal: options.signal }))[`${kind}s`] ?? [];
    const first = pageStart(this.first[kind], PAGE, names.length);
    /** @type {{ name: string, roles?: string[], perm?: import('./user-actions.js').Permission[] }[]} */
    const page = [];
    for (const name of names.slice(first, first + PAGE)) page.push({ ...(await call(`/v3/auth/${kind}/get`, request(name), options)), name });
    const move = (/** @type {number} */ to) => {
      this.first[kind] = to;
      this.refresh();
    };
    return { names, page, pager: () => numberedPager(first, PAGE, names.length, move) };
  }

  /** Authentication needs the user root with the role root. @param {string} name */
  mustStay(name) {
    return name === ROOT && Boolean(this.status.data?.enabled);
  }

  /** @param {{ name: string, roles?: string[] }} user */
  userRow({ name, roles = [] }) {
    const home = this.props.groups.find((group) => group.settings?.owner === name)?.name;
    // The role root can be granted without being added. It comes last, so that it is no default.
    const others = [...(this.roles.data?.names ?? []).filter((role) => role !== ROOT), ROOT].filter((role) => !roles.includes(role));
    const granted = roles.map((role) => this.mustStay(name) && role === ROOT
      ? h('div', null, nameOf(role))
      : revocable(nameOf(role), `${role} from ${name}`, () => actions.revokeRole(name, role)));
    return {
      key: name,
      cells: [
        nameOf(name),
        home ? h('span', null, 'owner of ', h('a', { href: href({ view: 'keys', group: home }) }, home)) : granted.length ? granted : 'none',
        [
          !home && others.length > 0 && button('Grant role…', () => actions.grantRole(name, others), `to ${name}`),
          button('Change password…', () => actions.changePassword(name), `of ${name}`),
          !this.mustStay(name) && button('Delete…', () => actions.deleteUser(name, home), name),
        ],
      ],
    };
  }

  /** @param {{ name: string, perm?: import('./user-actions.js').Permission[] }} role */
  roleRow({ name, perm = [] }) {
    const { group } = this.props;
    const permissions = perm.map((permission) => {
      const text = `${actions.ACCESS[permission.permType ?? 'READ']} ${actions.keysOf(permission).text}`;
      return revocable(h('span', null, text), `${text} from ${name}`, () => actions.revokePermission(name, group, permission));
    });
    return {
      key: name,
      cells: [
        nameOf(name),
        name === ROOT ? 'everything, in all groups' : permissions.length ? permissions : 'none',
        [
          name !== ROOT && button('Grant permission…', () => actions.grantPermission(name, group), `to ${name}`),
          !this.mustStay(name) && button('Delete…', () => actions.deleteRole(name), name),
        ],
      ],
    };
  }

  render() {
    const { group, groupChoice } = this.props;
    return [
      section('auth', 'Authentication', shown(this.status, authState)),
      section('users', 'Users', shown(this.users, ({ page, pager }) => [
        page.length ? table(['User', 'Roles', ''], page.map((user) => this.userRow(user))) : empty('There is no user.'),
        pager(),
        h('div', { class: 'row actions' }, button('Add user…', actions.addUser)),
      ], DENIED)),
      section('roles', 'Roles', groupChoice, shown(this.roles, ({ page, pager }) => [
        page.length ? table(['Role', `Permissions in ${group}`, ''], page.map((role) => this.roleRow(role))) : empty('There is no role.'),
        pager(),
        h('div', { class: 'row actions' }, button('Add role…', actions.addRole)),
      ], DENIED)),
    ];
  }
}
