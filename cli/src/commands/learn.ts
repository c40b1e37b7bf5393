/** `netsplit learn`: documents a rule or a bug as Markdown, for the project's knowledge base. */

import path from 'node:path';
import { factsOfRule } from '../../../core/lint/evidence';
import { resolvePlaceholderNames } from '../../../core/project/own-names';
import { rules } from '../../../core/rules/index';
import { didYouMean } from '../../../core/text/nearest';
import type { Section } from '../../../design/shared/learnings';
import { gotchaOfFinding, gotchaOfRule } from '../../../doctor/gotcha';
import { symptomInvestigationSection } from '../../../doctor/investigation-markdown';
import { codeForSymptom } from '../../../doctor/symptom-code';
import { symptoms } from '../../../doctor/symptoms';
import { withForwardSlashes } from '../../../host/disk';
import { knowledgeBaseFlag, knowledgeBaseOf } from '../design/knowledge-base';
import { mixProjectAt } from '../design/mix-project';
import { writeCode } from '../design/write-code';
import { Failure } from '../failure';
import { findingFacts } from '../lint/lint-paths';
import { openWorkspace } from '../lint/open-workspace';
import { describeFlags, type Flags, formatHelpColumns, helpFlag, type ParsedArguments, requireCompanionFlag } from '../options/arguments';
import { unknownRuleMessage } from '../options/rule-levels';
import type { ExitStatus, Host } from '../terminal/host';
import { printableLines } from '../terminal/text';
import { defineCommand } from './command';

const flags: Flags = {
  gotcha: { value: 'RULE', help: 'document a rule, or its first finding in PATH' },
  investigation: {
    value: 'SYMPTOM',
    optional: true,
    help: 'document a bug: possible causes, how to confirm each, and related\nfindings in PATH (default: the working directory)',
  },
  write: knowledgeBaseFlag,
  code: {
    value: 'DIR',
    help: 'with --investigation: write code that fixes or diagnoses the usual\ncause into DIR; existing files are never changed',
  },
  ...helpFlag,
};

const help = `Document a rule or a bug for your team, as Markdown.

Usage: netsplit learn [PATH…] --gotcha RULE [--write [FILE]]
       netsplit learn [PATH…] --investigation SYMPTOM [--write [FILE]] [--code DIR]

Without --write, the text goes to standard output. To save a design decision, use \`netsplit decide --write\`.

Flags:
${describeFlags(flags)}

Symptoms:
${symptomRows()}
`;

export const learn = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  if (parsed.has('gotcha') === parsed.has('investigation')) throw new Failure('use either `--gotcha RULE` or `--investigation SYMPTOM`.');
  const directory = parsed.value('code');
  requireCompanionFlag(parsed, 'code', ['investigation']);
  const knowledgeBase = knowledgeBaseOf(parsed, host);
  const rule = parsed.value('gotcha');
  const section =
    rule !== undefined
      ? await gotchaSection(rule, parsed.positionals, host)
      : await investigationSection(parsed.value('investigation'), parsed.positionals, host);
  if (knowledgeBase) knowledgeBase.write(section);
  else host.stdout.write(printableLines(`${section.heading}\n\n${section.body.trimEnd()}\n`));
  if (directory !== undefined) await writeSymptomCode(parsed.value('investigation') ?? '', directory, host);
  return 0;
}

/**
 * Writes the code that fixes or diagnoses a symptom. If `directory` is not a Mix project, the modules are named after the project in the
 * working directory.
 */
async function writeSymptomCode(symptom: string, directory: string, host: Host): Promise<void> {
  const project = await mixProjectAt(path.resolve(host.cwd, directory));
  const app = project.app ?? (await mixProjectAt(host.cwd)).app;
  const code = codeForSymptom(symptom, { ...project, ...(app !== undefined && { app }) });
  await writeCode(code, directory, host, 'never');
}

async function gotchaSection(id: string, paths: readonly string[], host: Host): Promise<Section> {
  const rule = rules.find((candidate) => candidate.id === id);
  if (!rule) throw new Failure(unknownRuleMessage(`--gotcha ${id}`, id, rules));
  if (paths.length === 0) return gotchaOfRule(factsOfRule(rule));
  const [finding] = await findingFacts(paths, [rule], host);
  if (!finding) throw new Failure(`\`${id}\` has no findings in ${paths.map((given) => `\`${given}\``).join(', ')}.`);
  return gotchaOfFinding(finding);
}

async function investigationSection(id: string | undefined, paths: readonly string[], host: Host): Promise<Section> {
  const symptom = symptoms.find((candidate) => candidate.id === id);
  if (!symptom) throw new Failure(unknownSymptomMessage(id));
  const wanted = new Set(symptom.hypotheses.flatMap((hypothesis) => hypothesis.rules));
  const findings = await findingFacts(
    paths.length > 0 ? paths : ['.'],
    rules.filter((rule) => wanted.has(rule.id)),
    host,
  );
  const { projects } = (await openWorkspace(host.cwd, paths)).workspace;
  const root = await projects.rootOf(withForwardSlashes(path.resolve(host.cwd, paths[0] ?? '.')));
  const project = root === undefined ? undefined : await projects.factsOf(root);
  return symptomInvestigationSection(symptom, findings, project && resolvePlaceholderNames(project));
}

function unknownSymptomMessage(id: string | undefined): string {
  const known = symptoms.map((symptom) => symptom.id);
  const wrong = id === undefined ? '`--investigation` needs a symptom.' : `unknown symptom \`${id}\`.${didYouMean(id, known)}`;
  return `${wrong} Expected one of:\n${symptomRows()}`;
}

function symptomRows(): string {
  return formatHelpColumns(symptoms.map(({ id, title }): readonly [string, string] => [id, title]));
}
