// npm run bench:editor -- [PATH]: how long a keystroke takes in a project of 10,000 files, copies of one application, beside a parse of the edited file.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildProducts, importTypeScript } from './bundles.mjs';
import { grownProject } from './grown-project.mjs';

const files = 10_000;

await buildProducts();
const { measureEditor } = await importTypeScript('scripts/bench-editor.ts');
const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-editor-'));
try {
  const application = process.argv[2] ?? 'examples/inventory';
  const own = readdirSync(application, { recursive: true }).filter((file) => file.endsWith('.ex')).length;
  console.log(await measureEditor(grownProject(application, Math.ceil(files / own), path.join(scratch, 'project'))));
} finally {
  rmSync(scratch, { recursive: true });
}
