/** `netsplit decide`: the design wizard, which recommends how one component of a cluster should be replicated. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { escapeMarkdown } from '../../../core/text/markdown';
import { countWithNoun } from '../../../core/text/words';
import type { ProjectFacts } from '../../../design/code/types';
import { isOtherKind, withKind } from '../../../design/decide/change-of-kind';
import { headlineOf, irrelevantAnswers, isUndecided } from '../../../design/decide/decide';
import { contradictionsIn } from '../../../design/decide/format1/contradictions';
import type { Format1 } from '../../../design/decide/format1/read';
import { kindHint } from '../../../design/decide/kind-search';
import { situationFromProject } from '../../../design/decide/project';
import { allQuestions, nameField, optionError, parseAnswer, unknownAnswer } from '../../../design/decide/situation';
import type { Situation } from '../../../design/decide/types';
import { answerMarkdown, briefMarkdown } from '../../../design/show/answer';
import { checklistTitle } from '../../../design/show/deployment';
import { decisionRecord, documentMarkdown, partMarkdown } from '../../../design/show/document';
import { format1Json } from '../../../design/show/format1-json';
import { reopen } from '../../../design/show/reopen';
import { codeForSelection, type Report, reportJson, titleOf } from '../../../design/show/report';
import { planSaveAll, planSaveOne } from '../../../design/show/saved';
import { userCacheStore } from '../../../host/cache-files';
import { type GivenAnswers, loadAnswers } from '../design/answers-file';
import { type KnowledgeBase, knowledgeBaseFlag, knowledgeBaseOf } from '../design/knowledge-base';
import { judgedCode, type LazyWorkspace, mixProjectAt, workspaceAround } from '../design/mix-project';
import { askDecision, confirm } from '../design/prompts';
import { writeCode } from '../design/write-code';
import { Failure } from '../failure';
import {
  describeFlags,
  type Flags,
  formatHelpColumns,
  formatOf,
  helpFlag,
  type ParsedArguments,
  requireCompanionFlag,
} from '../options/arguments';
import { cacheFlags } from '../options/shared-flags';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, coloursFor, highlightMarkdown, printableLines, shellQuote, withMixPrefix } from '../terminal/text';
import { defineCommand } from './command';

const formatNames = ['text', 'markdown', 'madr', 'json'] as const;

const flags: Flags = {
  kind: { value: 'KIND', help: 'the use case; see Kinds below' },
  name: { value: 'NAME', help: 'what it is called, or the module that does it today; the generated code is named after it' },
  project: { value: 'DIR', help: 'the Mix project that it is for (default: that of --code, else the working directory)' },
  answers: { value: 'FILE', help: 'read the answers from a .json or .yaml file, or from a saved decision: FILE.md#decision/ID' },
  set: { value: 'KEY=VALUE', repeatable: true, help: 'give one answer, such as nodes=5; see Answers below' },
  option: { value: 'ID', help: 'evaluate this option instead of the recommended one: ra, delta-crdt, postgres, …' },
  format: {
    value: 'FORMAT',
    help: `${formatNames.join(', ')} (default: text; with --write: none;\nfor a saved decision or answers format 1: markdown).\ntext is a one-screen summary; markdown adds the plan, and madr is that as a decision record;\njson has the full evaluation`,
  },
  write: knowledgeBaseFlag,
  code: { value: 'DIR', help: 'write the generated code to this directory; existing files are not changed' },
  apply: { help: 'with --code: also edit mix.exs, the configuration and the supervision tree' },
  'accept-conflicts': { help: 'with --apply: also make an edit whose place is only likely; then check it' },
  ...cacheFlags,
  ...helpFlag,
};

const [kindQuestion, ...furtherQuestions] = allQuestions;

const help = `The CAP design wizard. Recommends a design for one component (CP, AP or neither), with its behaviour in a partition,
a plan and code.

Usage: netsplit decide [FLAG…]

Without --kind or --answers, it asks its questions interactively.

Flags:
${describeFlags(flags)}

Kinds:
${formatHelpColumns((kindQuestion?.choices ?? []).map(({ id, text }) => [id, text]))}

Answers in YAML; only \`kind\` is required:
  kind: inventory
  name: seat reservations
${furtherQuestions.map(({ id, text, choices }) => `  ${`${id}: …`.padEnd(22)}# ${text}${choices ? ` (${choices.map((one) => one.id).join(', ')})` : ''}`).join('\n')}

Exit status: 0 success; 2 error, or the code for --code does not fit the load.
`;

export const decide = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const { chosenFormat, knowledgeBase, directory, root, named } = readFlags(parsed, host);
  const workspace = workspaceAround(root, parsed.has('no-cache') ? undefined : userCacheStore(host));
  const project = await mixProjectAt(root, workspace);
  const given = readGivenAnswers(parsed, host);
  const set = readSetFlags(parsed);
  const known = { ...situationFromProject(project), ...set };
  const asked = given
    ? given.situations.map((one) => ({ ...known, ...one, ...set }))
    : [(await askDecision(known, project, host)).situation];
  const reports = await Promise.all(
    asked.map(async (one, index) => {
      const report = reopen(withNameAndOption(one, named, parsed.value('option')), given?.choices?.[index], project);
      return { ...report, code: await judgedCode(report.code, root, workspace) };
    }),
  );
  const [first, ...others] = reports;
  if (!first) throw new Failure('the answers contain no component to decide on.');
  const design = given?.design;
  noteInputProblems(design, reports, host);
  if (directory !== undefined) rejectOptionsWithoutCode(reports);
  const isSaved = knowledgeBase !== undefined && (await saveDecisions(knowledgeBase, [first, ...others], given, project, host));
  const format = chosenFormat ?? defaultFormatFor(given);
  const isBrief = format === 'text' && directory !== undefined;
  if (chosenFormat || !isSaved)
    host.stdout.write(isBrief ? renderBriefs(reports, host) : renderReports([first, ...others], design, format, host));
  if (format === 'text' && (chosenFormat || !isSaved) && directory === undefined) printRequirements(reports, host);
  if (given && !knowledgeBase) noteOpenQuestions(reports, design, host);
  noteIrrelevantAnswers(given, set, host);
  const isCountGiven = set.nodes !== undefined || given?.situations.every(({ nodes }) => nodes !== undefined);
  if (project.nodesSource && !isCountGiven)
    host.note(`the number of nodes, ${project.nodes}, comes from ${project.nodesSource}. To change it, pass \`--set nodes=N\`.`);
  const replies = given ? [] : repliesAsFlags(first.decision.situation, known);
  // A run whose output is piped cannot ask again.
  if (!given && directory !== undefined) host.note(`to run this again without questions, add \`${replies.map(shellQuote).join(' ')}\`.`);
  if (host.stdout.isTTY && format === 'text' && !design && directory === undefined && first.verbatim === undefined)
    host.stdout.write(terminalFooter(first, [...parsed.args, ...replies], parsed, host));
  // Write the code last, so that a failure there does not lose a decision that took many answers.
  if (directory === undefined) return 0;
  await writeAllCode([first, ...others], root, directory, parsed.has('accept-conflicts') ? 'all' : parsed.has('apply'), host, workspace);
  const { decision } = reports.find(({ code }) => code.withheld) ?? {};
  if (decision) throw new Failure(`the code for “${titleOf(decision.situation)}” was not written, because it does not fit the load.`);
  return 0;
}

type Reports = readonly [Report, ...Report[]];

/** Validates the command line, before any question is asked. */
function readFlags(parsed: ParsedArguments, host: Host) {
  const [extra] = parsed.positionals;
  if (extra !== undefined)
    throw new Failure(`\`netsplit decide\` takes no arguments, got \`${extra}\`. To select a use case, use \`--kind ${extra}\`.`);
  const chosenFormat = parsed.has('format') ? formatOf(parsed, formatNames, 'text') : undefined;
  const knowledgeBase = knowledgeBaseOf(parsed, host);
  const directory = parsed.value('code');
  requireCompanionFlag(parsed, 'apply', ['code']);
  requireCompanionFlag(parsed, 'accept-conflicts', ['apply']);
  const root = readProjectRoot(parsed, host);
  const named = readNameFlag(parsed);
  return { chosenFormat, knowledgeBase, directory, root, named };
}

const defaultFormatFor = (given: GivenAnswers | undefined): Format => (given?.design || given?.choices ? 'markdown' : 'text');

function noteInputProblems(design: Format1 | undefined, reports: readonly ReturnType<typeof reopen>[], host: Host): void {
  for (const { first: one, second: other, why } of design ? contradictionsIn(design) : [])
    host.note(`\`${one.path}: ${one.value}\` contradicts \`${other.path}: ${other.value}\`. ${why}`);
  for (const { notice } of reports) if (notice !== undefined) host.note(printableLines(notice));
}

/** The summary only counts the requirements. `--code` and the other formats have their reasons and examples. */
function printRequirements(reports: readonly Report[], host: Host): void {
  for (const { code, verbatim } of reports) {
    if (!code.requirements || verbatim !== undefined) continue;
    const unmet = code.requirements.filter(({ status }) => status === 'not-met').length;
    const counts = `${countWithNoun(code.requirements.length, 'requirement')}${unmet > 0 ? `, ${unmet} not met` : ''}`;
    host.stdout.write(`\n${coloursFor(host.stdout, host.env).bold(checklistTitle)}: ${counts}. \`--format markdown\` lists them.\n`);
  }
}

function renderBriefs(reports: readonly Report[], { stdout, env }: Host): string {
  const text = `${reports.map(briefMarkdown).join('\n')}\n\`--format markdown\` has the plan.\n`;
  return markdownForTerminal(printableLines(text), coloursFor(stdout, env));
}

function rejectOptionsWithoutCode(reports: readonly Report[]): void {
  if (reports.some(({ verbatim }) => verbatim !== undefined))
    throw new Failure('there is no code for the saved option. Decide again with `--kind` and `--name`, or pick another with `--option`.');
}

/**
 * After its questions, the wizard asks before it replaces a decision, and returns false if the user declines. With the answers on the
 * command line, `--write` is the consent.
 */
async function saveDecisions(
  knowledgeBase: KnowledgeBase,
  [first, ...others]: Reports,
  given: GivenAnswers | undefined,
  project: ProjectFacts,
  host: Host,
): Promise<boolean> {
  const text = knowledgeBase.read();
  const { section, replaced, changed } = given?.design ? planSaveAll([first, ...others], text) : planSaveOne(first, text, project);
  if (!given && replaced.length + changed.length > 0) {
    const saved = [...replaced, ...changed].join('\n');
    host.note(printableLines(`${knowledgeBase.shown} has another decision for “${titleOf(first.decision.situation)}”.\n${saved}`));
    const isConfirmed = await confirm('Replace it?', host);
    if (isConfirmed) knowledgeBase.write(section);
    else host.note('the decision was not saved. To save it beside the other one, give it a `--name`.');
    return isConfirmed;
  }
  knowledgeBase.write(section);
  if (changed.length > 0) host.note(`the saved answers were replaced. ${changed.join(' ')}`);
  for (const sentence of replaced) host.note(printableLines(`the decision has changed. It replaces: ${sentence}`));
  return true;
}

function noteOpenQuestions(reports: readonly Report[], design: Format1 | undefined, host: Host): void {
  for (const { situation, next } of reports.map(({ decision }) => decision))
    if (next)
      host.note(
        `the recommendation${design ? ` for “${titleOf(situation)}”` : ''} may change if you answer \`${next.id}\`: ${next.text}${next.note ? ` ${printableLines(next.note)}` : ''} Pass \`--set ${next.id}=ANSWER\`.`,
      );
}

function noteIrrelevantAnswers(given: GivenAnswers | undefined, set: Situation, host: Host): void {
  if (!given || given.design || given.choices) return;
  for (const id of given.situations.flatMap((one) => irrelevantAnswers({ ...one, ...set })))
    host.note(`the answer \`${id}\` has no effect on this recommendation.`);
}

async function writeAllCode(
  [first, ...others]: Reports,
  root: string,
  directory: string,
  apply: boolean | 'all',
  host: Host,
  workspace: LazyWorkspace,
): Promise<void> {
  const created = new Set<string>();
  await writeCode(first.code, directory, host, apply, created, workspace);
  // Read the project again for each decision, so that its code builds on the files written so far.
  for (const { decision } of others) {
    const current = workspaceAround(root);
    const code = codeForSelection(decision, await mixProjectAt(root, current));
    await writeCode(await judgedCode(code, root, current), directory, host, apply, created, current);
  }
}

/** Returns a footer that repeats the decision and gives the next step, because a terminal shows only the end of a long report. */
function terminalFooter(
  { decision, selected, code }: Report,
  args: readonly string[],
  parsed: ParsedArguments,
  { stdout, env }: Host,
): string {
  const command = [...args, '--code', parsed.value('project') ?? '.', '--apply'].map(shellQuote).join(' ');
  const next = isUndecided(decision)
    ? 'Relax a requirement, or evaluate an option with `--option ID`.'
    : code.files.length > 0
      ? `No code was written. ${code.refused ?? `To write it, run \`netsplit decide ${command}\`.`}`
      : (code.refused ?? `First step: ${selected.steps[0]}`);
  return `\n${coloursFor(stdout, env).bold(printableLines(`Decision: ${headlineOf(decision, selected)}`))}\n${withMixPrefix(printableLines(next), env)}\n`;
}

/** Converts the interactive answers to flags, so that the suggested command generates the same code without asking again. */
function repliesAsFlags(situation: Situation, known: Situation): readonly string[] {
  const replied = furtherQuestions.filter(({ id }) => known[id] === undefined && (situation[id] ?? unknownAnswer) !== unknownAnswer);
  return ['--kind', String(situation.kind), ...replied.flatMap(({ id }) => ['--set', `${id}=${situation[id]}`])];
}

function readSetFlags(parsed: ParsedArguments): Situation {
  const entries = parsed.values('set').map((text) => {
    const [, key, value] = /^(\w+)=(.+)$/.exec(text) ?? [];
    const question = furtherQuestions.find(({ id }) => id === key);
    const read = question
      ? parseAnswer(question, value)
      : { expected: 'KEY=VALUE with the key of a question, such as `nodes=5`. `--help` lists them.' };
    if ('expected' in read) throw new Failure(`\`--set ${text}\`: expected ${read.expected}`);
    return [key, read.value];
  });
  return Object.fromEntries(entries);
}

/** Returns the project's folder. `--code` must match `--project`, because the generated code edits that project's files. */
function readProjectRoot(parsed: ParsedArguments, { cwd }: Host): string {
  const [project, code] = [parsed.value('project'), parsed.value('code')];
  const root = path.resolve(cwd, project ?? code ?? '');
  if (project === undefined) return root;
  if (!existsSync(path.join(root, 'mix.exs'))) throw new Failure(`\`--project ${project}\`: there is no mix.exs in this directory.`);
  if (code !== undefined && path.resolve(cwd, code) !== root)
    throw new Failure(`the code for a project is written into that project. Use \`--code ${shellQuote(project)}\`.`);
  return root;
}

function readNameFlag(parsed: ParsedArguments): Situation {
  const read = parsed.has('name') ? nameField(parsed.value('name')) : undefined;
  if (read && 'expected' in read) throw new Failure(`\`--name\`: expected at most 100 characters: ${read.expected}`);
  return read ? { name: String(read.value) } : {};
}

/** Returns the answers from `--answers` and `--kind`, or undefined if they must be asked interactively. */
function readGivenAnswers(parsed: ParsedArguments, host: Host): GivenAnswers | undefined {
  const file = parsed.value('answers');
  const given: GivenAnswers = file === undefined ? { situations: [{}] } : loadAnswers(file, host.cwd);
  const flag = ['kind', 'name', 'option'].find((name) => parsed.has(name));
  if (flag !== undefined && given.situations.length > 1)
    throw new Failure(`\`--${flag}\` applies to one decision, and \`${file}\` holds ${given.situations.length}.`);
  const kind = parsed.value('kind');
  if (kind !== undefined && kindQuestion) {
    const read = parseAnswer(kindQuestion, kind);
    if ('expected' in read) throw new Failure(`\`--kind ${kind}\`: expected ${read.expected}${kindHint(kind)}`);
    return givenForKind(given, String(read.value), host);
  }
  if (given.situations.every((one: Situation) => one.kind !== undefined)) return given;
  if (file !== undefined) throw new Failure(`\`${file}\` does not specify a use case: add \`kind: …\`, or use \`--kind\`.`);
  if (host.stdin.isTTY && host.stderr.isTTY) return undefined;
  throw new Failure('no use case given. Use `--kind KIND` or `--answers FILE`, or run the command in a terminal.');
}

/** Applies `--kind` to the answers of one decision. The choice and the answers for another use case do not apply. */
function givenForKind(given: GivenAnswers, kind: string, host: Host): GivenAnswers {
  const [situation = {}] = given.situations;
  const changed = withKind(situation, kind);
  if (!isOtherKind(situation, kind)) return { ...given, situations: [changed] };
  const dropped = Object.keys(situation).flatMap((id) => (id in changed ? [] : `\`${id}\``));
  if (dropped.length > 0) host.note(`these answers are for \`kind: ${situation.kind}\`, and are left out: ${dropped.join(', ')}.`);
  return { situations: [changed], ...(given.choices && { choices: [] }) };
}

/** Adds `--name` and `--option` to the answers. Throws a `Failure` for an invalid option. */
function withNameAndOption(answers: Situation, named: Situation, option: string | undefined): Situation {
  const situation = { ...answers, ...named, ...(option !== undefined && { option }) };
  const expected = optionError(situation);
  if (expected !== undefined)
    throw new Failure(`\`${option === undefined ? 'option:' : '--option'} ${situation.option}\`: expected ${expected}`);
  return situation;
}

type Format = (typeof formatNames)[number];

function renderReports(reports: Reports, design: Format1 | undefined, format: Format, host: Host): string {
  return design ? renderFormat1Design(design, reports, format, host) : renderDecision(reports[0], format, host);
}

/** Renders the decisions from a version 1 answers file, in the layout of the release that used that version. */
function renderFormat1Design(design: Format1, reports: readonly Report[], format: Format, host: Host): string {
  const each = (title: (report: Report) => string) =>
    reports.map((one) => printableLines(title(one)) + renderDecision(one, format, host)).join('\n');
  switch (format) {
    case 'json':
      return `${JSON.stringify(format1Json(design, reports), null, 2)}\n`;
    case 'markdown':
      return printableLines(
        [`# Distributed design: ${escapeMarkdown(design.name)}\n`, ...reports.map((one) => partMarkdown(one, 2))].join('\n'),
      );
    case 'madr':
      return each((one) => (reports.length === 1 ? '' : `<!-- ${decisionRecord(one).fileName} -->\n`));
    case 'text':
      return each(({ decision }) => `${design.name}: ${titleOf(decision.situation)}\n\n`);
  }
}

function renderDecision(report: Report, format: Format, host: Host): string {
  switch (format) {
    case 'json':
      return `${JSON.stringify(reportJson(report), null, 2)}\n`;
    case 'markdown':
      return printableLines(documentMarkdown(report));
    case 'madr':
      return printableLines(decisionRecord(report).text);
    case 'text':
      return markdownForTerminal(printableLines(answerMarkdown(report)), coloursFor(host.stdout, host.env));
  }
}

/** Renders Markdown for a terminal: removes backslash escapes, and shows a leading `**title**` in bold. */
function markdownForTerminal(markdown: string, colours: Colours): string {
  const literal = (line: string): string => line.replace(/\\([\\`*_[\]<>#|~&])/g, '$1');
  return highlightMarkdown(markdown, colours, (line) => literal(line.replace(/^\*\*(.*?)\*\*/, (_, title: string) => colours.bold(title))));
}
