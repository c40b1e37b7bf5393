/** An extension with a model for the real chat. The model makes the tool calls of `script.json`, and records its last request. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { zipSync } from 'fflate';

/** The model makes one call in each turn, and then says `reply`. A tool is named by the end of its name. */
export interface Script {
  readonly calls: readonly (readonly [tool: string, input: unknown])[];
  readonly reply: string;
}

/** The content of `request.json`. */
export interface ModelRequest {
  readonly tools: readonly string[];
  readonly text: string;
  /** The results of all tool calls of the conversation. */
  readonly results: readonly string[];
}

const manifest = {
  name: 'scripted-model',
  publisher: 'netsplit-tests',
  version: '1.0.0',
  engines: { vscode: '^1.105.0' },
  main: './main.js',
  activationEvents: ['*'],
  contributes: { languageModelChatProviders: [{ vendor: 'scripted', displayName: 'Scripted' }] },
};

const main = `const { readFileSync, writeFileSync } = require('node:fs');
const { LanguageModelTextPart, LanguageModelToolCallPart, lm, workspace } = require('vscode');
const file = (name) => workspace.workspaceFolders[0].uri.fsPath + '/../' + name;
const textOf = (parts) => parts.map(({ value }) => (typeof value === 'string' ? value : '')).join('');
const model = { id: 'scripted', name: 'Scripted', family: 'scripted', version: '1', maxInputTokens: 1e6, maxOutputTokens: 1e4 };
let lastCall = 0;
exports.activate = () => {
  lm.registerLanguageModelChatProvider('scripted', {
    provideLanguageModelChatInformation: () => [{ ...model, isUserSelectable: true, capabilities: { toolCalling: true } }],
    provideTokenCount: async () => 1,
    async provideLanguageModelChatResponse(_model, messages, options, progress) {
      const tools = (options.tools ?? []).map(({ name }) => name);
      // The chat also asks for titles and the like.
      if (tools.length === 0) return progress.report(new LanguageModelTextPart('Title'));
      const parts = messages.flatMap(({ content }) => content);
      const results = parts.flatMap(({ callId, content }) => (callId && content ? textOf(content) : []));
      writeFileSync(file('request.json'), JSON.stringify({ tools, text: textOf(parts), results }));
      const { calls: [call, ...calls], reply } = JSON.parse(readFileSync(file('script.json'), 'utf8'));
      writeFileSync(file('script.json'), JSON.stringify({ calls, reply }));
      const tool = call && tools.find((name) => name.endsWith(call[0]));
      progress.report(tool ? new LanguageModelToolCallPart('call' + ++lastCall, tool, call[1]) : new LanguageModelTextPart(reply));
    },
  });
  // VS Code asks a provider for its models only on demand, or if it reads chatLanguageModels.json after it has loaded the extension.
  return lm.selectChatModels({ vendor: 'scripted' });
};
`;

/** Writes the extension into `folder` and returns its VSIX. */
export function packageScriptedModel(folder: string): string {
  const vsix = path.join(folder, 'scripted-model.vsix');
  const files = { 'extension/main.js': Buffer.from(main), 'extension/package.json': Buffer.from(JSON.stringify(manifest)) };
  writeFileSync(vsix, zipSync(files));
  return vsix;
}
