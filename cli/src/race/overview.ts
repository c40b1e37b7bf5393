/** The list that ends a race's report: one line for each finding. */

import type { Row } from '../../../core/picture/view';
import { truncateLine } from '../../../core/text/words';
import { oneLine } from '../terminal/text';
import type { RaceFinding } from './findings';
import { withoutNamespaces } from './headline';

export const overviewRows = (findings: readonly { path: string; finding: RaceFinding }[]): readonly Row[] =>
  findings.map(({ path, finding: { severity, failure } }) => ({
    status: severity,
    name: `${path}:${failure.place.line}`,
    remark: headlineOf(failure),
  }));

const headlineOf = ({ brief, calls, isOnlyLog }: RaceFinding['failure']): string =>
  truncateLine(withoutNamespaces(oneLine(brief), [calls.a, calls.b]), 200) + (isOnlyLog ? ' (only a log differs)' : '');
