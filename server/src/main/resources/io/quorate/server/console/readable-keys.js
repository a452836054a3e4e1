// Tells a user which keys of a group its roles let it read.

import { h } from './lib/preact.js';
import { call, session } from './api.js';
import { bytesOf, endOf, folderOf } from './bytes.js';
import { number } from './format.js';
import { Live } from './live.js';
import { href } from './route.js';
import { keysOf } from './user-actions.js';

/** @typedef {import('./user-actions.js').Permission & { group: string, may_read?: boolean }} Permission */
/** @typedef {{ group: string, denial: string }} ReadableKeysProps */

const MOST_LISTED = 20;

/** A prefix and a single key get a link. The console cannot list any other range. @param {Permission} permission */
function itemOf(permission) {
  const [key, end] = [bytesOf(permission.key), bytesOf(permission.range_end)];
  const { text } = keysOf(permission);
  const place = !end ? { key, prefix: folderOf(key) } : end === endOf(key) && { prefix: key };
  return h('li', null, place ? h('a', { href: href({ view: 'keys', group: permission.group, ...place }) }, text) : text);
}

/** @extends {Live<ReadableKeysProps>} */
export class ReadableKeys extends Live {
  readable = this.poll(10_000, async (signal) => {
    // The page does not know the name of a user whom a certificate has logged in.
    if (!session.user) return undefined;
    /** @type {{ permissions?: Permission[] }} */
    const { permissions = [] } = await call('/quorate/v1/Users/Permissions', { name: session.user }, { signal });
    const here = permissions.filter((each) => each.may_read && each.group === this.props.group);
    return [...new Map(here.map((each) => [`${each.key} ${each.range_end}`, each])).values()];
  });

  render() {
    const { group, denial } = this.props;
    const { data } = this.readable;
    if (!data) return `${denial} Enter a prefix that your roles allow.`;
    if (data.length === 0) return `Your roles let you read no key of the group ${group}.`;
    return [
      `${denial} Your roles let you read:`,
      h('ul', null, data.slice(0, MOST_LISTED).map(itemOf), data.length > MOST_LISTED && h('li', null, `and ${number(data.length - MOST_LISTED)} more`)),
    ];
  }
}
