// Shows one key, and changes it unless someone else has done so first.

import { Component, h } from './lib/preact.js';
import { range, txn } from './api.js';
import {
  arrayOf, byteBoundary, bytesOf, escapedLines, fromText, invisibleIn, shortened, textBoundary, toInput, toText, unescaped,
} from './bytes.js';
import { equivalent } from './dialog.js';
import { difference } from './difference.js';
import { download } from './download.js';
import { hex, keyCommand, number, sentence, size, some, writeFailure } from './format.js';
import { History } from './history.js';
import { indented } from './json.js';
import { Live, shown } from './live.js';
import { button, code, commandBlock, pager, submitting, valueOf } from './widgets.js';

/**
 * @typedef {import('./api.js').KeyValue & { group?: number }} KeyValue with the number of its group
 * @typedef {object} Draft
 * @property {KeyValue | undefined} base the version that the user started from
 * @property {string} text
 * @property {boolean} isEscaped
 * @property {boolean} isCrlf whether each line break of the text stands for CRLF
 * @property {boolean} isDeletion
 */

/** A longer value is shown in parts of this many characters or bytes, because the browser can take minutes to lay it out. */
const PART = 10_000;

/**
 * The most that the field for a value takes. With more, it would stop the page for seconds. The work for a line is its length times
 * its characters beyond ASCII, because the browser's time grows like that if the direction or the script keeps changing.
 */
const MOST_EDITED = { characters: 250_000, lines: 10_000, work: 300_000_000 };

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

/** @param {string} text */
function fitsField(text) {
  if (text.length > MOST_EDITED.characters) return false;
  const lines = text.split('\n');
  const work = lines.reduce((sum, line) => sum + line.length * line.replace(/\p{ASCII}+/gu, '').length, 0);
  return lines.length <= MOST_EDITED.lines && work <= MOST_EDITED.work;
}

/** @param {string} group @param {string} key @param {KeyValue | undefined} kv */
function editingInFile(group, key, kv) {
  const [read, write] = [['get', '--raw'], ['put', ...(kv?.lease ? [`--lease=${hex(kv.lease)}`] : [])]].map((words) => keyCommand(words, key, group));
  return [
    'This value is too large for the editor.',
    read && [' Save it in a file:', commandBlock(`${read} >value.bin`), 'Edit the file, and then write it:', commandBlock(`${write} <value.bin`)],
  ];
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

/** @typedef {{ bytes: string, text: string | undefined, formatted: string | undefined }} ValueProps */
/** @typedef {{ part: number, isFormatted: boolean }} ValueState */

/** @extends {Component<ValueProps, ValueState>} */
class Value extends Component {
  state = { part: 0, isFormatted: true };

  render() {
    const { bytes, text, formatted } = this.props;
    const { isFormatted } = this.state;
    const whole = (isFormatted ? formatted : undefined) ?? text ?? bytes;
    const parts = Math.max(1, Math.ceil(whole.length / PART));
    const part = Math.min(this.state.part, parts - 1);
    const [from, to] = [part, part + 1].map((each) => (text === undefined ? byteBoundary : textBoundary)(whole, each * PART));
    const turn = (/** @type {number} */ step) => () => this.setState({ part: part + step });
    return [
      h('pre', { key: part, id: 'value', tabIndex: 0 },
        part > 0 && '…', text === undefined ? escapedLines(whole.slice(from, to)) : whole.slice(from, to), to < whole.length && '…'),
      parts > 1 && pager([`Part ${number(part + 1)} of ${number(parts)} `, button('Download', () => download('value.bin', [arrayOf(bytes)]))],
        part > 0 && turn(-1), part + 1 < parts && turn(1)),
      formatted && formatted !== text && h('label', { class: 'hint' },
        h('input', { id: 'formatted', type: 'checkbox', checked: isFormatted, onChange: () => this.setState({ part: 0, isFormatted: !isFormatted }) }),
        'Format JSON'),
    ];
  }
}

/** @param {string} bytes @param {import('./widgets.js').Children} [facts] the line shown above the bytes */
export function bytesView(bytes, facts = `${size(bytes.length)}.`) {
  const text = toText(bytes);
  return [
    h('p', { class: 'hint' }, facts, text === undefined ? ' Bytes that are not visible text are written as \\xNN.' : notesOn(text)),
    h(Value, { bytes, text, formatted: text && indented(text) }),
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
  /** @type {import('./widgets.js').Children} */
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

  /** @param {Draft | undefined} draft @param {import('./widgets.js').Children} [message] */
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
      if (!fitsField(next.text)) throw new Error('the value would then be too large for the editor');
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
        h('label', { class: 'stacked' }, 'Value', h('textarea', { rows: 10, spellcheck: false, dir: draft.isEscaped ? 'ltr' : 'auto', value: draft.text, onInput })),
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
  startEdit(kv) {
    const bytes = bytesOf(kv?.value);
    // A character of a string stands for at most three bytes, so a longer value need not be converted.
    const content = bytes.length <= 3 * MOST_EDITED.characters && asText(bytes);
    if (content && fitsField(content.text)) this.edit({ base: kv, isDeletion: false, ...content });
    else this.edit(undefined, editingInFile(this.props.group, this.props.path, kv));
  }

  /** @param {KeyValue | undefined} kv */
  overview(kv) {
    const startDeletion = () => this.edit({ base: kv, isDeletion: true, ...asText('') });
    return kv
      ? [this.view, h('div', { class: 'row' }, button('Edit', () => this.startEdit(kv)), button('Delete…', startDeletion))]
      : [h('p', null, this.last ? 'This key has been deleted.' : 'This key does not exist.'), button('Create', () => this.startEdit(kv))];
  }

  render() {
    const { group, path } = this.props;
    return h('section', { id: 'key', 'aria-labelledby': 'key-title' },
      h('h2', { id: 'key-title', tabIndex: -1 }, code(shortened(path))),
      shown(this.current, ({ kv }) => [
        h('div', null, this.draft ? this.form(this.draft, kv) : this.overview(kv)),
        h('div', { role: 'status', class: this.message ? 'notice' : undefined }, this.message),
        this.last && h(History, { key: this.last.group, group, latest: this.last, isDeleted: !kv }),
      ], 'Your user may not read this key.'));
  }
}
