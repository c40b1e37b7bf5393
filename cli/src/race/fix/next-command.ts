/** Next-step advice about `--fix` for terminal reports. It is not sent as an event, so editors never show it. */
import type { Report } from '../../output/report';
import { type RaceFinding, raceFindingsOf } from '../findings';

/** Whether `--fix` is likely to have an edit for the finding, judging mainly by an SQL write among its steps. */
const mayHaveEdit = ({ severity, failure: { rule, steps, remedy } }: RaceFinding): boolean =>
  (severity === 'error' || severity === 'warning') &&
  rule !== 'race-nodes-differ' &&
  remedy === undefined &&
  steps.some(({ label }) => /^(?:INSERT|UPDATE|DELETE) /.test(label));

export const findFixesAdvice = (report: Report): readonly string[] =>
  raceFindingsOf(report).some(({ finding }) => mayHaveEdit(finding))
    ? ['Run it again with --diff to look for a fix, or with --fix to apply one.']
    : [];

/** `size` is a phrase such as `2 findings in 1 file`. */
export const applyFixesAdvice = (size: string): string => `--fix applies these edits, for ${size}.`;
