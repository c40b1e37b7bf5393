/** Runs one typical editing session against the built server over each transport. */

import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { type CodeAction, DiagnosticSeverity, type Hover, type MarkupContent } from 'vscode-languageserver/node';
import { rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { election, fixedElection, members, quorum as rule } from './texts';
import { nodeIpc, plainStdio, socket, worker } from './transports';

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string };

for (const transport of [plainStdio, nodeIpc, socket, worker]) {
  test(`diagnostics, hovers, fixes and shutdown work over ${transport.name}`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const editor = await startEditor(t, transport, {
      folders: [uriOf(folder)],
      initializationOptions: {
        pages: 'file:///extension/docs/rules',
        commands: ['netsplit.explainRule', 'netsplit.simulate', 'other.command'],
      },
    });
    const { capabilities, serverInfo } = editor.initialized;
    assert.deepEqual(serverInfo, { name: 'netsplit', version });
    assert.equal(capabilities.positionEncoding, 'utf-16');
    for (const other of ['documentFormattingProvider', 'definitionProvider', 'renameProvider'] as const)
      assert.equal(capabilities[other], undefined);
    await editor.registered('textDocument/diagnostic');

    const uri = uriOf(folder, 'lib/shop/election.ex');
    await editor.open(uri, election);
    const report = await editor.pull(uri);
    assert.equal(report.kind, 'full');
    const diagnostics = report.kind === 'full' ? report.items : [];
    assert.deepEqual(
      diagnostics.map(({ code, source, severity, range }) => [code, source, severity, textAt(election, range)]),
      [
        [rule, 'netsplit', DiagnosticSeverity.Error, 'length(votes) >= div(length(members), 2)'],
        [rule, 'netsplit', DiagnosticSeverity.Error, 'length(acks) >= div(length(replicas), 2)'],
      ],
    );
    assert.equal(diagnostics[0]?.codeDescription?.href, `file:///extension/docs/rules/${rule}.md`);
    const again = await editor.pull(uri, report.resultId);
    assert.deepEqual(again, { kind: 'unchanged', resultId: report.resultId });

    const hover = (await editor.connection.sendRequest('textDocument/hover', {
      textDocument: { uri },
      position: { line: 2, character: 6 },
    })) as Hover;
    assert.equal(textAt(election, hover.range ?? assert.fail()), 'length(votes) >= div(length(members), 2)');
    const { kind, value } = hover.contents as MarkupContent;
    assert.equal(kind, 'markdown');
    for (const part of [rule, 'Two majorities always share a member', `](file:///extension/docs/rules/${rule}.md)`])
      assert.ok(value.includes(part), part);

    const first = diagnostics[0] ?? assert.fail();
    const actions = await editor.codeActions(uri, first.range, { diagnostics: [first] });
    assert.deepEqual(
      actions.map(({ title, kind, isPreferred }) => [title, kind, isPreferred ?? false]),
      [
        ['Require one more than half', 'quickfix', false],
        [`Fix all ${rule} findings`, 'quickfix', false],
        [`Explain ${rule}`, 'quickfix', false],
        ['Show what happens in a partition', 'quickfix', false],
        [`Disable ${rule} for this line`, 'quickfix', false],
        [`Disable ${rule} for this file`, 'quickfix', false],
      ],
    );
    assert.deepEqual(actions[0]?.diagnostics, [first]);
    assert.deepEqual(actions[2]?.command, { title: `Explain ${rule}`, command: 'netsplit.explainRule', arguments: [rule] });
    assert.deepEqual(actions[3]?.command, {
      title: 'Show what happens in a partition',
      command: 'netsplit.simulate',
      arguments: [{ preset: 'half-is-a-quorum' }],
    });

    await editor.apply(actions[0] as CodeAction);
    assert.match(editor.textOf(uri), /div\(length\(members\), 2\) \+ 1|> div\(length\(members\), 2\)/);
    const [left, ...more] = await editor.diagnostics(uri);
    assert.equal(more.length, 0);
    assert.equal(textAt(editor.textOf(uri), left?.range ?? assert.fail()), 'length(acks) >= div(length(replicas), 2)');

    // A safe fix is preferred and part of `source.fixAll`. The quorum fix needs review, so it is not applied.
    const before = editor.textOf(uri);
    await editor.change(uri, before + members);
    const [safe] = await editor.codeActions(uri, rangeOf(editor.textOf(uri), 'clock-wall-elapsed'));
    assert.equal(safe?.isPreferred, true);
    const [fixAll, ...others] = await editor.codeActions(uri, rangeOf(editor.textOf(uri), 'defmodule'), { only: ['source.fixAll'] });
    assert.equal(others.length, 0);
    await editor.apply(fixAll ?? assert.fail('there is no action that fixes all'));
    assert.equal(editor.textOf(uri), before + members.replace('clock-wall-elapsed, ', ''));
    await editor.change(uri, fixedElection);
    assert.deepEqual(await editor.diagnostics(uri), []);

    // The severity rises once .tool-versions shows that the project runs on OTP 27.
    const checkout = uriOf(folder, 'lib/shop/checkout.ex');
    await editor.open(
      checkout,
      'defmodule Shop.Checkout do\n  def run(f) do\n    a = System.os_time(:millisecond)\n    f.()\n    System.os_time(:millisecond) - a > 5_000\n  end\nend\n',
    );
    assert.deepEqual((await editor.diagnostics(checkout)).map(severityOf), [['clock-wall-elapsed', DiagnosticSeverity.Information]]);
    writeFileSync(path.join(folder, '.tool-versions'), 'erlang 27.1\nelixir 1.17.2\n');
    const created = editor.refresh();
    await editor.changeFiles([{ uri: uriOf(folder, '.tool-versions'), type: 1 }]);
    await created;
    assert.deepEqual((await editor.diagnostics(checkout)).map(severityOf), [['clock-wall-elapsed', DiagnosticSeverity.Warning]]);
    rmSync(path.join(folder, '.tool-versions'));
    const deleted = editor.refresh();
    await editor.changeFiles([{ uri: uriOf(folder, '.tool-versions'), type: 3 }]);
    await deleted;
    assert.deepEqual((await editor.diagnostics(checkout)).map(severityOf), [['clock-wall-elapsed', DiagnosticSeverity.Information]]);

    assert.deepEqual(
      editor.log.filter(({ type }) => type <= 2),
      [],
    );
    assert.equal(await editor.shutdown(), 0);
    assert.equal(editor.server.errors(), '');
  });
}

function severityOf({ code, severity }: { readonly code?: unknown; readonly severity?: unknown }) {
  return [code, severity];
}
