/** Converts the report of `netsplit verify` into the data for the result page. See docs/lab/verify.md. */

import { describeFailureRate } from '../../../core/lab/failure-rate';
import type { Place } from '../../../core/picture/types';
import type { Verification } from '../../webview/messages';
import { rewordForEditor } from '../../webview/wording';
import type { Report } from '../lab/cli';

type Version = 'before' | 'after';
type StatusCounts = Readonly<Record<string, number>>;

interface Check extends Partial<Record<Version, { readonly status: string; readonly runs?: number; readonly failedRuns?: number }>> {
  readonly kind: 'race' | 'drill' | 'default';
  readonly name: string;
}

interface OldFailure extends Place {
  readonly name: string;
  readonly message: string;
  readonly details: readonly string[];
}

const reasonLabels = { worse: 'Worse', 'not-fixed': 'Not fixed', unknown: 'Cannot tell', accepted: 'Accepted', note: 'Note' } as const;

export interface VerifyReport extends Report, Pick<Verification, 'verdict' | 'conclusion'> {
  readonly reasons: readonly (Verification['reasons'][number] & { readonly kind: keyof typeof reasonLabels })[];
  readonly failedBefore?: readonly OldFailure[];
  readonly against: { readonly ref: string; readonly commit: string };
  readonly checks: readonly Check[];
  readonly tests?: Partial<Record<Version, StatusCounts>>;
}

/**
 * Whether no race or drill failed after the change. The verdict `fixed` does not imply this: an already suppressed failure may remain.
 */
export const haveAllFilesPassed = ({ checks }: VerifyReport): boolean =>
  checks.every(({ kind, after }) => kind === 'default' || after?.status === 'passed' || after?.status === 'survived');

export function verificationOf({ verdict, conclusion, reasons, failedBefore = [], against, checks, tests }: VerifyReport): Verification {
  const commit = against.commit.slice(0, 7);
  const defaults = checks.filter(({ kind }) => kind === 'default');
  return {
    verdict,
    conclusion,
    reasons: [
      ...reasons.map(({ kind, message, ...place }) => ({
        ...place,
        message: `${reasonLabels[kind]}: ${rewordForEditor(message, 'verify')}`,
      })),
      // The place is no link, because its line is that of the old version.
      ...failedBefore.map(({ name, message, details, path, line }) => ({
        message: [`At ${against.ref}: ${name}: ${message} (${path}:${line})`, ...details].join(' '),
      })),
    ],
    against: against.commit.startsWith(against.ref) ? commit : `${against.ref} (${commit})`,
    checks: [
      ...checks
        .filter(({ kind }) => kind !== 'default')
        .map((check) =>
          beforeAfterRow(check.name, (version) => check[version] && check[version].status + describeFailureRate(check[version])),
        ),
      ...(defaults.length > 0
        ? [beforeAfterRow('Default scenarios', (version) => describeStatusCounts(countStatuses(defaults, version)))]
        : []),
      ...(tests ? [beforeAfterRow('Tests', (version) => describeStatusCounts(tests[version]))] : []),
    ],
  };
}

function beforeAfterRow(name: string, cell: (version: Version) => string | undefined): Verification['checks'][number] {
  return { name, before: cell('before') || 'not run', after: cell('after') || 'not run' };
}

function countStatuses(checks: readonly Check[], version: Version): StatusCounts {
  const statuses = checks.flatMap((check) => check[version]?.status ?? []).sort();
  return Object.fromEntries(statuses.map((status) => [status, statuses.filter((each) => each === status).length]));
}

function describeStatusCounts(amounts: StatusCounts = {}): string {
  return Object.entries(amounts)
    .flatMap(([status, count]) => (count > 0 ? `${count} ${status}` : []))
    .join(', ');
}
