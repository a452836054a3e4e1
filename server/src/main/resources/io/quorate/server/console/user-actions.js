// The actions that change users and roles.

import { call, requireLogin, session } from './api.js';
import { below, bytesOf, endOf, fromText, shortened, visibleName } from './bytes.js';
import { confirm } from './dialog.js';
import { argumentOf, commandAt } from './format.js';

/** @typedef {{ permType?: string, key?: string, range_end?: string }} Permission */

/** @type {Record<string, string>} */
export const ACCESS = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

const NAME = { label: 'Name' };
const PASSWORD = { label: 'Password', attributes: { type: 'password', autocomplete: 'new-password' } };

/** @param {string} path below `/v3/auth/` @param {object} request @param {string} [group] */
async function change(path, request, group) {
  await call(`/v3/auth/${path}`, request, { group, millis: 30_000 });
  return undefined;
}

/** @param {string[]} words @param {string[]} names @param {string} [group] */
function command(words, names, group) {
  return commandAt([...words, '--', ...names], group);
}

/**
 * Changes a user. If it is the one who is logged in, that ends the login, so the form for the next one reports the outcome.
 *
 * @param {string} path @param {{ name: string, password?: string }} request @param {string | undefined} tenant the user's tenant @param {string} outcome
 */
async function changeUser(path, request, tenant, outcome) {
  const isOwn = [request.name, `${request.name}@${tenant}`].includes(session.user);
  await change(path, request);
  if (isOwn) requireLogin(outcome);
  return undefined;
}

/** Where a role applies. @param {string | undefined} tenant */
function scopeOf(tenant) {
  return tenant ? `the group ${tenant}` : 'all groups';
}

/** @param {string | undefined} tenant the tenant of the logged-in user */
export function addUser(tenant) {
  confirm({
    title: 'Add a user',
    effect: 'The user has no rights until you grant a role. '
      + (tenant ? `It logs in as NAME@${tenant}.` : 'With a name such as app@shop, it belongs to the tenant of the group shop.'),
    verb: 'Add user',
    fields: { name: NAME, password: PASSWORD },
    // The command takes the text after a colon as the password.
    command: ({ name }) => (name.includes(':') ? undefined : command(['user', 'add'], [name])),
    run: ({ name, password }) => change('user/add', { name, password }),
  });
}

/** @param {string} name @param {string | undefined} tenant the user's tenant */
export function changePassword(name, tenant) {
  confirm({
    title: `Change the password of ${visibleName(name)}`,
    effect: 'All logins of this user end.',
    verb: 'Change password',
    fields: { password: PASSWORD },
    command: () => command(['user', 'passwd'], [name]),
    run: async ({ password }) => {
      await changeUser('user/changepw', { name, password }, tenant, 'Your password is changed. Log in with the new one.');
      return 'The password is changed.';
    },
  });
}

/** @param {string} name @param {string | undefined} home @param {string | undefined} tenant the user's tenant */
export function deleteUser(name, home, tenant) {
  confirm({
    title: `Delete the user ${visibleName(name)}`,
    effect: `All logins and watches of this user end.${home ? ` The group ${home}, which it owns, stays with its keys.` : ''}`,
    verb: 'Delete user',
    command: () => command(['user', 'delete'], [name]),
    run: () => changeUser('user/delete', { name }, tenant, 'Your user is deleted. Log in as another one to continue.'),
  });
}

/** @param {string} user @param {string[]} roles @param {string | undefined} tenant the user's tenant */
export function grantRole(user, roles, tenant) {
  confirm({
    title: `Grant a role to ${visibleName(user)}`,
    effect: `The user gets its permissions in ${scopeOf(tenant)}. The role root ${tenant ? 'administers the tenant' : 'may do everything'}.`,
    verb: 'Grant role',
    fields: { role: { label: 'Role', prompt: 'Choose a role', options: roles.map((role) => ({ value: role, text: visibleName(role) })) } },
    command: ({ role }) => command(['user', 'grant-role'], [user, role]),
    run: ({ role }) => change('user/grant', { user, role }),
  });
}

/** @param {string} name @param {string} role */
export function revokeRole(name, role) {
  confirm({
    title: `Revoke the role ${visibleName(role)} from ${visibleName(name)}`,
    effect: 'The user loses its permissions at once.',
    verb: 'Revoke role',
    command: () => command(['user', 'revoke-role'], [name, role]),
    run: () => change('user/revoke', { name, role }),
  });
}

export function addRole() {
  confirm({
    title: 'Add a role',
    effect: 'The role begins without permissions.',
    verb: 'Add role',
    fields: { name: NAME },
    command: ({ name }) => command(['role', 'add'], [name]),
    run: ({ name }) => change('role/add', { name }),
  });
}

/** @param {string} role @param {string | undefined} tenant the role's tenant */
export function deleteRole(role, tenant) {
  confirm({
    title: `Delete the role ${visibleName(role)}`,
    effect: `Its users lose its permissions in ${scopeOf(tenant)}.`,
    verb: 'Delete role',
    command: () => command(['role', 'delete'], [role]),
    run: () => change('role/delete', { role }),
  });
}

/** @param {string} role @param {string} group */
export function grantPermission(role, group) {
  confirm({
    title: `Grant a permission to the role ${visibleName(role)}`,
    effect: `It applies in the group ${group}, and replaces one for the same keys.`,
    verb: 'Grant permission',
    fields: {
      access: { label: 'Access', options: Object.entries(ACCESS).map(([value, text]) => ({ value, text })) },
      extent: {
        label: 'Keys',
        options: [{ value: 'prefix', text: 'all with a prefix' }, { value: 'key', text: 'one key' }, { value: 'all', text: 'all keys of the group' }],
      },
      key: { label: 'Prefix or key, as plain text', applies: ({ extent }) => extent !== 'all' },
    },
    command: ({ access, extent, key }) => command(
      ['role', 'grant-permission', ...(extent === 'key' ? [] : ['--prefix'])], [role, access.toLowerCase(), extent === 'all' ? '' : key], group),
    run: ({ access, extent, key }) => {
      const keys = extent === 'key' ? { key: btoa(fromText(key)) } : below(extent === 'all' ? '' : fromText(key));
      return change('role/grant', { name: role, perm: { permType: access, ...keys } }, group);
    },
  });
}

/** The keys of a permission, as readable text and as the arguments of a command. @param {Permission} permission */
export function keysOf(permission) {
  const [key, end] = [bytesOf(permission.key), bytesOf(permission.range_end)];
  const name = shortened(key);
  if (!end) return { text: `the key ${name}`, flags: [], keys: [key] };
  if (end === '\0' && key <= '\0') return { text: 'all keys', flags: ['--prefix'], keys: [''] };
  if (end === '\0') return { text: `the keys from ${name}`, flags: ['--from-key'], keys: [key] };
  if (end === endOf(key)) return { text: `the prefix ${name}`, flags: ['--prefix'], keys: [key] };
  return { text: `the keys from ${name} to before ${shortened(end)}`, flags: [], keys: [key, end] };
}

/** @param {string} role @param {string} group @param {Permission} permission */
export function revokePermission(role, group, permission) {
  const { text, flags, keys } = keysOf(permission);
  const words = keys.flatMap((key) => argumentOf(key) ?? []);
  confirm({
    title: `Revoke a permission of the role ${visibleName(role)}`,
    effect: `The role loses its access to ${text} in the group ${group}.`,
    verb: 'Revoke permission',
    command: () => (words.length < keys.length ? undefined : command(['role', 'revoke-permission', ...flags], [role, ...words], group)),
    run: () => change('role/revoke', { role, key: permission.key, range_end: permission.range_end }, group),
  });
}
