// Polls that reload data periodically, and track whether the data are current.

import { Component, h } from './lib/preact.js';
import { Code, hasCode, isRefusal, session } from './api.js';
import { clock, sentence } from './format.js';

/** Data count as old if their next load is this late. */
const GRACE_MILLIS = 4000;

/** The least time between two loads. */
const PAUSE_MILLIS = 200;

/** The time until a denied call is repeated. Each denial can be a line in the audit log. */
export const DENIED_MILLIS = 60_000;

const GUARD_MILLIS = 2000;

/** @template T */
export class Poll {
  /** @type {T | undefined} the last result, also after an error other than a refusal */
  data;
  /** @type {unknown} */
  error;
  /** When the load of the data began. */
  at = 0;

  #load;
  #millis;
  #onChange;
  #stopped = new AbortController();
  #isWanted = false;
  #wake = () => {};

  /** @param {(signal: AbortSignal) => Promise<T>} load @param {number} millis @param {() => void} onChange */
  constructor(load, millis, onChange) {
    this.#load = load;
    this.#millis = millis;
    this.#onChange = onChange;
  }

  get isCurrent() {
    return !this.error && Date.now() - this.at < this.#millis + GRACE_MILLIS;
  }

  /** Loads until {@link stop}. It pauses in a hidden tab, and during a login. The event `refresh` ends its wait. */
  async start() {
    const { signal } = this.#stopped;
    document.addEventListener('visibilitychange', () => this.refresh(), { signal });
    addEventListener('refresh', () => this.refresh(), { signal });
    while (!signal.aborted) {
      this.#isWanted = false;
      if (!document.hidden && !session.needsLogin) await this.#loadOnce(signal);
      await new Promise((done) => setTimeout(done, PAUSE_MILLIS));
      if (!this.#isWanted) {
        await new Promise((done) => {
          this.#wake = () => done(undefined);
          setTimeout(done, hasCode(this.error, Code.PERMISSION_DENIED) ? DENIED_MILLIS : this.#millis - PAUSE_MILLIS);
        });
      }
    }
  }

  /** @param {AbortSignal} signal */
  async #loadOnce(signal) {
    const began = Date.now();
    try {
      this.data = await this.#load(signal);
      this.error = undefined;
      this.at = began;
    } catch (error) {
      this.error = error;
      if (isRefusal(error) && this.data !== undefined) {
        this.data = undefined;
        session.onRefused();
      }
    }
    if (!signal.aborted) this.#onChange();
  }

  refresh() {
    this.#isWanted = true;
    this.#wake();
  }

  stop() {
    this.#stopped.abort();
  }
}

/**
 * A component whose polls run while it is on the page.
 *
 * @template P
 * @extends {Component<P>}
 */
export class Live extends Component {
  /** @type {{ start(): unknown, stop(): void, refresh(): void }[]} */
  #polls = [];

  /** @template T @param {number} millis @param {(signal: AbortSignal) => Promise<T>} load */
  poll(millis, load) {
    const poll = new Poll(load, millis, () => this.forceUpdate());
    this.#polls.push(poll);
    return poll;
  }

  /**
   * Keeps checking the user's right to data that are loaded only once, and calls `forget` if the check is refused.
   *
   * @param {(signal: AbortSignal) => Promise<unknown> | false} check a cheap call that needs the same right; false without data
   * @param {(refusal: unknown) => void} forget
   */
  guard(check, forget) {
    this.poll(GUARD_MILLIS, async (signal) => {
      try {
        await check(signal);
      } catch (error) {
        if (isRefusal(error)) forget(error);
      }
    });
  }

  refresh() {
    this.#polls.forEach((poll) => poll.refresh());
  }

  componentDidMount() {
    this.#polls.forEach((poll) => poll.start());
  }

  componentWillUnmount() {
    this.#polls.forEach((poll) => poll.stop());
  }

  /** @returns {import('./lib/preact.js').ComponentChildren} */
  render() {
    return null;
  }
}

/**
 * Shows the data of a poll. Old data are marked with their time.
 *
 * @template T
 * @param {Poll<T>} poll
 * @param {(data: T) => import('./lib/preact.js').ComponentChildren} show
 * @param {import('./lib/preact.js').ComponentChildren} [denied] what to say to a user without the rights
 */
export function shown(poll, show, denied = 'Your user may not see this.') {
  const { data, error } = poll;
  if (hasCode(error, Code.PERMISSION_DENIED)) return h('div', { class: 'empty' }, denied);
  if (data === undefined) {
    return error ? h('p', { class: 'notice bad' }, sentence(error)) : h('p', { class: 'empty' }, 'Loading…');
  }
  const why = error ? sentence(error) : 'Waiting for an answer.';
  return h('div', { class: poll.isCurrent ? 'current' : 'old' },
    !poll.isCurrent && h('p', { class: 'notice age' }, h('strong', null, `Not current: as of ${clock(poll.at)}. `), why),
    h('div', { class: 'data' }, show(data)));
}
