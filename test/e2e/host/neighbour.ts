/** A stand-in for another Elixir extension: it registers the language again, with brackets and a grammar. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { zipSync } from 'fflate';

const manifest = {
  name: 'elixir-colours',
  publisher: 'netsplit-tests',
  version: '1.0.0',
  engines: { vscode: '^1.105.0' },
  contributes: {
    languages: [{ id: 'elixir', extensions: ['.ex', '.exs'], configuration: './language.json' }],
    grammars: [{ language: 'elixir', scopeName: 'source.elixir', path: './elixir.json' }],
  },
};

const language = {
  comments: { lineComment: '#' },
  brackets: [
    ['(', ')'],
    ['[', ']'],
  ],
};

/** Writes the extension into `folder` and returns its VSIX. VS Code reads only `extension/` in it. */
export function packageGrammarExtension(folder: string): string {
  const vsix = path.join(folder, 'neighbour.vsix');
  const files = {
    'extension/elixir.json': readFileSync('node_modules/tm-grammars/grammars/elixir.json'),
    'extension/language.json': Buffer.from(JSON.stringify(language)),
    'extension/package.json': Buffer.from(JSON.stringify(manifest)),
  };
  writeFileSync(vsix, zipSync(files));
  return vsix;
}
