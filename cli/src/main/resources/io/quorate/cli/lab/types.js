// The data that the server sends. Recording.java and Show.java explain the fields. Times are in microseconds.

/**
 * @typedef {'PROTOCOL' | 'HEARTBEAT' | 'UPKEEP' | 'CLIENT' | 'FAULT' | 'NOTE' | 'LESSON'} Kind
 * @typedef {'PLAIN' | 'PROPOSERS' | 'FULL'} Style
 * @typedef {{at: number, kind: Kind, node: number, text: string}} Step
 * @typedef {{at: number, node: number, group: number, protocol: string, role: string, term: string,
 *   vote: string, leader: number, decided: number, last: number, log: number[]}} State
 * @typedef {{index: number, term: string, text: string, commands: string[], isInternal: boolean, isRefused: boolean}} LogEntry
 * @typedef {{id: number, at: number, ends: number, due: number, isLost: boolean, from: number, to: number,
 *   messages: string[], fields: string[][], heartbeats: number}} Packet
 * @typedef {{at: number, ends: number, client: string, node: number, request: string, answer: string,
 *   isOk: boolean, isWrong?: boolean}} Call
 * @typedef {{at: number, node: number, group: number, due: number}} Timer
 * @typedef {{at: number, node: number, group: number, subject: string, members: number[], needed: number}} Quorum
 * @typedef {{at: number, node: number, group: number, pairs: string[], omitted: number}} Data
 * @typedef {{label: string, text: string, tone: string, since: number, until: number}} Field
 * @typedef {{at: number, kind: string, title: string, fields: Field[]}} Board
 * @typedef {{number: number, name: string}} Group
 */

/**
 * @typedef {object} Recording
 * @property {string} protocol
 * @property {string[]} nodes
 * @property {Group[]} groups
 * @property {number} from
 * @property {number} to
 * @property {number} end
 * @property {string} violation
 * @property {Step[]} steps
 * @property {Step[]} marks
 * @property {State[]} states
 * @property {LogEntry[]} entries
 * @property {Packet[]} packets
 * @property {{at: number, node: number, isUp: boolean}[]} lives
 * @property {{at: number, node: number, isSlow: boolean}[]} slowdowns
 * @property {{at: number, group: number}[]} focuses
 * @property {{at: number, from: number, to: number, isCut: boolean}[]} links
 * @property {Timer[]} timers
 * @property {Quorum[]} quorums
 * @property {Data[]} data
 * @property {Board[]} boards
 * @property {Call[]} calls
 */

/**
 * @typedef {{kind: string, node?: number, other?: number, key?: string, value?: string, level?: string,
 *   protocol?: string, packet?: number}} Action
 * @typedef {{scene?: string, seed?: number, nodes?: number, until?: number, from?: number, view?: string,
 *   actions?: (Action & {at: number})[]}} RunRequest
 */

/**
 * @typedef {object} Show
 * @property {string} title
 * @property {string} summary
 * @property {RunRequest} request
 * @property {{id: string, title: string, isInCourse: boolean, titles: Record<string, string>}[]} scenes
 * @property {string} view
 * @property {Style} style
 * @property {string[]} captions
 * @property {number} delay
 * @property {boolean} showsRoundTrips
 * @property {number} limit
 * @property {Recording[]} recordings
 */

/**
 * What the user has asked to see.
 * @typedef {{heartbeats: boolean, upkeep: boolean}} Detail
 */

export {};
