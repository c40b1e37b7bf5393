/** The parts of a view as plain lines, for where there are no columns: an assistant's answer, and VS Code's test output. */

import { callName, idleRetryLabel } from '../lab/race-calls';
import { formatSeconds } from '../text/words';
import type { Place } from './types';
import type { FailureView, ResultView, StepView } from './view';

export const placeText = ({ path, line }: Partial<Place>): string => (path === undefined ? '' : `${path}:${line}`);

/** Says who made a step and what it did, such as `call a on node b: UPDATE items`. */
export function stepText({ at, side = 'a', node, process, label, isRestart }: StepView, { test, nodes, isRetry }: FailureView): string {
  if (at !== undefined) return `At ${formatSeconds(at)}${node === undefined ? '' : ` on node ${node}`}: ${label}`;
  if (test) return isRestart ? label : `node ${node}: ${label}`;
  return `${callName(side, isRetry)}${nodes === 2 ? ` on node ${node}` : ''}${process ? ` in ${process}` : ''}: ${label}`;
}

export const hasIdleRetry = ({ isRetry, steps }: FailureView): boolean => isRetry === true && !steps.some(({ side }) => side === 'b');

export function stepList(failure: FailureView): readonly string[] {
  const lines = failure.steps.map((step, index) =>
    `${step.at === undefined ? `${index + 1}. ` : ''}${stepText(step, failure)}  ${placeText(step)}`.trimEnd(),
  );
  return hasIdleRetry(failure) ? [...lines, `The retry ${idleRetryLabel}.`] : lines;
}

export function failureLines(failure: FailureView): readonly string[] {
  const { message, differences, remedy } = failure;
  const paragraphs = [[message], differences, stepList(failure), remedy ? [`Remedy: ${remedy}`] : []];
  return paragraphs.flatMap((lines, index) => (index > 0 && lines.length > 0 ? ['', ...lines] : lines));
}

/** Returns the result's name, and then its details. */
export function resultLines({ name, rows = [], failures, notes }: ResultView): readonly string[] {
  const lines = rows.flatMap((row) => [
    [row.status.replace('-', ' '), row.name === name ? '' : row.name, row.remark?.trim()].filter(Boolean).join(': '),
    ...(row.notes ?? []).map((note) => `  ${note}`),
  ]);
  return [name, ...lines, ...failures.flatMap(failureLines), ...notes];
}
