/** The rules' pages, which are shipped with the extension. */

import { commands, type ExtensionContext, languages, Uri, window } from 'vscode';
import { retiredRule } from '../../core/lint/retired';

/** The folder of the pages. */
export function pagesOf(context: ExtensionContext): Uri {
  return Uri.joinPath(context.extensionUri, 'docs', 'rules');
}

/** Shows the page of a rule; without one, of the rule that the user picks, those under the caret first. */
export async function explainRule(context: ExtensionContext, rule: unknown, heading?: unknown): Promise<void> {
  const rules = rulesOf(context);
  const chosen = typeof rule === 'string' ? rule : await pickRule(rules);
  if (chosen === undefined) return;
  if (!rules.some(({ id }) => id === chosen) && !retiredRule(chosen)) {
    void window.showErrorMessage(`Netsplit has no rule named ${chosen}.`);
    return;
  }
  const page = Uri.joinPath(pagesOf(context), `${chosen}.md`);
  try {
    await commands.executeCommand('markdown.showPreview', page.with({ fragment: typeof heading === 'string' ? anchorOf(heading) : '' }));
  } catch {
    // The preview is an extension, which can be turned off.
    await window.showTextDocument(page);
  }
}

/** The id that the Markdown preview gives a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

interface GeneralSettings {
  readonly properties: {
    readonly 'netsplit.rules': { readonly properties: Readonly<Record<string, { readonly description: string }>> };
  };
}

/** A rule, and what it finds. */
export interface RuleSummary {
  readonly id: string;
  readonly summary: string;
}

/** From the setting that names every rule: in a browser the folder of the pages cannot be listed. */
export function rulesOf(context: ExtensionContext): readonly RuleSummary[] {
  const general: GeneralSettings = context.extension.packageJSON.contributes.configuration[0];
  const { properties } = general.properties['netsplit.rules'];
  return Object.entries(properties)
    .filter(([id]) => !retiredRule(id))
    .map(([id, { description }]) => ({ id, summary: description }));
}

async function pickRule(rules: readonly RuleSummary[]): Promise<string | undefined> {
  const items = caretFirst(rules).map(({ id, summary }) => ({ label: id, detail: summary }));
  const picked = await window.showQuickPick(items, { placeHolder: 'Search rules by name or by what they find', matchOnDetail: true });
  return picked?.label;
}

function caretFirst(rules: readonly RuleSummary[]): readonly RuleSummary[] {
  const editor = window.activeTextEditor;
  const here = editor ? languages.getDiagnostics(editor.document.uri).filter(({ range }) => range.intersection(editor.selection)) : [];
  const codes = new Set(here.map(({ code }) => (typeof code === 'object' ? code.value : code)));
  return [...rules.filter(({ id }) => codes.has(id)), ...rules.filter(({ id }) => !codes.has(id))];
}
