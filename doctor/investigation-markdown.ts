/** Renders an investigation as a section of the knowledge base, with blanks for the facts that only the user knows. */
import { bullets, codeSpan, escapeMarkdown, fencedCodeLines, joinLines, numberedList, proseMarkdown, table } from '../core/text/markdown';
import type { Section } from '../design/shared/learnings';
import { connectionsOf, describeView } from './connections';
import type { Cause, Diagnosis, NodeView, Observation } from './diagnosis';
import type { FindingFacts } from './gotcha';
import { type BeforeAfterCode, type DeploymentRows, type Investigation, investigateSymptom } from './investigation';
import type { ProjectNameMap } from './placeholders';
import type { Symptom } from './symptom';

const fillInPlaceholder = '_to be completed_';

const howToConfirm = 'Run Elixir code in IEx on one of the nodes and other commands in a shell, and strike out what they rule out.';

/** Renders the section. Text from a log or probe is untrusted, so it is put in code spans or code blocks, or else escaped. */
export function investigationSection(investigation: Investigation): Section {
  const { id, title, diagnosis, guide, changes, deployments } = investigation;
  const { causes, nodes = [], cannotTell } = diagnosis;
  const [first] = causes;
  const missing =
    cannotTell && !first
      ? [...cannotTell.missing, `Ask a running node, with the script of the probe in \`PROBE\`: \`${cannotTell.probe}\``]
      : [];
  const unknown = [...missing, ...diagnosis.unknown];
  const change = changes.find(({ cause }) => cause === first?.id);
  const isSuspected = first !== undefined && first.evidence.length > 0;
  return {
    id: `investigation/${id}`,
    heading: `## Bug investigation: ${proseMarkdown(title)}`,
    body: joinLines([
      '### Symptoms',
      '',
      ...symptomLines(investigation),
      '### Hypotheses',
      '',
      first
        ? `The most likely first. ${howToConfirm}`
        : `Netsplit found no known cause. ${diagnosis.checked ? `${escapeMarkdown(diagnosis.checked.text)} ` : ''}Suspected cause: ${fillInPlaceholder}`,
      '',
      ...causes.flatMap(causeLines),
      ...(guide ? ['### Investigation steps', '', ...numberedList(guide.steps.map(({ label, text }) => `**${label}.** ${text}`))] : []),
      '### Evidence',
      '',
      ...evidenceLines(diagnosis),
      ...nodeLines(nodes),
      ...deployments.flatMap(deploymentLines),
      ...(unknown.length > 0 ? ['#### Unknown', '', ...bullets(unknown.map(withoutAutolinks))] : []),
      '### Root cause',
      '',
      isSuspected ? `Suspected: ${proseMarkdown(first.title)}. Confirmed by: ${fillInPlaceholder}` : fillInPlaceholder,
      '',
      '### Fix',
      '',
      ...(isSuspected ? [proseMarkdown(first.fix), ''] : []),
      ...(change ? changeLines(change) : [`Before: ${fillInPlaceholder}`, '', `After: ${fillInPlaceholder}`, '']),
      '### Verification',
      '',
      ...bullets([
        `**Test the fix.** ${guide?.verify ?? fillInPlaceholder}`,
        `**Prevent a regression.** ${guide?.prevent ?? fillInPlaceholder}`,
        `The test failed before the fix and passes with it: ${fillInPlaceholder}`,
      ]),
    ]),
  };
}

/** Replaces every character that Markdown or the knowledge base parser treats as a line break. */
const oneLine = (text: string): string => text.replace(/[\r\n\u2028\u2029]+/g, ' ');
const quoted = (text: string): string => codeSpan(oneLine(text));

/** Escapes prose so that Markdown does not turn node names such as `app@host` into links. */
function withoutAutolinks(text: string): string {
  const words = (prose: string) =>
    prose
      .split(' ')
      .map((word) => (/@|:\/\/|www\./i.test(word) ? escapeMarkdown(word).replace(/[@:.]/g, '\\$&') : escapeMarkdown(word)))
      .join(' ');
  return oneLine(text)
    .split('`')
    .map((part, index) => (index % 2 === 1 ? codeSpan(part) : words(part)))
    .join('');
}

function symptomLines({ guide, input, diagnosis: { source, nodes = [] } }: Investigation): readonly string[] {
  const from = input === undefined ? '' : `: ${quoted(input)}`;
  const read = { symptom: [], project: ['the project’s files'], log: [`a log${from}`], probe: [`the output of the probe${from}`] }[source];
  return [
    source === 'symptom' && guide
      ? guide.looksLike
      : `What is happening: ${fillInPlaceholder}${guide ? `. Typically: ${guide.looksLike}` : ''}`,
    '',
    ...bullets([
      ...read.map((what) => `Diagnosed from ${what}`),
      `Since when, and how often: ${fillInPlaceholder}`,
      `Conditions (deploy, network failure, load): ${fillInPlaceholder}`,
      `Affected nodes: ${fillInPlaceholder}${nodes.length > 0 ? ' (see “Who sees whom” below)' : ''}`,
    ]),
  ];
}

function causeLines({ title, likelihood, why, confirm, fix }: Cause, index: number): readonly string[] {
  return [
    `#### ${index + 1}. ${proseMarkdown(title)}${likelihood ? ` (${likelihood})` : ''}`,
    '',
    proseMarkdown(why),
    '',
    ...fencedCodeLines(confirm.language ?? '', confirm.command),
    `**If so**: ${proseMarkdown(confirm.shows)}`,
    '',
    `**Fix**: ${proseMarkdown(fix)}`,
    '',
  ];
}

function evidenceLines({ causes, source }: Diagnosis): readonly string[] {
  const items = causes.flatMap(({ evidence }, index) =>
    evidence.map((observation) => observationItem(observation, source === 'symptom' ? '' : `For hypothesis ${index + 1}: `)),
  );
  return bullets([...new Set(items), `${fillInPlaceholder} with log entries, metrics and the steps that reproduce it`]);
}

function observationItem({ text, log, place, rule }: Observation, lead: string): string {
  const where = [
    ...(place ? [`${quoted(place.path)}, line ${place.line}`] : []),
    ...(log
      ? [
          `line ${log.line} of ${log.file === undefined ? 'the log' : quoted(log.file)}${log.count > 1 ? `, and ${log.count - 1} more like it` : ''}`,
        ]
      : []),
  ].join('; ');
  if (rule !== undefined && !log) return `${lead}${where}: ${proseMarkdown(oneLine(text))} (${codeSpan(rule)})`;
  // Indent the block, so that no log line can parse as a section marker, which must start in the first column.
  const block = fencedCodeLines('text', text.replace(/\r\n?|[\u2028\u2029]/g, '\n')).flatMap((part) => part.split('\n'));
  return [`${lead}${where}`.trimEnd(), '', ...block.map((line) => (line === '' ? '' : `  ${line}`))].join('\n');
}

function nodeLines(nodes: readonly NodeView[]): readonly string[] {
  if (nodes.length === 0) return [];
  const connections = connectionsOf(nodes);
  const nodeText = ({ name, notes }: NodeView) => `${quoted(name)}${notes.length > 0 ? ` (${notes.map(quoted).join(', ')})` : ''}`;
  const items = connections.groups.map(
    (group) => `${group.nodes.map(nodeText).join(', ')}: ${describeView(group, connections, ({ number }) => `no. ${number}`)}`,
  );
  return ['#### Who sees whom', '', connections.summary, '', ...numberedList(items)];
}

function deploymentLines({ title, rows }: DeploymentRows): readonly string[] {
  const cells = rows.map(({ label, value, note, place }) => [
    label,
    proseMarkdown(value),
    `${proseMarkdown(note)}${place ? ` (${quoted(`${place.path}:${place.line}`)})` : ''}`,
  ]);
  return [`#### How the nodes meet: ${proseMarkdown(title)}`, '', ...table(['Setting', 'Value', 'Source'], cells)];
}

function changeLines({ rule, language, before, after, example }: BeforeAfterCode): readonly string[] {
  const beforeLines = ['Before:', '', ...fencedCodeLines(language, before)];
  if (after !== undefined) return [...beforeLines, 'After:', '', ...fencedCodeLines(language, after)];
  const exampleLines =
    example === undefined ? [] : [`An example of correct code, from \`${rule}\`:`, '', ...fencedCodeLines(language, example)];
  return [...beforeLines, `After: ${fillInPlaceholder}`, '', ...exampleLines];
}

/** The investigation of a symptom, as a section of the knowledge base. */
export function symptomInvestigationSection(symptom: Symptom, findings: readonly FindingFacts[] = [], names: ProjectNameMap = {}): Section {
  return investigationSection(investigateSymptom(symptom, { findings, names }));
}
