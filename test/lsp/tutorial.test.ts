/** Tests the editor steps of docs/tutorial.md. test/support/tutorial.ts runs its terminal steps. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { completionAt } from '../../design/code/snippet-completion';
import { decide } from '../../design/decide/decide';
import { offeredKinds } from '../../design/decide/kind-search';
import { expand, snippets } from '../support/snippets';
import { pullCapabilities, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

const page = readFileSync('docs/tutorial.md', 'utf8').replaceAll('\r\n', '\n');
const fromTutorial = (pattern: RegExp): string => pattern.exec(page)?.[1] ?? assert.fail(`The tutorial does not match ${pattern}`);

test("the tutorial's quick fix removes the squiggle on the line that it names", async (t) => {
  const folder = temporaryFolder(t);
  cpSync('examples/gifts', folder, { recursive: true });
  const workspace = { ...pullCapabilities.workspace, workspaceEdit: { documentChanges: true, changeAnnotationSupport: {} } };
  const editor = await startEditor(t, inMemory, { folders: [folder], capabilities: { ...pullCapabilities, workspace } });
  const file = fromTutorial(/in VS Code, then `(\S+)`/);
  const uri = uriOf(folder, file);
  await editor.open(uri, readFileSync(`examples/gifts/${file}`, 'utf8'));
  const [squiggle] = await editor.diagnostics(uri);
  assert.ok(squiggle);
  assert.equal(squiggle.range.start.line + 1, Number(fromTutorial(/squiggle on line (\d+)/)));

  const [fix] = await editor.codeActions(uri, squiggle.range);
  assert.ok(fix);
  assert.equal(fix.title, fromTutorial(/choose \*([^*]+)\*/));
  assert.equal(page.includes('Proposed Changes'), fix.edit?.changeAnnotations !== undefined);
  await editor.apply(fix);
  assert.deepEqual(await editor.diagnostics(uri), []);
});

test("the tutorial's snippet completes in its file, and expands to the code that it shows", () => {
  const file = fromTutorial(/create `(\S+)`/);
  const [first] = completionAt(snippets, fromTutorial(/Type `(\S+)`/), `/src/gifts/${file}`)?.snippets ?? [];
  assert.ok(first);
  const typed = { ':cut, :kill, :rolling': fromTutorial(/scenarios to `(\S+)`/), 'MyApp.Store': fromTutorial(/the module `(\S+)`/) };
  assert.equal(expand(first, file, typed).trimEnd(), fromTutorial(/Save the file:\s+```elixir\n([\s\S]*?)\n```/));
});

test("the wizard finds the tutorial's use case, and recommends a cache only if a delay is acceptable", () => {
  const { commands } = JSON.parse(readFileSync('package.json', 'utf8')).contributes;
  assert.equal(
    commands.find(({ title }: { title: string }) => title === fromTutorial(/`F1`,\s+run\s+\*Netsplit: ([^*]+)\*/))?.command,
    'netsplit.design',
  );
  const [first] = offeredKinds(fromTutorial(/type `(\w+)`/));
  assert.deepEqual([first?.text, first?.id], [fromTutorial(/pick \*([^*]+)\*/), fromTutorial(/--kind (\w+)/)]);
  assert.equal(decide({ kind: 'configuration', late: 'now' }).recommended?.option, 'postgres');
  assert.equal(decide({ kind: 'configuration', late: 'seconds' }).recommended?.option, 'pubsub-cache');
});

test("the tutorial's change applies to the example, and no rule reports it", async (t) => {
  const [file, removed, added] = [/^--- (\S+)$/m, /^--- \S+\n-(.+)$/m, /^--- \S+\n-.+\n\+(.+)$/m].map(fromTutorial) as [
    string,
    string,
    string,
  ];
  const source = readFileSync(`examples/gifts/${file}`, 'utf8');
  assert.ok(source.includes(removed));
  const folder = temporaryFolder(t);
  cpSync('examples/gifts', folder, { recursive: true });
  const editor = await startEditor(t, inMemory, { folders: [folder], capabilities: pullCapabilities });
  await editor.open(uriOf(folder, file), source.replace(removed, added));
  assert.deepEqual(await editor.diagnostics(uriOf(folder, file)), []);
});
