// npm run generate: writes what follows from the libraries, the rules and the snippets. npm run generate -- --check: only names what is out of date, and fails.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { lists } from './generated/lists';
import { root } from './root';

// The lists come first: what writes the rest is bundled with them.
if (!process.argv.includes('--check')) for (const [file, text] of lists()) writeFileSync(path.join(root, file), text);
const args = ['scripts/run.mjs', 'scripts/generated/all.ts', ...process.argv.slice(2)];
process.exitCode = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status ?? 1;
