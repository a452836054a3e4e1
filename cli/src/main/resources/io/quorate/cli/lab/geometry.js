// The places of nodes, messages and clients in a diagram.

/** @typedef {{x: number, y: number}} Point */
/** @typedef {Point & {width: number}} Box A line of text around its centre. */

/** The size of a character of a label. */
const CHARACTER = { width: 7.5, height: 16 };

/** The dimensions of each size of diagram. A small diagram has room only for the names of clients. */
const SIZES = {
  large: { width: 720, height: 340, radius: 42, card: { width: 160, height: 78 } },
  medium: { width: 660, height: 225, radius: 36, card: { width: 160, height: 78 } },
  small: { width: 410, height: 215, radius: 33, card: { width: 28, height: 24 } },
};

/** More nodes than this need a taller diagram, or they would cover the links between neighbours. */
const ROOMY_COUNT = 5;
const CROWDED_HEIGHT = 380;

/** The room around a node for its timer and the band of a quorum. */
const RIM = 11;

/** @param {Point} point */
export const moveTo = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;

export class Geometry {
  /**
   * @param {keyof typeof SIZES} size
   * @param {number} count the number of nodes
   * @param {boolean} hasClients whether to leave a column on each side for clients
   */
  constructor(size, count, hasClients) {
    const { width, height, radius, card } = SIZES[size];
    this.width = width;
    this.isCrowded = count > ROOMY_COUNT;
    this.height = this.isCrowded ? CROWDED_HEIGHT : height;
    this.radius = radius;
    this.card = card;
    this.count = count;
    this.side = hasClients ? card.width + 6 : 0;
    this.viewBox = `0 0 ${width} ${this.height}`;
  }

  /**
   * The place of a node on an ellipse.
   * @param {number} node
   * @returns {Point}
   */
  place(node) {
    const { width, height, count } = this;
    if (count === 1) return { x: width / 2, y: height / 2 };
    const angleOf = (/** @type {number} */ each) => (2 * Math.PI * each) / count;
    const lowest = -Math.cos(angleOf(Math.floor(count / 2)));
    const widest = count === 2 ? 1 : Math.sin(angleOf(Math.round(count / 4)));
    const margin = this.radius + RIM;
    return {
      x: width / 2 + ((width / 2 - margin - this.side) * Math.sin(angleOf(node))) / widest,
      y: margin + ((height - 2 * margin) * (1 - Math.cos(angleOf(node)))) / (1 + lowest),
    };
  }

  /**
   * A place near a point at which a label covers no node and no other label.
   * @param {Point} point
   * @param {number} characters
   * @param {Box[]} taken
   * @returns {Box | undefined}
   */
  roomForLabel(point, characters, taken) {
    const width = characters * CHARACTER.width;
    const { height } = CHARACTER;
    const aside = width / 2 + 12;
    const nodes = Array.from({ length: this.count }, (_, node) => this.place(node));
    const gap = (/** @type {Point} */ from, /** @type {Box} */ box) =>
      Math.hypot(Math.max(0, Math.abs(from.x - box.x) - width / 2), Math.max(0, Math.abs(from.y - box.y) - height / 2));
    return [0, aside, -aside]
      .flatMap((dx) => (dx === 0 ? [17, -17] : [0, 17, -17]).map((dy) => ({ x: point.x + dx, y: point.y + dy, width })))
      .find((box) =>
        Math.abs(box.x - this.width / 2) + width / 2 <= this.width / 2 &&
        nodes.every((node) => gap(node, box) > this.radius) &&
        taken.every((other) => Math.abs(other.x - box.x) > (other.width + width) / 2 || Math.abs(other.y - box.y) >= height));
  }

  /**
   * A point on the way from the rim of one node to that of another.
   * @param {Point} from
   * @param {Point} to
   * @param {number} share the fraction of the way
   * @param {number} aside the distance to the right of the direct line
   */
  along(from, to, share, aside = 0) {
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const [x, y] = [(to.x - from.x) / length, (to.y - from.y) / length];
    const rim = this.radius + RIM;
    const way = rim + share * (length - 2 * rim);
    return {
      x: from.x + x * way - y * aside,
      y: from.y + y * way + x * aside,
      degrees: (Math.atan2(y, x) * 180) / Math.PI,
    };
  }
}
