// Guides the user through a scene: its question, its notes and its lesson.

import { element, isSeed, titleIn } from './controls.js';
import { fill, find, html, setText } from './dom.js';
import { isNote, upTo } from './recording.js';
import { isSaved } from './session.js';

/** @import { Recording, Show, Step } from './types.js' */

/** Notes of several runs that are closer than this many microseconds count as one stop of the playback. */
const SAME_MOMENT = 1_000;

const PAUSED = { stage: 'Paused', text: 'Time stands still. Press “Play” or “Step” to see what follows.' };

/**
 * @param {Recording} recording
 * @param {number} time
 */
const notesOf = (recording, time) => upTo(recording.marks, time).filter(isNote);

export class Guide {
  /**
   * @param {Show} show
   * @param {Recording[]} recordings the recordings that are shown
   * @param {string} view
   */
  constructor(show, recordings, view) {
    this.show = show;
    this.recordings = recordings;
    const times = recordings.flatMap((each) => notesOf(each, Infinity).map(({ at }) => at)).sort((a, b) => a - b);
    this.stops = times.filter((at, position) => (times[position + 1] ?? Infinity) - at > SAME_MOMENT);
    this.hasStops = !isSeed(show) && show.request.scene !== 'free';
    const course = show.scenes.filter((scene) => scene.isInCourse);
    const place = course.findIndex((scene) => scene.id === show.request.scene);
    this.nextScene = isSaved || !this.hasStops ? undefined : ((place < 0 ? undefined : course[place + 1]) ?? show.scenes.at(-1));
    const title = titleIn(show, view);
    setText(element('title'), place < 0 ? title : `${place + 1} of ${course.length} · ${title}`);
    element('moments').hidden = !this.hasStops;
    element('progress').replaceChildren(...this.stops.map(() => html('span')));
  }

  /** @param {number} time */
  stopAfter(time) {
    return this.stops.find((at) => at > time);
  }

  /** @param {number} time */
  stopBefore(time) {
    return this.stops.findLast((at) => at < time);
  }

  /**
   * Whether all runs have had this note.
   * @param {Step} note
   * @param {number} time
   */
  isCommon(note, time) {
    return this.recordings.every((each) => notesOf(each, time + SAME_MOMENT).some(({ text }) => text === note.text));
  }

  /** @param {number} time */
  isChanged(time) {
    return this.hasStops && (this.show.request.actions ?? []).some(({ at }) => at < time);
  }

  /** @param {number} time */
  noteAt(time) {
    return this.recordings.flatMap((each) => notesOf(each, time)).sort((a, b) => a.at - b.at).at(-1);
  }

  /**
   * Whether each run has a note of its own.
   * @param {number} time
   */
  runsDiffer(time) {
    const note = this.noteAt(time);
    return note !== undefined && !this.isChanged(time) && !this.isCommon(note, time);
  }

  /**
   * The latest note of a run, if the other runs have not had it.
   * @param {Recording} recording
   * @param {number} time
   */
  remarkOn(recording, time) {
    if (this.isChanged(time)) return '';
    const note = notesOf(recording, time).findLast((each) => each.kind === 'NOTE' || !this.isCommon(each, time));
    return note && !this.isCommon(note, time) ? note.text : '';
  }

  /**
   * @param {number} time
   * @returns {{stage: string, text: string}}
   */
  textAt(time) {
    const { show, recordings } = this;
    if (!this.hasStops) {
      const fault = isSeed(show) ? upTo(recordings[0]?.marks ?? [], time).at(-1) : undefined;
      return { stage: '', text: fault ? `${show.summary} Latest fault: ${fault.text}` : show.summary };
    }
    if (this.isChanged(time)) {
      return { stage: '', text: `You have changed the run, so the notes end here.${isSaved ? '' : ' “Start over” brings them back.'}` };
    }
    const note = this.noteAt(time);
    if (!note) return { stage: 'Question', text: show.summary };
    if (this.runsDiffer(time)) return { stage: '', text: 'Here the runs differ. Each has its note below its picture.' };
    return { stage: note.kind === 'LESSON' ? 'Lesson' : '', text: note.text };
  }

  /**
   * @param {number} time
   * @param {boolean} isPlaying
   * @param {boolean} hasUnseenRun whether "Next" shows another run at the same time
   */
  draw(time, isPlaying, hasUnseenRun) {
    const { scene, actions = [] } = this.show.request;
    const isHeld = scene === 'free' && actions.length > 0 && !isPlaying;
    const { stage, text } = isHeld ? PAUSED : this.textAt(time);
    setText(element('stage'), stage);
    setText(element('note'), text);
    element('guide').classList.toggle('lesson', stage === 'Lesson');
    fill(document.body, { 'data-bar': this.hasStops && !this.isChanged(time) ? 'moments' : 'steps' });
    const isOver = this.stopAfter(time) === undefined;
    const onward = !this.nextScene ? 'The end' : this.nextScene.isInCourse ? 'Next scene' : this.nextScene.title;
    setText(element('next'), hasUnseenRun ? 'Next run' : isOver ? onward : time > 0 ? 'Next' : 'Start');
    find('next', HTMLButtonElement).disabled = isOver && !this.nextScene;
    find('previous', HTMLButtonElement).disabled = time <= 0;
    [...element('progress').children].forEach((bar, position) => {
      bar.classList.toggle('passed', (this.stops[position] ?? Infinity) <= time);
    });
  }
}
