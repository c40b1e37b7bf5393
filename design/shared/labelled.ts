/** A text with its label, as evaluations and investigations list them. Types only. */

export interface LabelledText {
  readonly label: string;
  readonly text: string;
}
