/** JUnit's XML: a suite for each file with findings, a failed case for each of its rules. */
import type { LintFinding } from '../../../core/lint/linter';
import { groupBy } from '../../../core/text/collections';
import { findingsOf, type Report, regionOf } from '../output/report';

export function formatJunit(report: Report): string {
  const suites = [...groupBy(findingsOf(report), ({ path }) => path)].map(([path, own]) =>
    suiteOf(
      report,
      path,
      own.map(({ finding }) => finding),
    ),
  );
  if (suites.length === 0) suites.push(...verdictSuite(report));
  const cases = suites.reduce((sum, suite) => sum + suite.cases, 0);
  // Emit one passing case if nothing failed: JUnit consumers treat a report without cases as broken.
  const passed =
    '  <testsuite name="netsplit" tests="1" failures="0">\n    <testcase name="no findings" classname="netsplit"/>\n  </testsuite>\n';
  return [
    '<?xml version="1.0" encoding="UTF-8"?>\n',
    `<testsuites name="netsplit" tests="${Math.max(1, cases)}" failures="${cases}">\n`,
    suites.length > 0 ? suites.map(({ xml }) => xml).join('') : report.isInconclusive ? skippedSuite(report) : passed,
    '</testsuites>\n',
  ].join('');
}

/** Returns the suite of a lab run that exits with 0, but checked none of the user's code. */
function skippedSuite({ conclusion = '' }: Report): string {
  const testCase = `    <testcase name="verdict" classname="netsplit">\n      <skipped message="${escapeXml(conclusion)}"/>\n    </testcase>\n`;
  return `  <testsuite name="netsplit" tests="1" failures="0" skipped="1">\n${testCase}  </testsuite>\n`;
}

/** Returns a failing suite for a lab run that has no findings but did not pass, such as an inconclusive one. */
function verdictSuite({ conclusion, notes }: Report): readonly ReturnType<typeof suiteOf>[] {
  const problems = notes.flatMap(({ fatal, message }) => (fatal ? message : []));
  if (conclusion === undefined || problems.length === 0) return [];
  const failure = `<failure type="error" message="${escapeXml(conclusion)}">${escapeXml(problems.join('\n'))}</failure>`;
  const testCase = `    <testcase name="verdict" classname="netsplit">\n      ${failure}\n    </testcase>\n`;
  return [{ xml: `  <testsuite name="netsplit" tests="1" failures="1">\n${testCase}  </testsuite>\n`, cases: 1 }];
}

function suiteOf(report: Report, path: string, findings: readonly LintFinding[]): { readonly xml: string; readonly cases: number } {
  const byRule = groupBy(findings, ({ rule }) => rule.id);
  const cases = [...byRule].map(([id, own]) => caseOf(report, path, id, own));
  const name = escapeXml(path);
  return {
    xml: `  <testsuite name="${name}" tests="${cases.length}" failures="${cases.length}">\n${cases.join('')}  </testsuite>\n`,
    cases: cases.length,
  };
}

function caseOf(report: Report, path: string, id: string, findings: readonly LintFinding[]): string {
  const lines = findings.map((finding) => {
    const { line, column } = regionOf(report, path, finding.range).start;
    return `${path}:${line}:${column}: ${finding.severity}: ${finding.message}`;
  });
  const [first] = findings;
  const failure = `<failure type="${first?.severity ?? ''}" message="${escapeXml(first?.message ?? '')}">${escapeXml(lines.join('\n'))}</failure>`;
  return `    <testcase name="${escapeXml(id)}" classname="${escapeXml(path)}">\n      ${failure}\n    </testcase>\n`;
}

function escapeXml(text: string): string {
  const known: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&apos;', '\n': '&#10;' };
  return text.replace(invalidXmlCharacters, '\uFFFD').replace(/[&<>"'\n]/g, (character) => known[character] ?? character);
}

/** Matches the characters that XML 1.0 cannot represent, even escaped. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for
const invalidXmlCharacters = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]/g;
