// Moves the virtual time: slowly while messages fly, and quickly while only heartbeats do.

import { countUpTo, isHeartbeat, isNote, stepsOf } from './recording.js';

/** @import { Detail, Packet, Recording, Step } from './types.js' */

/** Durations on the screen at normal speed, in milliseconds. */
const FLIGHT = 1400;
const GLIDE = 250;
const READING = 2500;
const LONGEST_TRAVEL = 4500;

/** Virtual microseconds per millisecond on the screen while nothing happens. */
const IDLE_RATE = 700;

const prefersStillness = matchMedia('(prefers-reduced-motion: reduce)');

export class Player {
  /**
   * @param {() => void} onChange called when the time or the state of playback has changed
   * @param {() => void} onEnd called when playback reaches the end of what is loaded
   */
  constructor(onChange, onEnd) {
    this.onChange = onChange;
    this.onEnd = onEnd;
    /** The time that is shown. */
    this.time = 0;
    /** The time at which the present glide ends; the same as `time` if there is no glide. */
    this.goal = 0;
    this.from = 0;
    this.to = 0;
    this.speed = 1;
    this.isPlaying = false;
    /** @type {number | undefined} The time at which the playback begun by `travel` stops. */
    this.destination = undefined;
    /** @type {Step[]} */
    this.steps = [];
    /** @type {Packet[]} */
    this.packets = [];
    this.typicalFlight = 1;
    this.frame = 0;
  }

  /**
   * @param {Recording[]} recordings the recordings, which share one clock
   * @param {Detail} detail
   */
  load(recordings, detail) {
    this.steps = recordings.flatMap((each) => stepsOf(each, detail)).sort((a, b) => a.at - b.at);
    const packets = recordings.flatMap((each) => each.packets);
    this.packets = packets.filter((packet) => detail.heartbeats || !isHeartbeat(packet));
    const flights = packets.map((packet) => packet.due - packet.at).sort((a, b) => a - b);
    this.typicalFlight = Math.max(1, flights[flights.length >> 1] ?? 1);
    this.from = Math.min(...recordings.map((each) => each.from));
    this.to = Math.max(...recordings.map((each) => each.to));
  }

  /** @returns {Step | undefined} */
  next() {
    return this.steps[countUpTo(this.steps, this.goal)];
  }

  /** @returns {Step | undefined} */
  previous() {
    return this.steps[countUpTo(this.steps, Math.ceil(this.goal) - 1) - 1];
  }

  /** @param {number} time */
  seek(time) {
    cancelAnimationFrame(this.frame);
    this.isPlaying = false;
    this.destination = undefined;
    this.show(time);
  }

  pause() {
    this.seek(Math.floor(this.goal));
  }

  /** @param {number} time */
  show(time) {
    this.time = this.goal = Math.min(this.to, Math.max(this.from, time));
    this.onChange();
  }

  /**
   * Moves to a time in a short animation, so that the eye can follow the messages.
   * @param {number} goal
   */
  glide(goal) {
    const start = this.goal;
    if (prefersStillness.matches || Math.abs(goal - start) < this.typicalFlight / 20) {
      this.seek(goal);
      return;
    }
    this.seek(start);
    this.goal = goal;
    const began = performance.now();
    const tick = () => {
      const share = Math.min(1, (performance.now() - began) / GLIDE);
      this.time = share === 1 ? goal : start + (goal - start) * share;
      if (share < 1) this.frame = requestAnimationFrame(tick);
      this.onChange();
    };
    tick();
  }

  /** @param {number} time */
  isBusy(time) {
    return this.packets.some((packet) => packet.at <= time && time < packet.ends && !packet.isLost);
  }

  /**
   * Virtual microseconds per millisecond on the screen.
   * @param {number} time
   */
  rateAt(time) {
    return this.isBusy(time) ? this.typicalFlight / FLIGHT : IDLE_RATE;
  }

  /**
   * Plays up to a later time and stops there. A long way is played faster.
   * @param {number} destination
   */
  travel(destination) {
    this.pause();
    const bends = this.packets.flatMap(({ at, ends }) => [at, ends]).filter((at) => at > this.time && at < destination);
    const starts = [this.time, ...bends.sort((a, b) => a - b)];
    const legs = starts.map((from, position) => {
      const rate = this.rateAt(from);
      return { from, rate, millis: ((starts[position + 1] ?? destination) - from) / rate };
    });
    const total = legs.reduce((sum, leg) => sum + leg.millis, 0);
    const pace = this.speed * Math.max(1, total / LONGEST_TRAVEL);
    const began = performance.now();
    const tick = () => {
      let millis = (performance.now() - began) * pace;
      for (const leg of prefersStillness.matches ? [] : legs) {
        if (millis < leg.millis) {
          this.frame = requestAnimationFrame(tick);
          this.show(leg.from + millis * leg.rate);
          return;
        }
        millis -= leg.millis;
      }
      this.seek(destination);
    };
    this.isPlaying = true;
    this.destination = destination;
    tick();
  }

  play() {
    this.pause();
    this.isPlaying = true;
    let last = performance.now();
    const tick = () => {
      const now = performance.now();
      if (now > last) {
        // After a long gap, as in a hidden tab, playback continues where it was.
        const step = this.advance(Math.min(100, now - last) * this.speed);
        last = step && isNote(step) ? now + READING / this.speed : now;
      }
      if (this.time < this.to) this.frame = requestAnimationFrame(tick);
      else this.onEnd();
    };
    this.frame = requestAnimationFrame(tick);
    this.onChange();
  }

  /**
   * @param {number} millis on the screen
   * @returns {Step | undefined} the step at which playback has stopped
   */
  advance(millis) {
    const { time } = this;
    const isBusy = this.isBusy(time);
    const goal = time + millis * this.rateAt(time);
    const passed = this.steps.slice(countUpTo(this.steps, time), countUpTo(this.steps, goal));
    const stop = isBusy ? passed.find(isNote) : passed[0];
    this.show(stop?.at ?? goal);
    return stop;
  }
}
