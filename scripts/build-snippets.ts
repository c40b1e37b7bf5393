// A step of the build: writes the snippets that are not committed, below the folder in its argument.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { builtSnippetsFile } from '../design/code/snippet-files';
import { readSnippets, snippetFiles } from './generated/snippets/index';
import { root } from './root';

const file = path.join(process.argv[2] ?? root, builtSnippetsFile);
const { built } = snippetFiles(root, readSnippets(root));
mkdirSync(path.dirname(file), { recursive: true });
// Touching an unchanged file would make the whole build stale.
if (!existsSync(file) || readFileSync(file, 'utf8') !== built) writeFileSync(file, built);
