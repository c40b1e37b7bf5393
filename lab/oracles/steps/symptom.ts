/** The misbehaviour that an oracle detects in a trial. Types only. */
import type { Trial } from '../../history/steps';

export interface Symptom {
  readonly oracle: 'test' | 'repeated-read';
  /** A one-sentence description. */
  readonly text: string;
  /** The index of the last step before the symptom appeared. */
  readonly after: number;
  /** For a repeated read: the index of its step, and the differing part of each node's result. */
  readonly repeated?: { readonly read: number; readonly a: string; readonly b: string };
}

export interface Failed {
  readonly trial: Trial;
  readonly symptom: Symptom;
}
