// Asks before an action runs, and shows the command that does the same.

import { Component, h, render } from './lib/preact.js';
import { sentence, writeFailure } from './format.js';
import { commandBlock, submitting, valueOf } from './widgets.js';

/**
 * @typedef {Record<string, string>} Values by the names of the fields
 *
 * @typedef {object} Field
 * @property {string} label
 * @property {{ value: string, text: string }[]} [options] the choices; without them, the user types a text
 * @property {string} [prompt] makes the user choose. Without it, the first choice is preselected, so that must be harmless
 * @property {(values: Values) => boolean} [applies] whether the field is shown, if it depends on other fields
 * @property {{ required?: boolean, pattern?: string } & Record<string, unknown>} [attributes] of the input element
 *
 * @typedef {object} Action
 * @property {string} title
 * @property {string} effect what will happen
 * @property {string} verb the text of the button
 * @property {Record<string, Field>} [fields]
 * @property {boolean} [needsAnyField] whether one of the optional fields must be filled in
 * @property {boolean} [isReadOnly] whether a failure certainly leaves the cluster as it was
 * @property {(values: Values) => string | undefined} [command] returns undefined if no command can do it
 * @property {(values: Values, closed: AbortSignal) => Promise<import('./widgets.js').Children>} run resolves to
 *   what has happened, or to undefined if the page shows that
 */

/** A dialog with more fields than this shows them in two columns, if there is room. */
const FEW_FIELDS = 4;

/** @param {Field} field @param {string} value */
function accepts({ attributes: { required = true, pattern } = {} }, value) {
  return value === '' ? !required : pattern === undefined || new RegExp(`^(?:${pattern})$`, 'v').test(value);
}

/** @typedef {{ action: Action, close: () => void, closed: AbortSignal }} ConfirmationProps */

/** @extends {Component<ConfirmationProps>} */
class Confirmation extends Component {
  /** @type {Values} */
  values = Object.fromEntries(Object.entries(this.props.action.fields ?? {})
    .map(([name, { options, prompt }]) => [name, options && !prompt ? options[0].value : '']));
  /** @type {'asking' | 'running' | 'done' | 'failed'} */
  stage = 'asking';
  /** @type {import('./widgets.js').Children} */
  outcome = '';

  get fields() {
    return Object.entries(this.props.action.fields ?? {}).filter(([, { applies }]) => applies?.(this.values) ?? true);
  }

  /** Whether the fields give a command that runs. */
  get isComplete() {
    return this.fields.every(([name, field]) => accepts(field, this.values[name]))
      && (!this.props.action.needsAnyField || Object.values(this.values).some(Boolean));
  }

  get isOpen() {
    return this.stage === 'asking' || this.stage === 'failed';
  }

  async run() {
    if (!this.isOpen) return;
    const { action, close, closed } = this.props;
    this.show('running', 'Working…');
    try {
      const outcome = await action.run(this.values, closed);
      if (outcome === undefined) close();
      else this.show('done', outcome);
    } catch (error) {
      this.show('failed', action.isReadOnly ? sentence(error) : writeFailure(error));
    }
  }

  /** @param {Confirmation['stage']} stage @param {import('./widgets.js').Children} outcome */
  show(stage, outcome) {
    this.stage = stage;
    this.outcome = outcome;
    this.forceUpdate(() => /** @type {HTMLElement | null} */ (document.querySelector('dialog .close'))?.focus());
  }

  /** @param {string} name @param {Field} field */
  field(name, { label, options, prompt, attributes }) {
    const onInput = (/** @type {Event} */ event) => {
      this.values[name] = valueOf(event);
      this.forceUpdate();
    };
    const common = { name, value: this.values[name], required: true, disabled: !this.isOpen, onInput };
    return h('label', { class: 'stacked' }, label, options
      ? h('select', common, prompt && h('option', { value: '' }, prompt), options.map(({ value, text }) => h('option', { value }, text)))
      : h('input', { ...common, spellcheck: false, autocomplete: 'off', ...attributes }));
  }

  render() {
    const { action, close } = this.props;
    const level = { asking: '', running: 'notice', done: 'notice good', failed: 'notice bad' }[this.stage];
    return h('form', { onSubmit: submitting(() => this.run()) },
      h('h2', { id: 'dialog-title' }, action.title),
      h('p', null, action.effect),
      h('div', { class: this.fields.length > FEW_FIELDS ? 'fields' : undefined }, this.fields.map(([name, field]) => this.field(name, field))),
      action.command && (this.isComplete
        ? equivalent(action.command(this.values))
        : h('p', { class: 'hint' }, 'The same command for the command line appears when the fields are filled in.')),
      h('div', { role: 'status', class: level }, this.outcome),
      h('div', { class: 'row end' },
        h('button', { type: 'button', class: 'close', onClick: close }, this.stage === 'asking' ? 'Cancel' : 'Close'),
        this.stage !== 'done' && h('button', { type: 'submit', class: 'primary', disabled: !this.isOpen }, action.verb)));
  }
}

/** The command that does the same as an action. @param {string | undefined} command */
export function equivalent(command) {
  return command === undefined
    ? h('p', { class: 'hint' }, 'No command does the same, because the command line cannot take this name.')
    : [h('p', { class: 'hint' }, 'The same on the command line:'), commandBlock(command)];
}

/**
 * Asks the user to confirm an action. The action stays as it was shown, even if the page behind the dialog changes.
 *
 * @param {Action} action
 */
export function confirm(action) {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  const closed = new AbortController();
  dialog.setAttribute('aria-labelledby', 'dialog-title');
  dialog.addEventListener('close', () => {
    closed.abort();
    render(null, dialog);
    dialog.remove();
    dispatchEvent(new Event('refresh'));
  });
  render(h(Confirmation, { action, close: () => dialog.close(), closed: closed.signal }), dialog);
  dialog.showModal();
}
