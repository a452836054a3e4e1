// The fields and buttons around the panels.

import { fill, find, html, setText } from './dom.js';
import { TITLES, isNote, seconds, titleOf } from './recording.js';
import { isSaved } from './session.js';

/** @import { Player } from './player.js' */
/** @import { Action, Recording, Show } from './types.js' */

/** @param {string} id */
export const element = (id) => find(id, HTMLElement);
/** @param {string} id */
export const select = (id) => find(id, HTMLSelectElement);
/** @param {string} id */
export const input = (id) => find(id, HTMLInputElement);

/**
 * Whether the user can change the run.
 * @param {Show} show
 */
export const isLive = (show) => !isSaved && show.limit > 0;

/**
 * Whether the user has changed the run.
 * @param {Show} show
 */
export const hasActions = (show) => (show.request.actions ?? []).length > 0;

/**
 * Whether the run is a seed of the simulator, and not a scene.
 * @param {Show} show
 */
export const isSeed = (show) => show.scenes.length === 0;

/**
 * Whether the user can choose between protocols.
 * @param {Show} show
 */
export const hasViews = (show) => show.recordings.length > 1 && show.captions.length === 0;

/**
 * The title of the run, which may name the protocol that is shown.
 * @param {Show} show
 * @param {string} view
 */
export const titleIn = (show, view) => show.scenes.find(({ id }) => id === show.request.scene)?.titles[view] ?? show.title;

/**
 * @param {Show} show
 * @param {string} view
 */
function showScenes(show, view) {
  const { scenes, request } = show;
  const groups = [true, false].map((isCourse) => {
    const options = scenes.filter((scene) => scene.isInCourse === isCourse).map(({ id, title }, position) => {
      const text = id === request.scene ? titleIn(show, view) : title;
      return new Option(isCourse ? `${position + 1}. ${text}` : text, id, false, id === request.scene);
    });
    return html('optgroup', { label: isCourse ? 'The course' : 'More' }, ...options);
  });
  select('scene').replaceChildren(...groups);
}

/**
 * @param {string} id
 * @param {[string, string][]} options value and text
 */
function setOptions(id, options) {
  const chosen = select(id).value;
  select(id).replaceChildren(...options.map(([value, text]) => new Option(text, value, false, value === chosen)));
}

/**
 * @param {Show} show
 * @param {(view: string) => void} choose
 */
export function showChoices(show, choose) {
  const { request, recordings } = show;
  element('scenes').hidden = isSaved || isSeed(show);
  for (const id of ['seeds', 'actions', 'help']) element(id).hidden = !isLive(show);
  element('sizes').hidden = !isLive(show) || request.scene !== 'free';
  element('save').hidden = isSaved;
  element('details').hidden = show.style !== 'PLAIN' || hasActions(show);
  element('transport').hidden = false;
  setOptions('node', recordings[0]?.nodes.map((name, node) => [String(node), name]) ?? []);
  setOptions('target', Object.entries(TITLES));
  select('nodes').value = String(request.nodes);
  input('seed').value = String(request.seed ?? '');
  element('views').hidden = !hasViews(show);
  if (!element('views').hasChildNodes()) {
    for (const view of [...Object.keys(TITLES), 'all']) {
      const button = html('button', { type: 'button', 'data-view': view }, view === 'all' ? 'All three' : titleOf(view));
      button.addEventListener('click', () => choose(view));
      element('views').append(button);
    }
  }
}

/**
 * @param {Show} show
 * @param {string} view
 */
export function showView(show, view) {
  document.title = `${titleIn(show, view)} · Quorate lab`;
  showScenes(show, view);
  for (const button of element('views').children) {
    fill(button, { 'aria-pressed': String(button.getAttribute('data-view') === view) });
  }
}

/**
 * Sets the span of the slider, and marks the faults and notes below it.
 * @param {Recording} recording
 * @param {(time: number) => void} go
 */
export function showTrack(recording, go) {
  const [from, to] = isSaved ? [recording.from, recording.to] : [0, recording.end];
  fill(input('time'), { min: from, max: to });
  const marks = recording.marks.filter((mark) => mark.at >= from && mark.at <= to);
  element('marks').replaceChildren(
    ...marks.map((mark) => {
      const label = `${seconds(mark.at)}: ${mark.text}`;
      // The keyboard reaches the marks with Page Up and Page Down, because a seed has dozens.
      const attributes = { type: 'button', tabindex: -1, title: label, 'aria-label': label };
      const button = html('button', { ...attributes, class: isNote(mark) ? 'note' : 'fault' }, isNote(mark) ? '●' : '▲');
      button.style.left = `${(100 * (mark.at - from)) / Math.max(1, to - from)}%`;
      button.addEventListener('click', () => go(mark.at));
      return button;
    }),
  );
}

/** @param {Player} player */
export function showTime(player) {
  setText(element('clock'), seconds(player.time));
  setText(element('play'), player.isPlaying ? 'Pause' : 'Play');
  input('time').value = String(player.time);
  fill(input('time'), { 'aria-valuetext': seconds(player.time), 'data-time': player.time });
  // The panels are marked busy during playback, because a screen reader could not keep up.
  fill(element('panels'), { 'aria-busy': String(player.isPlaying) });
}

/** @param {(action: Action) => void} act */
export function connectActions(act) {
  const node = () => Number(select('node').value);
  element('actions').addEventListener('submit', (event) => {
    event.preventDefault();
    act({ kind: 'put', node: node(), key: input('key').value, value: input('value').value });
  });
  element('get').addEventListener('click', () => {
    if (input('key').reportValidity()) {
      act({ kind: 'get', node: node(), key: input('key').value, level: select('level').value });
    }
  });
  element('switch').addEventListener('click', () => {
    act({ kind: 'switch', node: node(), protocol: select('target').value });
  });
  element('heal').addEventListener('click', () => act({ kind: 'heal' }));
}

/**
 * Binds keyboard shortcuts, which apply unless the focused element uses the key itself.
 * @param {Record<string, () => void>} bindings
 */
export function connectKeys(bindings) {
  document.addEventListener('keydown', (event) => {
    const binding = bindings[event.key];
    if (!binding || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    const owners = event.key === ' ' ? 'input:not([type=range]), select, button, summary' : 'input:not([type=checkbox], [type=range]), select';
    if (event.target instanceof Element && event.target.matches(owners)) return;
    event.preventDefault();
    binding();
  });
}
