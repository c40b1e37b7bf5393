/** Next-step advice about `--fix`. */
import type { Report } from '../../output/report';
import { type RaceFinding, raceFindingsOf } from '../findings';

/** Whether `--fix` is likely to have an edit for the finding, judging mainly by an SQL write among its steps. */
const mayHaveEdit = ({ severity, failure: { rule, steps, remedy } }: RaceFinding): boolean =>
  (severity === 'error' || severity === 'warning') &&
  rule !== 'race-nodes-differ' &&
  remedy === undefined &&
  steps.some(({ label }) => /^(?:INSERT|UPDATE|DELETE) /.test(label));

export const mayHaveEdits = (report: Report): boolean => raceFindingsOf(report).some(({ finding }) => mayHaveEdit(finding));

/** `size` is a phrase such as `2 findings in 1 file`. */
export const applyFixesAdvice = (size: string): string => `--fix applies these edits, for ${size}.`;
