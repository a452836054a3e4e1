// The latest changes below a prefix, from a watch.

import { isRefusal, session, stream } from './api.js';
import { below, bytesOf } from './bytes.js';
import { DENIED_MILLIS } from './live.js';

/** @typedef {{ key: string, revision: string, isDeletion: boolean, at: number }} Change */

export const KEPT = 12;
const RETRY_MILLIS = 2000;

/** The feed pauses if it receives more characters than this in a second, so that the page stays usable. */
const BUDGET = 4_000_000;

export class Feed {
  /** @type {Change[]} the newest first */
  changes = [];
  isLive = false;
  /** Whether changes may be missing, because the watch was interrupted. */
  hasGaps = false;

  #stopped = new AbortController();
  #isDenied = false;
  #group;
  #prefix;
  #onChange;

  /** @param {string} group @param {string} prefix @param {() => void} onChange */
  constructor(group, prefix, onChange) {
    this.#group = group;
    this.#prefix = prefix;
    this.#onChange = onChange;
  }

  /** A hidden tab ends its watch, because a browser has only six connections to a node. */
  async start() {
    while (!this.#stopped.signal.aborted) {
      const ended = new AbortController();
      const signal = AbortSignal.any([ended.signal, this.#stopped.signal]);
      document.addEventListener('visibilitychange', () => ended.abort(), { signal });
      // The list beside the feed gets the same errors, and shows them.
      if (!document.hidden && !session.needsLogin) await this.#watch(signal).catch((error) => this.#onError(error));
      ended.abort();
      this.hasGaps ||= this.isLive;
      this.isLive = false;
      await new Promise((done) => setTimeout(done, this.#isDenied ? DENIED_MILLIS : RETRY_MILLIS));
    }
  }

  /** @param {unknown} error */
  #onError(error) {
    if (this.changes.length > 0 && (this.#isDenied || isRefusal(error))) {
      this.changes = [];
      this.#onChange();
    }
  }

  /** @param {AbortSignal} signal */
  async #watch(signal) {
    let rest = '';
    let [second, spent] = [0, 0];
    const request = { create_request: { ...below(this.#prefix), fragment: true } };
    for await (const piece of stream('/v3/watch', request, this.#group, signal)) {
      const now = Math.floor(Date.now() / 1000);
      [second, spent] = [now, (now === second ? spent : rest.length) + piece.length];
      if (spent > BUDGET) return;
      const lines = piece.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      lines.forEach((line) => this.#take(JSON.parse(line)));
    }
  }

  /**
   * @param {{ result?: { canceled?: boolean, cancel_reason?: string,
   *   events?: { type?: string, kv: import('./api.js').KeyValue }[] } }} message
   */
  #take({ result }) {
    this.#isDenied = result?.cancel_reason?.includes('permission denied') ?? false;
    if (!result || result.canceled) throw new Error('the watch has ended');
    const latest = (result.events ?? []).slice(-KEPT).reverse().map(({ type, kv }) =>
      ({ key: bytesOf(kv.key), revision: kv.mod_revision, isDeletion: type === 'DELETE', at: Date.now() }));
    this.changes = [...latest, ...this.changes].slice(0, KEPT);
    this.isLive = true;
    this.#onChange();
  }

  stop() {
    this.#stopped.abort();
  }
}
