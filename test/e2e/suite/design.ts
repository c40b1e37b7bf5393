import assert from 'node:assert/strict';
import { suite, teardown, test } from 'mocha';
import { ConfigurationTarget, commands, env, type Tab, TabInputWebview, window, workspace } from 'vscode';
import { scenarioFor } from '../../../design/simulate/scenario-for';
import { closeAll, fileAt, open, remove, until, untilFindings, write } from './editor';
import { quorum, votes, votesFindings } from './texts';

const learningsFile = 'project-learnings.md';

async function textOf(file: string): Promise<string> {
  return new TextDecoder().decode(await workspace.fs.readFile(fileAt(file)));
}

async function fileExists(file: string): Promise<boolean> {
  return workspace.fs.stat(fileAt(file)).then(
    () => true,
    () => false,
  );
}

function pages(kind: string): readonly Tab[] {
  const all = window.tabGroups.all.flatMap(({ tabs }) => tabs);
  return all.filter(({ input }) => input instanceof TabInputWebview && input.viewType.endsWith(`netsplit.${kind}`));
}

suite('Design', () => {
  teardown(async () => {
    await closeAll();
    if (await fileExists(learningsFile)) await remove(learningsFile);
  });

  test('each netsplit.design call opens a new page, while netsplit.simulate reuses one', async () => {
    for (const count of [1, 2]) {
      await commands.executeCommand('netsplit.design', { kind: 'cart', offline: true });
      await until(
        () => pages('design'),
        (shown) => shown.length === count,
        `${count} pages`,
      );
    }
    const scenario = scenarioFor('delta-crdt', 'cart');
    for (const argument of [undefined, { preset: 'even-split' }, { scenario }]) {
      await commands.executeCommand('netsplit.simulate', argument);
      await until(
        () => pages('simulator'),
        (shown) => shown.length === 1,
        'one page',
      );
    }
  });

  test('the simulator takes a preset or a scenario file with a seed, and copies it', async () => {
    const copied = async (argument: object) => {
      await commands.executeCommand('netsplit.simulate', { ...argument, copy: true });
      const { protocol, nodes, seed } = JSON.parse(await env.clipboard.readText());
      return [protocol, nodes, seed];
    };
    assert.deepEqual(await copied({ preset: 'majority-split', seed: 7 }), ['raft', 5, 7]);
    const scenario = { protocol: 'counter', nodes: 2, steps: [{ at: 0, do: 'drift', node: 'n1', rate: 2 }] };
    assert.deepEqual(await copied({ scenario }), ['counter', 2, 1]);
    await commands.executeCommand('netsplit.simulate', { scenario, play: true });
    await until(
      () => pages('simulator'),
      (shown) => shown.length === 1,
      'one page',
    );
  });
});

suite('Learnings', () => {
  const file = 'lib/votes.ex';

  teardown(async () => {
    await workspace.getConfiguration('files').update('readonlyInclude', undefined, ConfigurationTarget.Workspace);
    await workspace.getConfiguration('netsplit').update('learnings.path', undefined, ConfigurationTarget.Workspace);
    await closeAll();
    for (const name of [file, learningsFile, 'docs/learned.md', 'windows.md']) if (await fileExists(name)) await remove(name);
  });

  test('netsplit.learn records a finding with its wrong and corrected code', async () => {
    const { document } = await open(file, votes);
    await untilFindings(document.uri, votesFindings);
    await commands.executeCommand('netsplit.learn', { rule: quorum, uri: document.uri.toString(), line: 3 });
    const text = await textOf(learningsFile);
    assert.match(text, /^## Distributed Systems Gotchas\n\n### /);
    assert.match(text, /Found in `lib\/votes\.ex`, line 3\./);
    assert.match(text, /\*\*Wrong\*\*[\s\S]*div\(length\(replicas\), 2\)\n[\s\S]*\*\*Right\*\*[\s\S]*div\(length\(replicas\), 2\) \+ 1/);
  });

  test('netsplit.learn preserves existing text and line endings, and is idempotent', async () => {
    const theirs = '# Ours\r\n\r\nKept  \r\n';
    await write(learningsFile, theirs);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    const once = await textOf(learningsFile);
    assert.ok(once.startsWith(theirs));
    assert.doesNotMatch(once, /[^\r]\n/);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.equal(await textOf(learningsFile), once);
    // Mixed line endings are preserved byte for byte.
    await write(learningsFile, `Mixed\r\n\n${theirs}`);
    await until(
      async () => (await workspace.openTextDocument(fileAt(learningsFile))).getText().startsWith('Mixed'),
      (newer) => newer,
      'the editor to see the change',
    );
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    const mixed = await textOf(learningsFile);
    assert.ok(mixed.startsWith(`Mixed\r\n\n${theirs}`));
    assert.match(mixed, /Distributed Systems Gotchas/);
  });

  test('learnings.path selects the file, and cannot point outside the workspace', async () => {
    await workspace.getConfiguration('netsplit').update('learnings.path', 'docs/learned.md', ConfigurationTarget.Workspace);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.match(await textOf('docs/learned.md'), /Distributed Systems Gotchas/);
    assert.equal(await fileExists(learningsFile), false);
    await workspace.getConfiguration('netsplit').update('learnings.path', '../outside.md', ConfigurationTarget.Workspace);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.equal(await fileExists('../outside.md'), false);
  });

  test('a read-only learnings file is left unchanged', async () => {
    await write(learningsFile, '# Ours\n');
    await workspace.getConfiguration('files').update('readonlyInclude', { [`**/${learningsFile}`]: true }, ConfigurationTarget.Workspace);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.equal(await textOf(learningsFile), '# Ours\n');
    // Mixed line endings are written without the editor.
    await write(learningsFile, '# Ours\r\n\n');
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.equal(await textOf(learningsFile), '# Ours\r\n\n');
    assert.deepEqual(
      workspace.textDocuments.filter(({ isDirty }) => isDirty).map(({ uri }) => uri.path),
      [],
    );
  });

  test('a learnings file in UTF-16 is saved as UTF-8', async () => {
    await workspace.getConfiguration('netsplit').update('learnings.path', 'windows.md', ConfigurationTarget.Workspace);
    await workspace.fs.writeFile(fileAt('windows.md'), new Uint8Array([0xff, 0xfe, 0xe9, 0, 0x0a, 0]));
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.match(await textOf('windows.md'), /^é\n\n## Distributed Systems Gotchas/);
  });

  test('a learnings file with invalid UTF-8 is left unchanged', async () => {
    const bytes = new Uint8Array([0x23, 0x20, 0xc3, 0x28, 0x0a]);
    await workspace.fs.writeFile(fileAt(learningsFile), bytes);
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.deepEqual([...(await workspace.fs.readFile(fileAt(learningsFile)))], [...bytes]);
  });

  test('a learnings file with unsaved changes is edited but not saved', async () => {
    const editor = await open(learningsFile, '# Ours\n');
    await until(
      () => editor.document.getText(),
      (text) => text === '# Ours\n',
      'the editor to see the file',
    );
    assert.ok(await editor.edit((edit) => edit.insert(editor.document.positionAt(7), 'Not yet.\n')));
    await commands.executeCommand('netsplit.learn', { rule: quorum });
    assert.equal(await textOf(learningsFile), '# Ours\n');
    assert.match(editor.document.getText(), /^# Ours\nNot yet\.\n[\s\S]*Distributed Systems Gotchas/);
    assert.ok(editor.document.isDirty);
    await commands.executeCommand('undo');
    assert.equal(editor.document.getText(), '# Ours\nNot yet.\n');
  });

  test('netsplit.investigate opens a page that netsplit.diagnose then reuses', async () => {
    const titles = () => pages('diagnosis').map(({ label }) => label);
    await commands.executeCommand('netsplit.investigate', { symptom: 'duplicate-leaders' });
    await until(titles, (shown) => shown.join() === 'Bug Investigation', 'the investigation');
    await commands.executeCommand('netsplit.diagnose', { from: 'project' });
    await until(titles, (shown) => shown.join() === 'Cluster Diagnosis', 'the diagnosis');
  });
});
