/** Opens the rule documentation that ships with the extension. */

import { commands, type ExtensionContext, languages, Uri, window } from 'vscode';

export function ruleDocsFolder(context: ExtensionContext): Uri {
  return Uri.joinPath(context.extensionUri, 'docs', 'rules');
}

/** Opens a rule's documentation. Without `rule`, shows a picker that lists the rules reported at the caret first. */
export async function explainRule(context: ExtensionContext, rule: unknown, heading?: unknown): Promise<void> {
  const rules = rulesOf(context);
  const chosen = typeof rule === 'string' ? rule : await pickRule(rules);
  if (chosen === undefined) return;
  if (!rules.some(({ id }) => id === chosen)) {
    void window.showErrorMessage(`Netsplit has no rule named ${chosen}.`);
    return;
  }
  const page = Uri.joinPath(ruleDocsFolder(context), `${chosen}.md`);
  try {
    await commands.executeCommand('markdown.showPreview', page.with({ fragment: typeof heading === 'string' ? anchorOf(heading) : '' }));
  } catch {
    // The built-in Markdown preview extension may be disabled.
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

/** A rule's id and its one-line description. */
export interface RuleSummary {
  readonly id: string;
  readonly summary: string;
}

/** Reads the rules from the schema of the `netsplit.rules` setting, because a browser cannot list the documentation folder. */
export function rulesOf(context: ExtensionContext): readonly RuleSummary[] {
  const general: GeneralSettings = context.extension.packageJSON.contributes.configuration[0];
  const { properties } = general.properties['netsplit.rules'];
  return Object.entries(properties).map(([id, { description }]) => ({ id, summary: description }));
}

async function pickRule(rules: readonly RuleSummary[]): Promise<string | undefined> {
  const items = rulesAtCaretFirst(rules).map(({ id, summary }) => ({ label: id, detail: summary }));
  const picked = await window.showQuickPick(items, { placeHolder: 'Search rules by name or by what they find', matchOnDetail: true });
  return picked?.label;
}

function rulesAtCaretFirst(rules: readonly RuleSummary[]): readonly RuleSummary[] {
  const editor = window.activeTextEditor;
  const here = editor ? languages.getDiagnostics(editor.document.uri).filter(({ range }) => range.intersection(editor.selection)) : [];
  const codes = new Set(here.map(({ code }) => (typeof code === 'object' ? code.value : code)));
  return [...rules.filter(({ id }) => codes.has(id)), ...rules.filter(({ id }) => !codes.has(id))];
}
