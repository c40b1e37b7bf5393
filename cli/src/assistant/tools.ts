/** Implements the MCP tools `check`, `explain_rule`, `review_cluster` and `decide`. Their answers are kept short. */

import { forAssistant } from '../../../core/lab/advice';
import { mergedFindingsOf } from '../../../core/lint/causes';
import { explainBriefly } from '../../../core/lint/explain';
import { labRule } from '../../../core/lint/lab-rules';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { documentOf } from '../../../core/review/document';
import { answersMarkdown, reviewMarkdown } from '../../../core/review/markdown';
import { rules } from '../../../core/rules/index';
import { positionAt } from '../../../core/text/positions';
import { countWithNoun } from '../../../core/text/words';
import { fixAsSuggestion } from '../../../core/workspace/fixing';
import { capChoiceText } from '../../../design/decide/cap-choice';
import { decide as decisionFor, headlineOf } from '../../../design/decide/decide';
import { situationFromProject } from '../../../design/decide/project';
import { optionError } from '../../../design/decide/situation';
import type { Question, Situation } from '../../../design/decide/types';
import { capLabel, sidesOf } from '../../../design/evaluate/guarantee';
import { nothingFitsMarkdown } from '../../../design/show/answer';
import { requirementIdLines } from '../../../design/show/deployment';
import { documentMarkdown } from '../../../design/show/document';
import { reopen } from '../../../design/show/reopen';
import { type Report, reportOf } from '../../../design/show/report';
import { leftToYouTitle, warningLines, warningsOf } from '../../../design/show/warnings';
import type { CacheStore } from '../../../host/cache-files';
import { reviewOf } from '../commands/review';
import { loadAnswers, savedDecisionPattern } from '../design/answers-file';
import { checkedCode, judgedCode, type LazyWorkspace, mixProjectAt, workspaceAround } from '../design/mix-project';
import { Failure } from '../failure';
import { conflictLines, noEditLines } from '../format/edit-remarks';
import { suggestionDiff, withSecretAdvice } from '../format/suggestion-diff';
import { readMergeBaseSnapshot } from '../git/files-at-commit';
import { fileSyntax } from '../lab/file-syntax';
import { lintPaths } from '../lint/lint-paths';
import { projectAt } from '../options/project-argument';
import { unknownRuleMessage } from '../options/rule-levels';
import { configuredBaselines, withoutKnownFindings } from '../output/baseline';
import { designCommandOf } from '../output/design-command';
import { describeCoverage, findingsOf, mergeResultsByCause, severities, suggestionsOf, suggestionsWithConflictsOf } from '../output/report';
import { oneLine, printableLines } from '../terminal/text';
import { codeMarkdown, newServiceLines } from './decide-answer';
import { openProject } from './project';

const maxFindingsPerAnswer = 15;

/** With more findings than this, the answer omits their edits, unless all are in one file. */
const maxFindingsWithEdits = 5;

export async function check(
  cwd: string,
  store: CacheStore,
  paths: readonly string[] = ['.'],
  since?: string,
  noBaseline = false,
): Promise<string> {
  const past = since === undefined ? undefined : readMergeBaseSnapshot(since, cwd, paths, `since \`${since}\``);
  const project = await openProject(cwd, store, past);
  paths.forEach(project.assertContains);
  const notes: string[] = [];
  const run = await lintPaths(paths, { suggesting: true }, { cwd, note: (message) => notes.push(message) }, project);
  const { before, files, old } = run;
  const coverage = describeCoverage(run).join(', ');
  const withFindings = noBaseline ? [] : before.results.map(({ path }) => path);
  const compared = withoutKnownFindings(before, old, await configuredBaselines(project.workspace, withFindings, cwd), [], cwd);
  const left = mergeResultsByCause(compared.findings);
  const findings = severities.flatMap((severity) => findingsOf(left).filter(({ finding }) => finding.severity === severity));
  const showsEdits = findings.length <= maxFindingsWithEdits || new Set(findings.map(({ path }) => path)).size === 1;
  const lines = findings.map(({ path, finding }) => {
    const { rule, severity, message } = finding;
    const [line, ...others] = mergedFindingsOf(finding).map(
      ({ range }) => positionAt(before.documents.get(path)?.starts ?? [0], range.start).line,
    );
    const described = (kind: string) => (prepared: PreparedSuggestion) => [
      `  ${kind}: ${oneLine(prepared.title)}${kind === 'Fix' ? '' : ` [class: ${prepared.class}]`}`,
      ...(prepared.caveat ? [`    ${oneLine(prepared.caveat)}`] : []),
      ...withSecretAdvice(suggestionDiff(prepared, path, before.documents)).map((changed) => `    ${changed}`),
    ];
    // No diff is given, because an assistant would apply it.
    const withConflicts = (prepared: PreparedSuggestion) => [
      `  Suggestion with conflicts: ${oneLine(prepared.title)}`,
      ...conflictLines(before, path, prepared).map((conflict) => `    ${conflict}`),
      ...(prepared.caveat ? [`    ${oneLine(prepared.caveat)}`] : []),
      `    Show these to the user, who can accept them in the editor's quick fix, or with \`check --apply-suggestion --accept-conflicts\`.`,
    ];
    const edits = showsEdits
      ? [
          ...fixAsSuggestion(finding).flatMap(described('Fix')),
          ...suggestionsOf(finding).flatMap(described('Suggestion')),
          ...suggestionsWithConflictsOf(finding).flatMap(withConflicts),
        ]
      : [];
    const { kind } = designCommandOf(finding) ?? {};
    const design = kind === undefined ? [] : [`  Design: \`decide\` with \`kind: "${kind}"\``];
    const why = noEditLines(before, path, finding).map((sentence) => `  ${sentence}`);
    const also = others.length > 0 ? [`  Other lines: ${others.join(', ')}`] : [];
    return [oneLine(`${path}:${line}: ${severity}[${rule.id}] ${message}`), ...also, ...edits, ...why, ...design].join('\n');
  });
  const none = `No ${since === undefined ? '' : 'new '}findings in ${countWithNoun(files, 'file')}${coverage && ` (${coverage})`}.`;
  const hasHidden = !showsEdits && findings.some(({ finding }) => !finding.noEditReason);
  const hint = hasHidden ? ['Check one file to get its suggested edits.'] : [];
  if (compared.known > 0) hint.push(`The baseline hides ${countWithNoun(compared.known, 'finding')}; see \`noBaseline\`.`);
  return [...(lines.length === 0 ? [none] : truncateList(lines, 'findings')), ...hint, ...truncateList(notes, 'files')].join('\n');
}

function truncateList(lines: readonly string[], what: string): readonly string[] {
  return lines.length <= maxFindingsPerAnswer
    ? lines
    : [...lines.slice(0, maxFindingsPerAnswer), `${lines.length - maxFindingsPerAnswer} more ${what}: pass fewer paths to see them.`];
}

export function explainRule(id: string): string {
  const tool = (['race', 'drill'] as const).find((name) => id.startsWith(`${name}-`)) ?? 'check';
  return forAssistant(fileSyntax.get(id) ?? rulePage(id), tool);
}

function rulePage(id: string): string {
  const rule = rules.find((candidate) => candidate.id === id) ?? labRule(id);
  if (!rule) throw new Failure(unknownRuleMessage(id, id, rules));
  return explainBriefly(rule);
}

const reviewDisclaimer =
  'This review does not judge the application’s own protocol, such as its replication or consensus. Read that code, and test it with `race` or `drill`.';

export async function reviewCluster(cwd: string, store: CacheStore, path = '.', evidence = false): Promise<string> {
  const project = await openProject(cwd, store);
  project.assertContains(path);
  const review = await reviewOf(await projectAt(path, cwd, project), { cwd, note: () => undefined }, project);
  const document = documentOf(review);
  const markdown = evidence ? reviewMarkdown(document, true) : answersMarkdown(document);
  // Put the disclaimer before the first section, next to the verdict that it qualifies.
  return printableLines(forAssistant(markdown.replace(/^## /m, `${reviewDisclaimer}\n\n## `), 'review'));
}

interface DecisionExtras {
  readonly full?: boolean | undefined;
  readonly code?: boolean | undefined;
}

/**
 * Returns a short recommendation and the next question, or with `full` the whole evaluation. Answers that follow from the project's files
 * are filled in.
 */
export async function decide(cwd: string, situation: Situation, extras: DecisionExtras = {}, store?: CacheStore): Promise<string> {
  const workspace = workspaceAround(cwd, store);
  const project = await mixProjectAt(cwd, workspace);
  const known = situationFromProject(project);
  return decisionText(reportOf(decisionFor(validateSituation(situation), known), project), extras, cwd, workspace);
}

/** Reopens a saved decision (`FILE.md#ID`) and applies `changes` to its answers. `changes` cannot override the saved `kind`. */
export async function reopenDecision(
  cwd: string,
  address: string,
  changes: Situation,
  extras: DecisionExtras = {},
  store?: CacheStore,
): Promise<string> {
  const file = savedDecisionPattern.exec(address)?.[1];
  if (file === undefined) throw new Failure('`saved`: expected a Markdown file and an id, such as project-learnings.md#decision/stock.');
  (await openProject(cwd)).assertContains(file);
  const { situations, choices } = loadAnswers(address, cwd);
  const workspace = workspaceAround(cwd, store);
  const project = await mixProjectAt(cwd, workspace);
  const texts = situations.map(async (saved, index) => {
    const situation = validateSituation({ ...saved, ...changes, ...(saved.kind !== undefined && { kind: saved.kind }) });
    const report = reopen(situation, choices?.[index], project);
    return [report.notice ?? [], await decisionText(report, extras, cwd, workspace)].flat();
  });
  return printableLines((await Promise.all(texts)).flat().join('\n\n'));
}

function validateSituation(situation: Situation): Situation {
  const expected = optionError(situation);
  if (expected !== undefined) throw new Failure(`\`option\`: expected ${expected}`);
  return situation;
}

async function decisionText(
  decided: Report,
  { full = false, code = false }: DecisionExtras,
  cwd: string,
  workspace: LazyWorkspace,
): Promise<string> {
  const report = { ...decided, code: await judgedCode(decided.code, cwd, workspace) };
  if (report.verbatim !== undefined) return printableLines(documentMarkdown(report));
  const text = forAssistant(full ? printableLines(documentMarkdown(report)) : briefDecision(report, code), 'decide');
  if (!code) return text;
  const warnings = report.code.files.length > 0 ? warningLines(warningsOf(report).filter(({ title }) => title !== leftToYouTitle)) : [];
  return [text, '', printableLines([...warnings, codeMarkdown(await checkedCode(report.code, cwd, workspace))].join('\n'))].join('\n');
}

function briefDecision(report: Report, includesCode: boolean): string {
  const { decision, selected } = report;
  const { assumed, next } = decision;
  const unfit = nothingFitsMarkdown(decision);
  if (unfit !== undefined) return next ? `${unfit}\nAsk next: ${formatQuestion(next)}` : unfit;
  const { name, score, why, guarantee, steps } = selected;
  const others = report.evaluation.options.filter(({ option }) => option !== selected.option).slice(0, 6);
  return [
    headlineOf(decision, selected),
    `${name}, ${score} of 10: ${why}`,
    ...newServiceLines(report),
    ...(report.fewerNodes ? [report.fewerNodes] : []),
    ...(report.code.naming && !includesCode ? [report.code.naming.text] : []),
    ...(includesCode && report.code.files.length > 0 ? [] : report.inferences),
    `Others: ${others.map((other) => `\`${other.option}\` ${other.score}`).join(', ')}.`,
    `CAP: ${capLabel(guarantee)}. ${guarantee.scope} ${guarantee.latency}`,
    ...(decision.capChoice ? [capChoiceText(decision.capChoice)] : []),
    '',
    'In a partition:',
    ...sidesOf(selected).map(([side, happens]) => `- ${side}: ${happens}`),
    '',
    ...steps.map((step, index) => `${index + 1}. ${step}`),
    ...(includesCode ? [] : requirementIdLines(report.code)),
    ...(includesCode || report.code.files.length === 0 ? [] : ['Generated code: pass `code: true`.']),
    ...(next
      ? ['', `Ask next: ${formatQuestion(next)} ${assumed.find(({ question }) => question === next.id)?.otherwise ?? ''}`.trimEnd()]
      : []),
  ].join('\n');
}

/** Formats a question with its id and choices: "What do you already run? (`runs`: postgres, redis)". */
function formatQuestion({ id, text, note, choices }: Question): string {
  return `${text} (\`${id}\`${choices ? `: ${choices.map((choice) => choice.id).join(', ')}` : ''})${note ? ` ${note}` : ''}`;
}
