// npm run generate: regenerates the files derived from the libraries, rules and snippets. With --check, only lists stale files, and fails
// if there are any.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { indexFiles } from './generated/lists';
import { root } from './root';

// Write the index files first, because the generator of the other files imports them.
if (!process.argv.includes('--check')) for (const [file, text] of indexFiles()) writeFileSync(path.join(root, file), text);
const args = ['scripts/run.mjs', 'scripts/generated/all.ts', ...process.argv.slice(2)];
process.exitCode = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status ?? 1;
