/** What stands in the way of a run, and the buttons that remove it. */
export interface NextStepText {
  readonly message: string;
  readonly buttons: readonly string[];
}
