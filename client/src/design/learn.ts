/** The `netsplit.learn` command: saves a finding or a rule to the project's knowledge base as a gotcha. */
import { type Diagnostic, type ExtensionContext, languages, type Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { gotchaOfFinding, gotchaOfRule } from '../../../doctor/gotcha';
import { rulesOf } from '../help/pages';
import { showOutcome } from '../ui/outcome';
import { askOne, type PickItem, separator } from '../ui/quick-input';
import { writeSectionInChosenFolder } from '../workspace/knowledge-base';
import { findEvidence } from './evidence';

/** The command's optional argument, which skips the picker: a rule and, optionally, the location of one of its findings. */
export interface LearnArgument {
  readonly rule: string;
  /** The finding's file. If omitted, the entry describes the rule in general. */
  readonly uri?: string;
  /** The finding's one-based line. Defaults to the rule's first finding in the file. */
  readonly line?: number;
}

/** Writes a finding or a rule to the knowledge base. Without an argument, the user picks one. */
export async function learn(context: ExtensionContext, client: BaseLanguageClient, argument?: unknown): Promise<void> {
  const chosen = isLearnArgument(argument)
    ? argument
    : await askOne('Pick a lesson to save to the project’s knowledge base.', lessonPickItems(context));
  if (!chosen) return;
  const { rule: id, uri, line } = chosen;
  const looked = await findEvidence(client, [id], uri === undefined ? [] : [uri]);
  if (!looked) return;
  const [rule] = looked.rules;
  if (!rule) return showOutcome({ done: false, text: `Netsplit has no rule named ${id}.` });
  if (uri === undefined) return showOutcome(await writeSectionInChosenFolder(gotchaOfRule(rule)));
  const found = looked.found.find(({ facts }) => line === undefined || facts.line === line);
  if (!found)
    return showOutcome({ done: false, text: `${id} no longer has a finding ${line === undefined ? 'in this file' : `on line ${line}`}.` });
  return showOutcome(await writeSectionInChosenFolder(gotchaOfFinding(found.facts)));
}

function isLearnArgument(value: unknown): value is LearnArgument {
  return typeof value === 'object' && value !== null && typeof (value as Partial<Record<keyof LearnArgument, unknown>>).rule === 'string';
}

/** The findings of the active file, those under the caret first, then every rule. */
function lessonPickItems(context: ExtensionContext): readonly PickItem<LearnArgument>[] {
  const editor = window.activeTextEditor;
  const rules = rulesOf(context).map(({ id, summary }) => ({ label: id, detail: summary, value: { rule: id } }));
  const here = editor ? languages.getDiagnostics(editor.document.uri).filter(({ source }) => source === 'netsplit') : [];
  if (!editor || here.length === 0) return rules;
  const underCaret = ({ range }: Diagnostic): number => Number(range.intersection(editor.selection) !== undefined);
  return [
    separator(`Findings in ${workspace.asRelativePath(editor.document.uri)}`, { rule: '' }),
    ...[...here].sort((a, b) => underCaret(b) - underCaret(a)).map((diagnostic) => findingItem(diagnostic, editor.document.uri)),
    separator('Rules', { rule: '' }),
    ...rules,
  ];
}

function findingItem({ code, message, range }: Diagnostic, uri: Uri): PickItem<LearnArgument> {
  const rule = String(typeof code === 'object' ? code.value : code);
  const line = range.start.line + 1;
  return { label: message, description: `line ${line}`, detail: rule, value: { rule, line, uri: uri.toString() } };
}
