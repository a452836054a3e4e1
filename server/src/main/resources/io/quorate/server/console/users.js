// The view of users and roles.

import { h } from './lib/preact.js';
import { call, session } from './api.js';
import { visibleName } from './bytes.js';
import { commandAt } from './format.js';
import { Live, shown } from './live.js';
import { href } from './route.js';
import * as actions from './user-actions.js';
import { badge, button, code, commandBlock, empty, numberedPager, pageStart, section, table, twoLines } from './widgets.js';

const PAGE = 15;
const ROOT = 'root';
const DENIED = 'Only the role root, or an administrator of a tenant, may see them.';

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

/**
 * @typedef {{ group: string, groups: import('./overview.js').Group[], home: string | undefined,
 *   groupChoice: import('./widgets.js').Children }} UsersViewProps
 */

/**
 * An administrator of the tenant `home` sees only its users and roles, under short names. Root sees all under full names.
 *
 * @extends {Live<UsersViewProps>}
 */
export class UsersView extends Live {
  /** Where the pages of the two lists begin. */
  first = { user: 0, role: 0 };

  /** @type {import('./live.js').Poll<{ enabled?: boolean }>} */
  status = this.poll(5000, (signal) => call('/v3/auth/status', {}, { signal }));

  users = this.poll(5000, (signal) => this.load('user', (name) => ({ name }), signal));
  roles = this.poll(5000, (signal) => this.load('role', (role) => ({ role }), signal));

  /** The group of the tenant that a user or role belongs to. @param {string} name */
  tenantOf(name) {
    const { home, groups } = this.props;
    return home ?? groups.find((group) => group.settings?.owner && name.endsWith(`@${group.name}`))?.name;
  }

  /** The name of a tenant's role root, or of the cluster's. @param {string | undefined} tenant */
  rootOf(tenant) {
    return tenant && !this.props.home ? `${ROOT}@${tenant}` : ROOT;
  }

  /**
   * Reads all names, and the details of one page.
   *
   * @param {'user' | 'role'} kind @param {(name: string) => object} request @param {AbortSignal} signal
   */
  async load(kind, request, signal) {
    /** @type {string[]} */
    const names = (await call(`/v3/auth/${kind}/list`, {}, { signal }))[`${kind}s`] ?? [];
    const first = pageStart(this.first[kind], PAGE, names.length);
    /** @type {{ name: string, roles?: string[], perm?: import('./user-actions.js').Permission[] }[]} */
    const page = [];
    for (const name of names.slice(first, first + PAGE)) {
      const group = kind === 'role' ? this.tenantOf(name) ?? this.props.group : undefined;
      page.push({ ...(await call(`/v3/auth/${kind}/get`, request(name), { signal, group })), name });
    }
    const move = (/** @type {number} */ to) => {
      this.first[kind] = to;
      this.refresh();
    };
    return { names, page, pager: () => numberedPager(first, PAGE, names.length, move) };
  }

  /** Whether a user or role must be kept: authentication needs the user root with the role root. @param {string} name */
  mustStay(name) {
    return name === ROOT && !this.props.home && Boolean(this.status.data?.enabled);
  }

  /** @param {{ name: string, roles?: string[] }} user */
  userRow({ name, roles = [] }) {
    const home = this.props.groups.find((group) => group.settings?.owner === name)?.name;
    const tenant = this.tenantOf(name);
    const root = this.rootOf(tenant);
    // The role root can be granted without being added.
    const others = [...(this.roles.data?.names ?? []).filter((role) => role !== root && this.tenantOf(role) === tenant), root]
      .filter((role) => !roles.includes(role));
    const isOwnOwner = Boolean(home && this.props.home);
    const login = this.props.home && !home && !name.endsWith(`@${tenant}`) && ['logs in as ', nameOf(`${name}@${tenant}`)];
    const granted = roles.map((role) => this.mustStay(name) && role === ROOT
      ? h('div', null, nameOf(role))
      : revocable(nameOf(role), `${role} from ${name}`, () => actions.revokeRole(name, role)));
    return {
      key: name,
      cells: [
        twoLines(nameOf(name), login),
        home ? h('span', null, 'owner of ', h('a', { href: href({ view: 'keys', group: home }) }, home)) : granted.length ? granted : 'none',
        [
          !home && others.length > 0 && button('Grant role…', () => actions.grantRole(name, others, tenant), `to ${name}`),
          // Within a tenant, only the owner may change the owner's password, and nobody may delete the owner.
          (!isOwnOwner || [name, ''].includes(session.user)) && button('Change password…', () => actions.changePassword(name, tenant), `of ${name}`),
          !isOwnOwner && !this.mustStay(name) && button('Delete…', () => actions.deleteUser(name, home, tenant), name),
        ],
      ],
    };
  }

  /** @param {{ name: string, perm?: import('./user-actions.js').Permission[] }} role */
  roleRow({ name, perm = [] }) {
    const tenant = this.tenantOf(name);
    const group = tenant ?? this.props.group;
    const isRoot = name === this.rootOf(tenant);
    const permissions = perm.map((permission) => {
      const text = `${actions.ACCESS[permission.permType ?? 'READ']} ${actions.keysOf(permission).text}`;
      return revocable(h('span', null, text), `${text} from ${name}`, () => actions.revokePermission(name, group, permission));
    });
    return {
      key: name,
      cells: [
        nameOf(name),
        isRoot ? `everything, in ${tenant ?? 'all groups'}` : [
          permissions.length ? permissions : 'none',
          group !== this.props.group && h('div', { class: 'hint' }, `in ${group}, the group of its tenant`),
        ],
        [
          !isRoot && button('Grant permission…', () => actions.grantPermission(name, group), `to ${name}`),
          !this.mustStay(name) && button('Delete…', () => actions.deleteRole(name, tenant), name),
        ],
      ],
    };
  }

  render() {
    const { group, home, groupChoice } = this.props;
    return [
      section('auth', 'Authentication', shown(this.status, authState),
        home && h('p', null, `The users and roles below belong to the tenant ${home}. Its owner, and its users with the role root, manage them.`)),
      section('users', 'Users', shown(this.users, ({ page, pager }) => [
        page.length ? table(['User', 'Roles', ''], page.map((user) => this.userRow(user))) : empty('There is no user.'),
        pager(),
        h('div', { class: 'row actions' }, button('Add user…', () => actions.addUser(home))),
      ], DENIED)),
      section('roles', 'Roles', groupChoice, shown(this.roles, ({ page, pager }) => [
        page.length ? table(['Role', `Permissions in ${group}`, ''], page.map((role) => this.roleRow(role))) : empty('There is no role.'),
        pager(),
        h('div', { class: 'row actions' }, button('Add role…', actions.addRole)),
      ], DENIED)),
    ];
  }
}
