// The versions of a key, back to its creation or to the last compaction.

import { Component, h } from './lib/preact.js';
import { Code, hasCode, range } from './api.js';
import { bytesOf, lengthOf } from './bytes.js';
import { difference, withoutDifference } from './difference.js';
import { sentence, size } from './format.js';
import { restoreVersion } from './key-actions.js';
import { button } from './widgets.js';

/** @typedef {import('./api.js').KeyValue} KeyValue */

const STEP = 5;

/** @typedef {{ group: string, latest: import('./editor.js').KeyValue, isDeleted: boolean }} HistoryProps */

/** @extends {Component<HistoryProps>} */
export class History extends Component {
  /** @type {KeyValue[]} the newest first; one more than is shown, to compare with */
  versions = [];
  wanted = STEP;
  isCompacted = false;
  isLoading = false;
  /** @type {unknown} */
  error;
  /** @type {{ kv: KeyValue, changes: import('./widgets.js').Children }[]} drawn once for each load, because values can be large */
  items = [];

  componentDidMount() {
    this.load();
  }

  componentDidUpdate() {
    if (!this.error && this.versions[0]?.mod_revision !== this.props.latest.mod_revision) this.load();
  }

  /** @param {KeyValue} kv @returns {Promise<KeyValue | undefined>} the previous version; undefined if it is compacted */
  async before({ key, mod_revision }) {
    const known = this.versions.findIndex((each) => each.mod_revision === mod_revision);
    if (known >= 0 && this.versions[known + 1]) return this.versions[known + 1];
    try {
      return (await range({ key, revision: String(BigInt(mod_revision) - 1n) }, { group: this.props.group })).kvs?.[0];
    } catch (error) {
      if (hasCode(error, Code.OUT_OF_RANGE)) return undefined;
      throw error;
    }
  }

  async load() {
    if (this.isLoading) return;
    this.isLoading = true;
    try {
      const versions = [this.props.latest];
      let isCompacted = false;
      while (!isCompacted && versions.length <= this.wanted && versions[versions.length - 1].version !== '1') {
        const earlier = await this.before(versions[versions.length - 1]);
        if (earlier) versions.push(earlier);
        else isCompacted = true;
      }
      Object.assign(this, { versions, isCompacted, error: undefined });
      this.items = versions.slice(0, this.wanted).map((kv, index) => ({ kv, changes: changesOf(kv, versions[index + 1]) }));
    } catch (error) {
      this.error = error;
    }
    this.isLoading = false;
    this.forceUpdate();
  }

  /** @param {KeyValue} kv */
  heading(kv) {
    const { group, latest, isDeleted } = this.props;
    const restore = () => restoreVersion(group, kv, isDeleted ? undefined : latest, latest.group);
    return h('div', { class: 'row' },
      h('strong', null, `Version ${kv.version}`),
      h('span', { class: 'hint' }, `revision ${kv.mod_revision}, ${size(lengthOf(kv.value))}`),
      (isDeleted || kv.mod_revision !== latest.mod_revision) && button('Restore…', restore, `version ${kv.version}`));
  }

  render() {
    const more = () => {
      this.wanted += 4 * STEP;
      this.load();
    };
    const hasMore = this.versions.length > this.wanted;
    return h('div', { id: 'history' },
      h('h3', null, 'History'),
      h('ol', null, this.items.map(({ kv, changes }) => h('li', { key: kv.mod_revision }, this.heading(kv), changes))),
      this.error
        ? h('p', { class: 'notice bad' }, sentence(this.error), ' ', button('Try again', () => this.load()))
        : hasMore && button('Show older versions', more),
      !hasMore && this.isCompacted && h('p', { class: 'hint' }, 'Older versions have been compacted.'));
  }
}

/** @param {KeyValue} kv @param {KeyValue | undefined} earlier */
function changesOf(kv, earlier) {
  const value = bytesOf(kv.value);
  return earlier || kv.version === '1' ? difference(earlier && bytesOf(earlier.value), value) : withoutDifference(value);
}
