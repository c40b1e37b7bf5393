/** Puts the next step on the page that the user is looking at. See "Three rules" in docs/contributing/front-ends.md. */
import { window } from 'vscode';
import type { NextStepText } from '../../webview/next-step';

export interface NextStep extends NextStepText {
  choose(button: string): Promise<void>;
}

/** A page that shows a step above all else, until its next run begins. */
export interface StepHost {
  offer(step: NextStep): void;
}

/** The page may be closed or covered, so a notification has the step too. */
export async function offerNextStep(step: NextStep, page: StepHost | undefined): Promise<void> {
  page?.offer(step);
  const button = await window.showWarningMessage(step.message, ...step.buttons);
  if (button) await step.choose(button);
}
