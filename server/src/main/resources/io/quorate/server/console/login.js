// The login form, for a cluster with authentication.

import { Component, h } from './lib/preact.js';
import { Code, diagnose, hasCode, logIn, session } from './api.js';
import { sentence } from './format.js';
import { submitting, valueOf } from './widgets.js';

export const REGAIN_QUORUM = 'Start the nodes that are down, or repair the network. If their data are lost, see'
  + ' "A lost quorum" in docs/operations/recovery.md.';

export const LOGIN_NEEDS_QUORUM = 'A node needs a quorum to check a login, and this one has none.';

/** @typedef {{ hasExpired: boolean, onDone: () => void }} LoginProps */
/** @typedef {{ error: string }} LoginState */

/** @extends {Component<LoginProps, LoginState>} */
export class Login extends Component {
  state = { error: '' };
  fields = { name: '', password: '' };

  componentDidMount() {
    document.getElementById('name')?.focus();
  }

  async submit() {
    try {
      await logIn(this.fields.name, this.fields.password).catch(diagnose);
      this.props.onDone();
    } catch (error) {
      this.setState({ error: hasCode(error, Code.NO_QUORUM) ? `${LOGIN_NEEDS_QUORUM} ${REGAIN_QUORUM}` : sentence(error) });
    }
  }

  /** @param {'name' | 'password'} id @param {string} label @param {object} attributes */
  field(id, label, attributes) {
    const onInput = (/** @type {Event} */ event) => (this.fields[id] = valueOf(event));
    return h('label', { class: 'stacked' }, label, h('input', { id, required: true, onInput, ...attributes }));
  }

  render() {
    const isExposed = !window.isSecureContext;
    const reason = this.props.hasExpired ? 'Your login has ended. Log in again to continue.' : 'The console has the rights of your user.';
    return h('section', { id: 'login' },
      h('h2', null, 'Log in'),
      session.farewell ? h('p', { class: 'notice good', role: 'status' }, session.farewell) : h('p', null, reason),
      isExposed && h('p', { class: 'notice warn' }, 'This connection has no TLS. Your password travels in plain text.'),
      h('form', { onSubmit: submitting(() => this.submit()) },
        this.field('name', 'User', { autocomplete: 'username' }),
        this.field('password', 'Password', { type: 'password', autocomplete: 'current-password' }),
        this.state.error && h('p', { class: 'notice bad', role: 'alert' }, this.state.error),
        h('button', { type: 'submit', class: 'primary' }, 'Log in')));
  }
}
