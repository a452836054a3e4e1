// The actions that change the cluster.

import { call, txn } from './api.js';
import { shortened, visibleName } from './bytes.js';
import { confirm } from './dialog.js';
import { argumentOf, commandAt, hex, number, size } from './format.js';
import { answeringVoters, nameOf, quotaOf } from './overview.js';
import { zoneList } from './placement.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./overview.js').Group} Group
 */

/** @type {Record<string, string>} */
export const PROTOCOLS = { raft: 'Raft', paxos: 'Multi-Paxos', zab: 'Zab' };

const CHOICES = Object.entries(PROTOCOLS).map(([value, text]) => ({ value, text }));

/** The request fields and command-line flags that turn off the options that only some protocols have. */
const NO_OPTIONS = {
  request: { leader_lease_millis: 0, leaderless_reads: false, electing_quorum: 0, deciding_quorum: 0 },
  flags: ['--leader-lease=0', '--leaderless-reads=false', '--electing-quorum=0', '--deciding-quorum=0'],
};

/** The input that clears a zone setting. An empty field would leave the setting unchanged. */
const NO_ZONE = '-';

const PATIENT = { millis: 60_000 };

/** How a command names a member: by its id, if its name would be taken for an option. @param {import('./overview.js').Node} node */
function memberWord({ id, name }) {
  return name.startsWith('-') ? hex(id) : name;
}

/** The nodes that could lead a group instead of its leader. @param {Overview} overview @param {Group} group */
export function successors(overview, group) {
  return answeringVoters(overview, group).filter((node) => node.id !== group.leader_node_id);
}

/** @param {Overview} overview @param {Group} group @param {import('./overview.js').Node[]} candidates */
export function moveLeader(overview, group, candidates) {
  confirm({
    title: `Move the leader of ${group.name}`,
    effect: `${nameOf(overview, group.leader_node_id)} hands over. Writes to this group wait for a moment.`,
    verb: 'Move leader',
    fields: {
      id: { label: 'New leader', options: candidates.map((node) => ({ value: node.id, text: node.name })) },
    },
    command: ({ id }) => commandAt(['move-leader', '--', nameOf(overview, id)], group.name),
    run: async ({ id }) => {
      await call('/quorate/v1/Groups/MoveLeader', { name: group.name, node_id: id }, PATIENT);
      return `${nameOf(overview, id)} leads ${group.name} now.`;
    },
  });
}

/**
 * The optional fields for the settings of a group.
 *
 * @param {Record<'replicas' | 'zones' | 'learnerZones' | 'leaderZone' | 'owner' | 'quota' | 'maxCalls' | 'maxWrites' | 'delay', string>} otherwise
 *   what each empty field means
 * @returns {Record<string, import('./dialog.js').Field>}
 */
function settingFields(otherwise) {
  const ofZones = (/** @type {string} */ placeholder) =>
    ({ required: false, placeholder, title: `Names of zones with commas, or ${NO_ZONE} to remove the setting` });
  const limit = (/** @type {string} */ placeholder) =>
    ({ required: false, placeholder, inputMode: 'numeric', pattern: '0|[1-9][0-9]{0,8}', title: 'A whole number, or 0 for no limit' });
  return {
    replicas: {
      label: 'Replicas (optional)',
      attributes: { required: false, placeholder: otherwise.replicas, pattern: '[1-9]|default', title: 'A number from 1 to 9, or default' },
    },
    zones: { label: 'Zones of the voters (optional)', attributes: ofZones(otherwise.zones) },
    learnerZones: { label: 'Zones with a learner (optional)', attributes: ofZones(otherwise.learnerZones) },
    leaderZone: { label: 'Zone of the leader (optional)', attributes: { ...ofZones(otherwise.leaderZone), pattern: '[^,]*' } },
    owner: { label: 'Owner (optional)', attributes: { required: false, placeholder: otherwise.owner } },
    quota: {
      label: 'Quota in MiB (optional)',
      attributes: { required: false, placeholder: otherwise.quota, inputMode: 'numeric', pattern: '[1-9][0-9]{0,8}', title: 'A whole number above 0' },
    },
    maxCalls: { label: 'Calls/s at each node (optional)', attributes: limit(otherwise.maxCalls) },
    maxWrites: { label: 'Written KiB/s at each node (optional)', attributes: limit(otherwise.maxWrites) },
    delay: {
      label: 'Delay of local reads in ms (optional)',
      attributes: { ...limit(otherwise.delay), pattern: '[1-4]?[0-9]{1,2}|500', title: 'A number from 1 to 500, or 0 for off' },
    },
  };
}

/** @param {string} text */
function zonesIn(text) {
  return text.split(',').map((name) => name.trim()).filter((name) => name && name !== NO_ZONE);
}

/** @param {import('./dialog.js').Values} values */
function settingFlags({ replicas, zones, learnerZones, leaderZone, owner, quota, maxCalls, maxWrites, delay }) {
  return [
    replicas && `--replicas=${replicas}`,
    zones && `--zones=${zonesIn(zones)}`,
    learnerZones && `--learner-zones=${zonesIn(learnerZones)}`,
    leaderZone && `--leader-zone=${zonesIn(leaderZone)}`,
    owner && `--owner=${owner}`,
    quota && `--quota=${quota}MiB`,
    maxCalls && `--max-calls=${maxCalls === '0' ? 'none' : maxCalls}`,
    maxWrites && `--max-write-bytes=${maxWrites === '0' ? 'none' : `${maxWrites}KiB`}`,
    delay && `--local-reads=${delay}ms`,
  ].filter(Boolean);
}

/**
 * The group settings that the dialog's fields specify; undefined if all fields are empty.
 *
 * @param {import('./dialog.js').Values} values
 */
function settingsOf({ replicas, zones, learnerZones, leaderZone, owner, quota, maxCalls, maxWrites }) {
  return replicas || zones || learnerZones || leaderZone || owner || quota || maxCalls || maxWrites ? {
    zones: zones ? { names: zonesIn(zones) } : undefined,
    learner_zones: learnerZones ? { names: zonesIn(learnerZones) } : undefined,
    leader_zone: leaderZone ? zonesIn(leaderZone).join() : undefined,
    replicas: replicas ? Number(replicas.replace('default', '0')) : undefined,
    owner: owner || undefined,
    quota_bytes: quota ? String(Number(quota) * 2 ** 20) : undefined,
    max_calls: maxCalls || undefined,
    max_write_bytes: maxWrites ? String(Number(maxWrites) * 2 ** 10) : undefined,
  } : undefined;
}

export function createGroup() {
  confirm({
    title: 'Create a group',
    effect: 'It has keys and a leader of its own. With a number of replicas, it lives on that many nodes.',
    verb: 'Create group',
    fields: {
      name: {
        label: 'Name',
        attributes: { pattern: String.raw`[A-Za-z0-9][\w.\-]{0,62}`, title: 'A letter or digit, and up to 62 letters, digits, dots, hyphens or underscores' },
      },
      protocol: { label: 'Protocol', options: CHOICES },
      ...settingFields({
        replicas: 'on the voters of default', zones: 'all', learnerZones: 'none', leaderZone: 'any',
        owner: 'a user without roles', quota: 'that of the nodes', maxCalls: 'no limit', maxWrites: 'no limit', delay: 'off',
      }),
    },
    command: (values) => commandAt(['group', 'create', values.name, '--protocol', values.protocol, ...settingFlags(values)]),
    run: async (values) => {
      const { name, protocol, delay } = values;
      const local_reads_millis = delay ? Number(delay) : undefined;
      await call('/quorate/v1/Groups/Create', { name, protocol, settings: settingsOf(values), local_reads_millis }, PATIENT);
      return `The group ${name} is created.`;
    },
  });
}

/** @param {Group} group */
export function configureGroup(group) {
  const { name, settings: present, suggested_local_reads_millis: suggested } = group;
  const fields = settingFields({
    replicas: `now ${present?.replicas ?? 'default'}`,
    zones: `now ${present?.zones ? zoneList(present.zones) : 'all'}`,
    learnerZones: `now ${present?.learner_zones ? zoneList(present.learner_zones) : 'none'}`,
    leaderZone: `now ${present?.leader_zone ? visibleName(present.leader_zone) : 'any'}`,
    owner: `now ${present?.owner ? visibleName(present.owner) : 'none'}`,
    quota: `now ${quotaOf(group) === Infinity ? 'none' : size(quotaOf(group))}`,
    maxCalls: `now ${Number(present?.max_calls) > 0 ? number(present?.max_calls) : 'no limit'}`,
    maxWrites: `now ${Number(present?.max_write_bytes) > 0 ? size(present?.max_write_bytes) : 'no limit'}`,
    delay: `now ${group.local_reads_millis ?? 'off'}${suggested ? `, suggested ${suggested}` : ''}`,
  });
  if (name === 'default') {
    delete fields.owner;
    delete fields.learnerZones;
    delete fields.delay;
  }
  confirm({
    title: `Change the settings of ${name}`,
    effect: `An empty field leaves its setting as it is, and ${NO_ZONE} removes a setting of zones.`
      + ' The group serves clients while its replicas move.',
    verb: 'Change settings',
    fields,
    needsAnyField: true,
    command: (values) => commandAt(['group', 'set', name, ...settingFlags(values)]),
    run: async (values) => {
      const settings = settingsOf(values);
      if (!settings && !values.delay) throw new Error('all fields are empty: fill in the setting that should change');
      if (settings) await call('/quorate/v1/Groups/Configure', { name, settings }, PATIENT);
      if (values.delay) await call('/quorate/v1/Groups/Switch', { name, local_reads_millis: Number(values.delay) }, PATIENT);
      return `The settings of ${name} are changed.`;
    },
  });
}

/** @param {Group} group */
export function switchProtocol(group) {
  // Local reads work with every protocol, so a switch keeps that option.
  const lost = group.options?.split(', ').filter((option) => !option.startsWith('local reads')).join(', ');
  const { request, flags } = lost ? NO_OPTIONS : { request: {}, flags: [] };
  confirm({
    title: `Switch the protocol of ${group.name}`,
    effect: 'The group keeps its keys, leases and watches. Its writes wait for a moment.'
      + (lost ? ` It loses its options (${lost}). To keep one, leave its flag out of the command.` : ''),
    verb: 'Switch protocol',
    fields: { protocol: { label: 'New protocol', options: CHOICES.filter(({ value }) => value !== group.protocol) } },
    command: ({ protocol }) => commandAt(['protocol', 'switch', protocol, ...flags], group.name),
    run: async ({ protocol }) => {
      await call('/quorate/v1/Groups/Switch', { name: group.name, protocol, ...request }, PATIENT);
      return `The group ${group.name} uses ${PROTOCOLS[protocol]} now.`;
    },
  });
}

/** @param {import('./overview.js').Node} node @param {boolean} undo */
export function drainMember(node, undo) {
  const { id, name } = node;
  confirm({
    title: undo ? `End the drain of ${name}` : `Drain the node ${name}`,
    effect: undo
      ? `${name} gets its share of the replicas again.`
      : `The leaders and replicas of ${name} move to other nodes. It stays a member, and forwards the calls of its clients.`,
    verb: undo ? 'End drain' : 'Drain node',
    command: () => commandAt(['member', 'drain', memberWord(node), ...(undo ? ['--undo'] : [])]),
    run: async () => {
      await call('/quorate/v1/Members/Drain', { member: hex(id), undo }, PATIENT);
      return undo ? `${name} may have replicas again.` : `The drain has begun. The map shows when ${name} has no vote left.`;
    },
  });
}

/** @param {import('./overview.js').Node} node */
export function replaceMember(node) {
  confirm({
    title: `Replace the member ${node.name}`,
    effect: `Do this only if the data of ${node.name} are lost or damaged. Its id ${hex(node.id)} leaves the`
      + ' cluster for good, and an empty node at the same address takes its place.',
    verb: 'Replace member',
    command: () => commandAt(['member', 'replace', memberWord(node), '--no-wait']),
    run: async () => {
      await call('/quorate/v1/Members/Replace', { member: hex(node.id) }, PATIENT);
      return `The replacement is recorded. It finishes once ${node.name} runs with an empty data directory.`;
    },
  });
}

/**
 * Breaks a lock, but removes only the holders that the user has seen.
 *
 * @param {string} group @param {import('./queues.js').Queue} lock
 */
export function breakLock(group, lock) {
  const name = argumentOf(lock.name);
  const tokens = lock.holders.map((holder) => holder.create_revision).join(', ');
  confirm({
    title: `Break the lock ${shortened(lock.name)}`,
    effect: `Guarded writes with the token ${tokens} fail from then on. The next client in the queue gets the lock.`,
    verb: 'Break lock',
    command: () => (name === undefined ? undefined : commandAt(['locks', `--break=${name}`], group)),
    run: async () => {
      const { succeeded } = await txn({
        compare: lock.holders.map(({ key, create_revision }) => ({ key, target: 'CREATE', create_revision })),
        success: lock.holders.map(({ key }) => ({ request_delete_range: { key } })),
      }, { group });
      if (!succeeded) throw new Error('the holder has changed, so the lock stays as it is. Close this and look again');
      return 'The lock is broken.';
    },
  });
}

/** @param {string} id */
export function resolveTransaction(id) {
  confirm({
    title: `Resolve the transaction ${id}`,
    effect: 'It is aborted, unless all its groups have voted for it. Its keys are unlocked.',
    verb: 'Resolve',
    command: () => commandAt(['txn', 'resolve', id]),
    run: async () => {
      const { committed } = await call('/quorate/v1/Transactions/Resolve', { id }, PATIENT);
      return committed ? 'The transaction has taken effect.' : 'The transaction is aborted.';
    },
  });
}
