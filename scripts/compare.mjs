// npm run bench:compare -- [--no-growth] PATH…: `netsplit check` beside `ast-grep scan` with ten patterns, on a copy of each project (default:
// examples/tickets). Needs GNU time.
import { buildProducts, importTypeScript } from './bundles.mjs';
import { grownProject } from './grown-project.mjs';

const folders = process.argv.slice(2).filter((argument) => argument !== '--no-growth');
await buildProducts();
const { compare } = await importTypeScript('scripts/compare.ts');
for (const folder of folders.length > 0 ? folders : ['examples/tickets'])
  compare(folder, process.argv.includes('--no-growth') ? undefined : grownProject, console.log);
