// npm run bench:editor -- [PATH…]: how long a keystroke takes in a project of 10,000 files, copies of one application, beside a parse of the edited file.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildProducts, importTypeScript } from './bundles.mjs';
import { grownProject } from './grown-project.mjs';

const files = 10_000;

await buildProducts();
const { measureEditor } = await importTypeScript('scripts/bench-editor.ts');
const applications = process.argv.length > 2 ? process.argv.slice(2) : ['examples/inventory'];
const ratios = [];
for (const application of applications) {
  const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-editor-'));
  try {
    const own = readdirSync(application, { recursive: true }).filter((file) => file.endsWith('.ex')).length;
    const { report, worst } = await measureEditor(grownProject(application, Math.ceil(files / own), path.join(scratch, 'project')));
    console.log(applications.length > 1 ? `${application}\n${report}\n` : report);
    ratios.push(worst);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
if (applications.length > 1) console.log(`the worst keystroke: ${Math.max(...ratios).toFixed(2)} times a parse`);
