// The view of the zones, of the moves under way, and of the nodes of each group.

import { h } from './lib/preact.js';
import { commandAt, counted, hex, some } from './format.js';
import { grid, legend } from './grid.js';
import { Live, shown } from './live.js';
import { hasReplica } from './overview.js';
import { isMoving, loadChanges, zoneName, zonesOf } from './placement.js';
import { PagedTable, badge, button, commandBlock, empty, numberedPager, pageStart, section, valueOf } from './widgets.js';

/**
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {import('./placement.js').Placed} Placed
 * @typedef {{ value: string, text: string, covers: (group: Placed) => boolean }} Choice
 */

const PAGE = 25;

/** The sets of groups that the grid can show. @param {Changes} changes @returns {Choice[]} */
function choicesOf(changes) {
  const down = changes.nodes.filter((node) => !node.is_up).map((node) => node.id);
  /** @type {Choice[]} */
  const general = [
    { value: '', text: 'all groups', covers: () => true },
    { value: 'moving', text: 'groups that move', covers: isMoving },
    { value: 'down', text: 'groups with a voter that is down', covers: ({ voters }) => voters.some((id) => down.includes(id)) },
  ];
  return [
    ...general,
    ...zonesOf(changes).filter(({ zone }) => zone).map(({ zone }) => /** @type {Choice} */ ({
      value: `zone ${zone}`, text: `groups that need zone ${zoneName(zone)}`, covers: (group) => group.neededZones.includes(zone),
    })),
    ...changes.nodes.map(({ id, name }) => /** @type {Choice} */ ({
      value: `node ${id}`, text: `groups on ${name}`, covers: (group) => hasReplica(group, id),
    })),
  ];
}

/** @param {Changes} changes @param {(choice: string) => void} choose */
function zoneCards(changes, choose) {
  const zones = zonesOf(changes);
  if (zones.every(({ zone }) => !zone)) {
    return empty('No node has a zone. Start each node with --zone NAME, and the voters of a placed group spread over the zones.');
  }
  return h('ul', { class: 'cards' }, zones.map(({ zone, nodes, dependents, exposed }) => {
    const down = nodes.filter((node) => !node.is_up).map((node) => node.name);
    const verdict = [
      dependents.length + exposed.length === 0 && h('p', null, badge('good', 'All groups would survive its loss')),
      dependents.length > 0 && [
        h('p', null, badge('warn', `${counted(dependents.length, 'group')} would not survive its loss`)),
        h('p', null, some(dependents), ' ', button('Show', () => choose(`zone ${zone}`), `the groups that need ${zoneName(zone)}`)),
      ],
      exposed.length > 0 && [
        h('p', null, badge('warn', `Other nodes are down, so ${counted(exposed.length, 'group')} would not survive its loss now`)),
        h('p', null, some(exposed)),
      ],
    ];
    return h('li', { key: zone },
      h('h3', null, zoneName(zone)),
      h('p', { class: 'hint' }, `${counted(nodes.length, 'node')}: ${some(nodes.map((node) => node.name))}`),
      down.length > 0 && h('p', null, badge('bad', `${down.length} down`), ` ${some(down)}`),
      zone ? verdict : h('p', null, 'Start these nodes with --zone NAME.'));
  }));
}

/** @param {Changes} changes */
function moveTable({ nodes, groups, placed }) {
  const steps = new Map(groups.map(({ group, description }) => [group, description]));
  const names = (/** @type {string[]} */ ids) =>
    ids.map((id) => nodes.find((node) => node.id === id)?.name ?? hex(id)).join(', ') || '–';
  const rows = [...placed.values()].filter(isMoving).map(({ name, losing, gaining }) =>
    ({ key: name, cells: [name, names(losing), names(gaining), steps.get(name)] }));
  return rows.length ? h(PagedTable, { size: 5, headings: ['Group', 'From', 'To', 'State'], rows }) : empty('No replica is moving.');
}

function withoutPlacement() {
  return [
    h('p', null, 'Each node has a replica of each group. The map appears when a node has a zone, or a group has a number of replicas:'),
    commandBlock(commandAt(['group', 'create', 'NAME', '--replicas', '3'])),
  ];
}

/** @typedef {{ overview: import('./live.js').Poll<import('./overview.js').Overview> }} MapViewProps */

/** @extends {Live<MapViewProps>} */
export class MapView extends Live {
  changes = this.poll(2000, loadChanges);
  shows = { filter: '', choice: '', first: 0 };

  /** @param {Partial<MapView['shows']>} change */
  show(change) {
    this.shows = { ...this.shows, first: 0, ...change };
    this.forceUpdate();
  }

  /** @param {string} choice */
  reveal(choice) {
    this.show({ filter: '', choice });
    document.getElementById('choice')?.focus();
  }

  /** @param {Changes} changes */
  map(changes) {
    const { filter } = this.shows;
    const choices = choicesOf(changes);
    // The chosen node or zone may have left the cluster.
    const choice = choices.find(({ value }) => value === this.shows.choice) ?? choices[0];
    const groups = [...changes.placed.values()].filter((group) => group.name.includes(filter) && choice.covers(group));
    const first = pageStart(this.shows.first, PAGE, groups.length);
    const leaders = new Map(this.props.overview.data?.groups.map((group) => [group.name, group.leader_node_id]));
    const onInput = (/** @type {Event} */ event) => this.show({ filter: valueOf(event) });
    const onChange = (/** @type {Event} */ event) => this.show({ choice: valueOf(event) });
    return [
      h('div', { class: 'row choices' },
        h('label', null, 'Show', h('select', { id: 'choice', value: choice.value, onChange },
          choices.map(({ value, text }) => h('option', { key: value, value }, text)))),
        h('label', null, 'Filter by name', h('input', { type: 'search', value: filter, onInput })),
        legend()),
      groups.length ? grid(changes, groups.slice(first, first + PAGE), leaders) : empty('There is no such group.'),
      numberedPager(first, PAGE, groups.length, (to) => this.show({ first: to })),
    ];
  }

  render() {
    const { changes } = this;
    if (!changes.data?.placed.size) {
      return section('map', 'Groups and nodes', shown(changes, withoutPlacement, 'Only the role root may see the map.'));
    }
    // The moves come last, because their number changes all the time, and the grid should stay in its place.
    return [
      section('zones', 'Zones', shown(changes, (data) => zoneCards(data, (choice) => this.reveal(choice)))),
      section('map', 'Groups and nodes', shown(changes, (data) => this.map(data))),
      section('moves', 'Moves under way', shown(changes, moveTable)),
    ];
  }
}
