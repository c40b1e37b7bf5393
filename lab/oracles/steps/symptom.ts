/** What an oracle sees in a trial. Types only. */

export interface Symptom {
  readonly oracle: 'test' | 'repeated-read';
  /** A sentence. */
  readonly text: string;
  /** The index of the last step before it showed. */
  readonly after: number;
  /** Of a repeated read: the index of its step, and the part of each answer that differs. */
  readonly repeated?: { readonly read: number; readonly a: string; readonly b: string };
}
