/** A stand-in for a chat: an extension whose command calls a language-model tool with the input in a file, and writes the result. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { zipSync } from 'fflate';

const manifest = {
  name: 'tool-caller',
  publisher: 'netsplit-tests',
  version: '1.0.0',
  engines: { vscode: '^1.105.0' },
  main: './main.js',
  contributes: { commands: [{ command: 'tests.callTool', title: 'Tests: Call the Tool' }] },
};

const main = `const { readFileSync, writeFileSync } = require('node:fs');
const { commands, lm, window, workspace } = require('vscode');
exports.activate = () =>
  commands.registerCommand('tests.callTool', async () => {
    const file = workspace.workspaceFolders[0].uri.fsPath + '/../call.json';
    const { id, tool, inputs } = JSON.parse(readFileSync(file, 'utf8'));
    const results = [];
    for (const input of inputs) results.push((await lm.invokeTool(tool, { input })).content[0].value);
    writeFileSync(file, JSON.stringify(results));
    window.setStatusBarMessage('Answered ' + id);
  });
`;

/** Writes the extension into `folder` and returns its VSIX. */
export function packageToolCaller(folder: string): string {
  const vsix = path.join(folder, 'tool-caller.vsix');
  const files = { 'extension/main.js': Buffer.from(main), 'extension/package.json': Buffer.from(JSON.stringify(manifest)) };
  writeFileSync(vsix, zipSync(files));
  return vsix;
}
