// Shows one key, and changes it unless someone else has done so first.

import { Component, h } from './lib/preact.js';
import { range, txn } from './api.js';
import { bytesOf, escapedLines, fromText, invisibleIn, shortened, textBoundary, toInput, toText, unescaped } from './bytes.js';
import { equivalent } from './dialog.js';
import { difference } from './difference.js';
import { hex, keyCommand, sentence, size, some, writeFailure } from './format.js';
import { History } from './history.js';
import { indented } from './json.js';
import { Live, shown } from './live.js';
import { button, code, submitting, valueOf } from './widgets.js';

/**
 * @typedef {import('./api.js').KeyValue & { group?: number }} KeyValue with the number of its group
 * @typedef {object} Draft
 * @property {KeyValue | undefined} base the version that the user started from
 * @property {string} text
 * @property {boolean} isEscaped
 * @property {boolean} isCrlf whether each line break of the text stands for CRLF
 * @property {boolean} isDeletion
 */

/** A value longer than this is shown in full only on request, because the browser takes seconds to lay it out. */
const SHOWN_CHARACTERS = 10_000;

/** @type {Map<string, Draft>} the edits that are neither saved nor cancelled, by group and key */
let drafts = new Map();

export function forgetDrafts() {
  drafts = new Map();
}

/** @param {import('./api.js').Header} header @param {import('./api.js').Range | undefined} found @returns {KeyValue | undefined} */
function versionIn(header, found) {
  return found?.kvs && { ...found.kvs[0], group: header.group };
}

/**
 * Whether two versions of a key are the same. A group that is created again repeats revisions, but has a different number.
 *
 * @param {KeyValue | undefined} one @param {KeyValue | undefined} other
 */
function isSame(one, other) {
  return one?.mod_revision === other?.mod_revision && one?.group === other?.group;
}

/** A text field turns CRLF into LF, so a value with both kinds of line break needs escapes. @param {string} bytes */
function asText(bytes) {
  const isCrlf = bytes.includes('\r\n') && !/(?<!\r)\n/.test(bytes);
  const text = toInput(isCrlf ? bytes.replaceAll('\r\n', '\n') : bytes);
  return { text: text ?? escapedLines(bytes), isEscaped: text === undefined, isCrlf };
}

/** @param {Draft} draft */
function bytesIn({ text, isEscaped, isCrlf }) {
  return isEscaped ? unescaped(text) : fromText(isCrlf ? text.replaceAll('\n', '\r\n') : text);
}

/** What a reader cannot see in a text. @param {string} text */
function notesOn(text) {
  const invisible = invisibleIn(text);
  return [
    text.includes('\r') && (/(?<!\r)\n/.test(text) ? ' Some lines end with CRLF.' : ' Lines end with CRLF.'),
    invisible.length > 0 && ` It contains the invisible ${some(invisible)}.`,
  ];
}

/** @typedef {{ stored: string, formatted: string | undefined }} ValueProps */
/** @typedef {{ isWhole: boolean, isFormatted: boolean }} ValueState */

/** @extends {Component<ValueProps, ValueState>} */
class Value extends Component {
  state = { isWhole: false, isFormatted: true };

  render() {
    const { stored, formatted } = this.props;
    const { isFormatted } = this.state;
    const text = isFormatted ? formatted ?? stored : stored;
    const isCut = !this.state.isWhole && text.length > SHOWN_CHARACTERS;
    return [
      h('pre', { id: 'value', tabIndex: 0 }, isCut ? `${text.slice(0, textBoundary(text, SHOWN_CHARACTERS))}…` : text),
      isCut && h('p', { class: 'hint' }, 'This is the beginning. ', button('Show all', () => this.setState({ isWhole: true }))),
      formatted && formatted !== stored && h('label', { class: 'hint' },
        h('input', { id: 'formatted', type: 'checkbox', checked: isFormatted, onChange: () => this.setState({ isFormatted: !isFormatted }) }),
        'Format JSON'),
    ];
  }
}

/** @param {string} bytes @param {import('./widgets.js').Children} [facts] the line shown above the bytes */
export function bytesView(bytes, facts = `${size(bytes.length)}.`) {
  const text = toText(bytes);
  return [
    h('p', { class: 'hint' }, facts, text === undefined ? ' Bytes that are not visible text are written as \\xNN.' : notesOn(text)),
    h(Value, { stored: text ?? escapedLines(bytes), formatted: text && indented(text) }),
  ];
}

/** @param {KeyValue} kv */
function valueView(kv) {
  const bytes = bytesOf(kv.value);
  return bytesView(bytes, [
    `Version ${kv.version}, ${size(bytes.length)}. Created at revision ${kv.create_revision}, changed at ${kv.mod_revision}.`,
    kv.lease && [' Lease ', code(hex(kv.lease)), '.'],
  ]);
}

/** @typedef {{ group: string, path: string, revision: string, changed: string | undefined }} EditorProps */

/** @extends {Live<EditorProps>} */
export class Editor extends Live {
  /** The drafts of the user who opened this editor, even if a write ends after another user has logged in. */
  drafts = drafts;
  id = JSON.stringify([this.props.group, this.props.path]);
  draft = this.drafts.get(this.id);
  /** @type {KeyValue | undefined} the last version that was seen, also after a deletion */
  last;
  /** @type {import('./widgets.js').Children} the view of `last`, drawn once because it can be large */
  view;
  message = this.draft ? 'This is your earlier edit. It is not saved yet.' : '';
  isSaving = false;

  current = this.poll(2000, async (signal) => {
    const { revision } = this.props;
    const { kv, group } = await this.read({}, signal);
    if (this.last?.group !== group) this.last = undefined;
    if (kv && !isSame(kv, this.last)) {
      this.last = kv;
      this.view = valueView(kv);
    } else if (!this.last && revision) {
      // After a compaction, the key has no history to show.
      this.last = (await this.read({ revision }, signal).catch(() => undefined))?.kv;
    }
    return { kv };
  });

  /** @param {object} request @param {AbortSignal} [signal] */
  async read(request, signal) {
    const found = await range({ key: btoa(this.props.path), ...request }, { group: this.props.group, signal });
    return { kv: versionIn(found.header, found), group: found.header.group };
  }

  componentDidMount() {
    super.componentDidMount();
    this.focus('h2');
  }

  /** @param {Editor['props']} before */
  componentDidUpdate(before) {
    if (this.props.changed && before.changed !== this.props.changed) this.refresh();
  }

  /** @param {string} selector */
  focus(selector) {
    /** @type {HTMLElement | null} */ (document.querySelector(`#key ${selector}`))?.focus();
  }

  /** @param {Draft | undefined} draft @param {string} [message] */
  edit(draft, message = '') {
    if (!draft) this.drafts.delete(this.id);
    else if (this.drafts.has(this.id)) this.drafts.set(this.id, draft);
    this.draft = draft;
    this.message = message;
    this.forceUpdate(() => this.focus(draft ? 'form :is(textarea, .cancel)' : 'h2'));
  }

  /** @param {Draft} draft @param {KeyValue | undefined} expected the version to replace */
  async save(draft, expected) {
    if (this.isSaving) return;
    const key = btoa(this.props.path);
    this.isSaving = true;
    try {
      const write = draft.isDeletion
        ? { request_delete_range: { key } }
        : { request_put: { key, value: btoa(bytesIn(draft)), ignore_lease: Boolean(expected?.lease) } };
      // A transaction cannot compare the number of its group, so a read does that first.
      const { kv } = await this.read({});
      const result = isSame(kv, expected) && await txn({
        compare: [{ key, target: 'MOD', mod_revision: expected?.mod_revision ?? '0' }],
        success: [write],
        failure: [{ request_range: { key } }],
      }, { group: this.props.group });
      if (result && result.succeeded) {
        this.edit(undefined, `${draft.isDeletion ? 'Deleted' : 'Saved'} at revision ${result.header.revision}.`);
      } else {
        this.current.data = { kv: result ? versionIn(result.header, result.responses?.[0].response_range) : kv };
        this.edit(draft, 'Your change was refused, because the key has changed.');
      }
    } catch (error) {
      this.edit(draft, writeFailure(error));
    }
    this.isSaving = false;
    this.refresh();
  }

  /** @param {Draft} draft */
  toggleEscapes(draft) {
    try {
      const bytes = bytesIn(draft);
      const next = draft.isEscaped ? asText(bytes) : { text: escapedLines(bytes), isEscaped: true };
      this.edit({ ...draft, ...next }, draft.isEscaped && next.isEscaped ? 'These bytes are not plain text.' : '');
    } catch (error) {
      this.edit(draft, sentence(error));
    }
  }

  /** @param {Draft} draft @param {KeyValue | undefined} kv */
  conflict(draft, kv) {
    return h('div', { id: 'conflict', class: 'notice warn', role: 'alert' },
      h('p', null, h('strong', null, kv
        ? `Someone else has written this key at revision ${kv.mod_revision}.`
        : 'Someone else has deleted this key.')),
      kv && difference(draft.base && bytesOf(draft.base.value), bytesOf(kv.value)),
      button(draft.isDeletion ? 'Delete it anyway' : 'Overwrite their change', () => this.save(draft, kv)));
  }

  /** @param {Draft} draft @param {KeyValue | undefined} kv */
  form(draft, kv) {
    const onInput = (/** @type {Event} */ event) => {
      draft.text = valueOf(event);
      this.drafts.set(this.id, draft);
    };
    return h('form', { onSubmit: submitting(() => this.save(draft, draft.base)) },
      draft.isDeletion ? [h('p', null, 'Delete this key?'), equivalent(keyCommand(['del'], this.props.path, this.props.group))] : [
        h('label', { class: 'stacked' }, 'Value', h('textarea', { rows: 10, spellcheck: false, value: draft.text, onInput })),
        h('label', null,
          h('input', { type: 'checkbox', checked: draft.isEscaped, onChange: () => this.toggleEscapes(draft) }),
          'Write bytes as \\xNN'),
      ],
      h('div', { class: 'row' },
        h('button', { type: 'submit', class: 'primary' }, draft.isDeletion ? 'Delete key' : 'Save'),
        h('button', { type: 'button', class: 'cancel', onClick: () => this.edit(undefined) }, 'Cancel')),
      // The conflict notice goes below the buttons, so that it does not appear under a click that was meant for them.
      !this.isSaving && !isSame(kv, draft.base) && this.conflict(draft, kv));
  }

  /** @param {KeyValue | undefined} kv */
  overview(kv) {
    const start = (/** @type {boolean} */ isDeletion) => () =>
      this.edit({ base: kv, isDeletion, ...asText(bytesOf(kv?.value)) });
    return kv
      ? [this.view, h('div', { class: 'row' }, button('Edit', start(false)), button('Delete…', start(true)))]
      : [h('p', null, this.last ? 'This key has been deleted.' : 'This key does not exist.'), button('Create', start(false))];
  }

  render() {
    const { group, path } = this.props;
    return h('section', { id: 'key', 'aria-labelledby': 'key-title' },
      h('h2', { id: 'key-title', tabIndex: -1 }, code(shortened(path))),
      shown(this.current, ({ kv }) => [
        h('div', null, this.draft ? this.form(this.draft, kv) : this.overview(kv)),
        h('p', { role: 'status', class: this.message && 'notice' }, this.message),
        this.last && h(History, { key: this.last.group, group, latest: this.last, isDeleted: !kv }),
      ], 'Your user may not read this key.'));
  }
}
