// Connects the controls, the player and the panels to the run that is loaded.

import { addressOf, readAddress } from './address.js';
import {
  connectActions, connectKeys, element, hasActions, hasViews, input, isLive, isSeed, select, showChoices, showTime,
  showTrack, showView,
} from './controls.js';
import { fill, setText } from './dom.js';
import { Guide } from './guide.js';
import { Panel } from './panel.js';
import { Player } from './player.js';
import { markWrongAnswers, seconds } from './recording.js';
import { isSaved, run, save } from './session.js';

/** @import { Place } from './address.js' */
/** @import { Action, RunRequest, Show } from './types.js' */

/** How far a run reaches beyond an action or an extension, in microseconds. */
const AHEAD = 8_000_000;

/** How far the part of a seed begins before a time that the user has chosen, in microseconds. */
const LEAD_IN = 20_000;

/** How often the address follows the time, in milliseconds. Browsers limit such changes. */
const ADDRESS_PERIOD = 400;

/** @type {Show | undefined} */
let show;
/** @type {RunRequest} The request for the loaded run, without the defaults that the server has added. */
let asked = {};
/** @type {ReturnType<typeof setTimeout> | undefined} */
let addressTimer;
/** Whether the address names a run that could not be shown. It then stays, so that the user can correct it or try again. */
let isAddressPending = false;
let view = '';
/** The view that the user has chosen last. A new scene begins with it, if it can. */
let preferredView = '';
/** The position of the panel that a small screen was last scrolled to. */
let revealed = 0;
/** @type {Panel[]} */
let panels = [];
/** @type {Guide | undefined} */
let guide;
let layout = '';
/** Whether the user has asked for everything that a plain scene leaves out. */
let wantsDetails = false;
let queue = Promise.resolve();
let waiting = 0;

const player = new Player(draw, () => enqueue(playOn));
/** A phone, upright or on its side. lab.css has the same query. */
const narrow = matchMedia('(max-width: 620px), (max-height: 480px)');

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Runs tasks one after the other, because each builds on the run that the one before has loaded.
 * @param {() => Promise<void>} task
 */
function enqueue(task) {
  waiting++;
  showStatus();
  queue = queue
    .then(() => {
      element('error').hidden = true;
      return task();
    })
    .catch((/** @type {unknown} */ error) => {
      player.pause();
      if (show) {
        showChoices(show, prefer);
        showView(show, view);
      }
      setText(element('error'), messageOf(error));
      element('error').hidden = false;
    })
    .finally(() => {
      waiting--;
      keepAddress();
      showStatus();
    });
}

function showStatus() {
  const part = show?.recordings[0];
  const isPart = part && (part.from > 0 || part.to < part.end);
  const span = isPart ? `${seconds(part.from)} to ${seconds(part.to)} of ${seconds(part.end)}` : '';
  const idle = isPart ? `${isSaved ? 'This file holds' : 'Loaded:'} ${span}. The counts cover this part.` : '';
  const isOver = show && player.time >= player.to && !canContinue();
  setText(element('status'), waiting > 0 && !isSaved ? 'Running the simulator…' : isOver && !isPart ? 'The run ends here.' : idle);
  fill(document.body, { 'data-busy': String(waiting > 0) });
}

function draw() {
  if (!show) return;
  guide?.draw(player.time, player.isPlaying, hasUnseenRun());
  panels.forEach((panel) => {
    panel.remark = guide?.remarkOn(panel.recording, player.time) ?? '';
    panel.draw(player.time);
  });
  showTime(player);
  addressTimer ??= setTimeout(keepAddress, ADDRESS_PERIOD);
  showStatus();
}

/** Gives the panels and the player the recordings of the chosen view. */
function arrange() {
  if (!show) return;
  const recordings = show.recordings.filter((each) => view === 'all' || each.protocol === view);
  const { captions, delay, showsRoundTrips } = show;
  const size = narrow.matches || recordings.length > 2 ? 'small' : recordings.length > 1 ? 'medium' : 'large';
  const actions = isLive(show) ? { act } : {};
  // A user's action ends the scene's notes, so the user needs the other controls.
  const style = show.style === 'PLAIN' && (wantsDetails || hasActions(show)) ? 'FULL' : show.style;
  const clusters = recordings.map((each) => [each.protocol, each.nodes, each.groups]);
  const wanted = JSON.stringify([show.request.scene, size, clusters]);
  if (wanted !== layout) {
    layout = wanted;
    const pause = () => player.pause();
    panels = recordings.map((each, position) =>
      new Panel(each, { delay, showsRoundTrips, size, caption: captions[position] ?? '', pause, ...actions }));
    fill(element('panels'), { 'data-panels': recordings.length });
    element('panels').replaceChildren(...panels.map((panel) => panel.element));
  }
  const detail = { heartbeats: input('heartbeats').checked, upkeep: input('upkeep').checked };
  recordings.forEach((each, position) => panels[position]?.update(each, detail, style));
  player.load(recordings, detail);
  guide = new Guide(show, recordings, view);
  fill(document.body, { 'data-guided': String(guide.hasStops), 'data-style': style });
  fill(element('details'), { 'aria-pressed': String(wantsDetails) });
  showView(show, view);
  if (recordings[0]) showTrack(recordings[0], go);
}

/** @param {string} chosen */
function choose(chosen) {
  view = chosen;
  arrange();
  draw();
  keepAddress();
}

/** @param {string} chosen */
function prefer(chosen) {
  if (show?.view !== 'all') preferredView = chosen;
  choose(chosen);
}

/**
 * A comparison begins with all its runs. A plain scene hides the choice, so it has one run.
 * @param {Show} loaded
 */
function firstViewOf(loaded) {
  const isOffered = hasViews(loaded) && loaded.view !== 'all' && !(preferredView === 'all' && loaded.style === 'PLAIN');
  return (isOffered && preferredView) || loaded.view;
}

/** @param {RunRequest} request */
async function load(request) {
  const loaded = await run(request);
  if (!show || loaded.request.scene !== show.request.scene) view = firstViewOf(loaded);
  show = loaded;
  asked = isSaved ? { scene: loaded.request.scene } : { ...request, scene: loaded.request.scene };
  if (show.captions.length > 0) markWrongAnswers(show.recordings);
  showChoices(show, prefer);
  arrange();
}

/** The address of what the page shows. */
function currentAddress() {
  return addressOf({ request: asked, view: show && hasViews(show) ? view : undefined, time: player.goal });
}

/** Brings the address up to date, unless the page is about to show another run. */
function keepAddress() {
  clearTimeout(addressTimer);
  addressTimer = undefined;
  if (!show || waiting > 0 || isAddressPending) return;
  if (location.hash !== currentAddress()) history.replaceState(null, '', currentAddress());
}

/**
 * Begins a run as a new entry of the browser's history, so that Back returns to the present one.
 * @param {RunRequest} request
 */
function visit(request) {
  player.pause();
  keepAddress();
  history.pushState(null, '', addressOf({ request }));
  enqueue(async () => {
    await load(request);
    isAddressPending = false;
    player.seek(player.from);
    if (narrow.matches) scrollTo(0, 0);
  });
}

/** @param {Place} place */
async function showPlace({ request, view: wanted, time }) {
  await load(request);
  if (!show) return;
  if (wanted && wanted !== 'all' && !show.recordings.some((each) => each.protocol === wanted)) {
    throw new Error(`this run has no protocol "${wanted}"`);
  }
  if (wanted && hasViews(show)) prefer(wanted);
  else choose(show.view);
  player.seek(time ?? 0);
}

/** Shows the run of the address. If there is no such run, the lab says so, and begins as it was started. */
function followAddress() {
  player.pause();
  enqueue(async () => {
    isAddressPending = true;
    try {
      await showPlace(readAddress());
      isAddressPending = false;
    } catch (cause) {
      await showPlace({ request: {} });
      throw new Error(`This is the lab’s first run, because the address is not valid: ${messageOf(cause)}`, { cause });
    }
  });
}

/**
 * Adds an action at the time that is shown. It replaces the user's later actions.
 * @param {Action} action
 */
function act(action) {
  const wasPlaying = player.isPlaying;
  player.pause();
  enqueue(async () => {
    if (!show) return;
    const { request, limit } = show;
    const at = Math.floor(player.goal);
    if (at >= limit) throw new Error(`A run lasts at most ${limit / 1e6} s. Go back, or start over.`);
    const actions = [...(request.actions ?? []).filter((each) => each.at < at), { ...action, at }];
    await load({ ...request, actions, until: Math.min(limit, Math.max(request.until ?? 0, at + AHEAD)) });
    if (isAddressPending) history.pushState(null, '', currentAddress());
    isAddressPending = false;
    const effects = panels.map(({ steps }) => steps.find((step) => step.at > at && step.kind !== 'PROTOCOL')?.at);
    player.seek(Math.max(at + 1, ...effects.map((time) => (time !== undefined && time < at + 20 ? time : 0))));
    if (wasPlaying) player.play();
  });
}

function canContinue() {
  const first = show?.recordings[0];
  if (isSaved || !show || !first) return false;
  return isSeed(show) ? first.to < first.end : (show.request.until ?? 0) < show.limit;
}

/** Loads what follows the end of the recordings. */
async function extend() {
  if (!show || !canContinue()) return;
  const until = Math.min(show.limit, (show.request.until ?? 0) + AHEAD);
  await load(isLive(show) ? { ...show.request, until } : { from: player.to });
}

/** A guided scene stops at its end, and continues only if the user asks for that. */
async function playOn() {
  if (!canContinue() || (show?.limit && show.request.scene !== 'free')) {
    player.pause();
    return;
  }
  await extend();
  if (player.isPlaying) player.play();
}

function toggle() {
  if (player.isPlaying) player.pause();
  else if (player.goal < player.to) player.play();
  else if (canContinue()) enqueue(() => extend().then(() => player.play()));
}

function forward() {
  const next = player.next();
  if (next || player.goal < player.to) player.glide(next?.at ?? player.to);
  else if (canContinue()) enqueue(() => extend().then(() => player.glide(player.next()?.at ?? player.to)));
}

function back() {
  const previous = player.previous();
  if (previous || player.goal > player.from) player.glide(previous?.at ?? player.from);
  else if (player.from > 0) go(player.from - 1);
}

/**
 * Shows any time of the run, and loads that part of a seed if necessary.
 * @param {number} time
 */
function go(time) {
  if (isSaved || !show || !isSeed(show) || (time >= player.from && time <= player.to)) {
    player.seek(time);
    return;
  }
  player.pause();
  enqueue(async () => {
    await load({ from: Math.max(0, Math.floor(time) - LEAD_IN) });
    player.seek(time);
  });
}

/** @param {boolean} isLater */
function goToMark(isLater) {
  const marks = panels[0]?.recording.marks ?? [];
  const mark = isLater ? marks.find(({ at }) => at > player.goal) : marks.findLast(({ at }) => at < player.goal);
  if (mark) go(mark.at);
}

/** Whether a small screen has yet to show a run with a note of its own. It shows one run at a time. */
function hasUnseenRun() {
  return narrow.matches && !player.isPlaying && revealed < panels.length - 1 && Boolean(guide?.runsDiffer(player.time));
}

/** Plays up to the next note, or begins the next scene. A second press skips the rest of the way. */
function nextMoment() {
  if (hasUnseenRun()) {
    reveal(revealed + 1);
    return;
  }
  const stop = guide?.stopAfter(player.time);
  const scene = guide?.nextScene;
  if (player.destination !== undefined) player.seek(player.destination);
  else if (stop !== undefined) player.travel(stop);
  else if (scene && waiting === 0) visit({ scene: scene.id });
  revealPicture();
}

function previousMoment() {
  player.seek(guide?.stopBefore(player.time) ?? player.from);
  revealPicture();
}

/** The height of the note, if it covers the top of a small screen. On a phone on its side, it is beside the pictures. */
function coveredHeight() {
  const note = element('guide').getBoundingClientRect();
  return note.right > element('panels').getBoundingClientRect().left ? note.height : 0;
}

/** On a phone, shows the first run if the runs differ, and otherwise the one that the user is looking at. */
function revealPicture() {
  if (!narrow.matches) return;
  const inSight = panels.findIndex(({ diagram }) => diagram.element.getBoundingClientRect().bottom > coveredHeight());
  reveal(guide?.runsDiffer(player.destination ?? player.time) ? 0 : inSight < 0 ? panels.length - 1 : inSight);
}

/**
 * Scrolls a panel to the top of the free part of the screen.
 * @param {number} position
 */
function reveal(position) {
  revealed = position;
  draw();
  const panel = panels[position];
  if (panel) scrollBy(0, panel.element.getBoundingClientRect().top - coveredHeight());
}

/** Begins the scene again without any actions. */
function startOver() {
  if (!input('seed').reportValidity()) return;
  const scene = select('scene').value;
  const size = scene === 'free' ? { nodes: Number(select('nodes').value) } : {};
  visit({ scene, seed: input('seed').valueAsNumber, ...size });
}

element('scene').addEventListener('change', () => visit({ scene: select('scene').value }));
element('next').addEventListener('click', nextMoment);
element('previous').addEventListener('click', previousMoment);
for (const id of ['nodes', 'seed']) element(id).addEventListener('change', startOver);
element('reset').addEventListener('click', startOver);
element('rewind').addEventListener('click', () => go(0));
element('back').addEventListener('click', back);
element('play').addEventListener('click', toggle);
element('step').addEventListener('click', forward);
element('save').addEventListener('click', () => enqueue(() => save({ ...show?.request, view })));
element('details').addEventListener('click', () => {
  wantsDetails = !wantsDetails;
  choose(view);
});
element('speed').addEventListener('change', () => {
  player.speed = Number(select('speed').value);
});
for (const id of ['heartbeats', 'upkeep']) element(id).addEventListener('change', () => choose(view));
narrow.addEventListener('change', () => choose(view));
element('time').addEventListener('input', () => {
  const time = Math.floor(input('time').valueAsNumber);
  if (time >= player.from && time <= player.to) player.seek(time);
});
element('time').addEventListener('change', () => go(Math.floor(input('time').valueAsNumber)));
connectActions(act);
connectKeys({
  n: nextMoment,
  p: previousMoment,
  ' ': toggle,
  ArrowRight: forward,
  ArrowLeft: back,
  Home: () => go(0),
  PageDown: () => goToMark(true),
  PageUp: () => goToMark(false),
});
addEventListener('popstate', followAddress);
followAddress();
