// docs/rules/quality.md
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isErrorOrWarning, keyOf, readScore } from '../quality/tables';
import { root } from '../root';
import { corpusFolder, type Row, strictest, table, verdicts } from './corpus';

export function qualityPage(): string {
  const newest = table('verdicts.tsv').at(-1)?.round;
  const current = (name: string) => table(name).filter(({ round }) => round === newest);
  const [repositories, findings] = [current('repositories.tsv'), current('verdicts.tsv')];
  const lines = sum(repositories.map((one) => Number(one.lines)));
  const [incidents, audited, decisions] = [table('incidents.tsv'), table('audit.tsv'), table('decisions.tsv')];
  const edits = table('edits.tsv').filter(({ sample }) => sample === '4');
  const decided = decisions.filter(({ round }) => round === decisions.at(-1)?.round);
  const share = (rows: readonly Row[], column: string, value: string) => `${tally(rows, column, value)} of ${rows.length}`;
  const heldBack = incidents.filter(({ half }) => half === 'held back');
  const score = readScore(corpusFolder);
  const warnings = new Set(score.filter(isErrorOrWarning).map(keyOf));
  const remaining = findings.filter(({ repository = '', rule = '', ...at }) =>
    warnings.has(keyOf({ repository, rule, place: `${at.path}:${at.line}` })),
  );
  const reviews = table('reviews.tsv').filter(({ sample }, _, all) => sample === all.at(-1)?.sample);
  const statements = (label: string) => sum(reviews.map((one) => Number(one[label])));
  const figures: Readonly<Record<string, string | number>> = {
    labelled: findings.length,
    shares: shares(findings),
    repositories: repositories.length,
    millionLines: (lines / 1e6).toFixed(1),
    remaining: remaining.length,
    remainingShares: shares(remaining),
    planted: score.filter(({ rule, severity }) => rule === 'planted' && severity !== 'none').length,
    heldBack: recall(heldBack),
    audited: recall(audited),
    lost: [...heldBack, ...audited].filter(({ rule, rerun }) => rule && rerun === 'missed').length || 'none',
    edits: edits.length,
    editVerdicts: [tally(edits, 'verdict', 'merge'), ...['harmless', 'worse'].map((harm) => tally(edits, 'harm', harm))].join(' | '),
    editRepositories: new Set(edits.map(({ repository }) => repository)).size,
    infoEdits: tally(edits, 'severity', 'info'),
    decidedRight: share(decided, 'right', 'yes'),
    expressible: share(decided, 'expressible', 'yes'),
    decidedRightInRerun: tally(decided, 'rerunRight', 'yes'),
    reviews: reviews.length,
    statements: sum(['true', 'misleading', 'false'].map(statements)),
    falseStatements: statements('false'),
    misleadingStatements: statements('misleading'),
    agreed: share(reviews, 'agrees', 'yes'),
  };
  const page = readFileSync(path.join(root, 'scripts/generated/quality-page.md'), 'utf8');
  return page.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => String(figures[name] ?? whole));
}

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
const tally = (rows: readonly Row[], column: string, value: string) => rows.filter((one) => one[column] === value).length;

/** The cells of a row of the recall table. A bug that was not rerun counts as neither found nor missed. */
function recall(bugs: readonly Row[]): string {
  const tried = bugs.filter(({ rerun }) => rerun && rerun !== 'not rerun');
  const blind = bugs.filter(({ rule }) => rule).length;
  const found = tried.length - tally(tried, 'rerun', 'missed');
  return `${blind} of ${bugs.length} | ${found} of ${tried.length} | ${bugs.length - tried.length}`;
}

function shares(findings: readonly Row[]): string {
  return verdicts
    .map((verdict) => {
      const count = findings.filter((finding) => strictest(finding) === verdict).length;
      return `${count} (${Math.round((count / Math.max(findings.length, 1)) * 100)} %)`;
    })
    .join(' | ');
}
