/** Tests that cancelling a diagnostic pull while the client converts its response keeps neither the partial list nor its result id. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Uri } from 'vscode';
import type { vsdiag } from 'vscode-languageclient';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import { discardCancelledPulls } from '../../client/src/server/cancelled-pulls';

const uri = {} as Uri;

const reportOf = (resultId: string) => ({ kind: 'full', resultId, items: [] }) as vsdiag.RelatedFullDocumentDiagnosticReport;

test('a cancelled document pull discards its report and rejects with the cancellation error', async () => {
  const [cancelled, pull] = [new Error('cancelled'), new CancellationTokenSource()];
  let reports = 0;
  const { provideDiagnostics } = discardCancelledPulls(
    () => cancelled,
    () => reports++,
  );
  assert.deepEqual(await provideDiagnostics(uri, undefined, pull.token, () => reportOf('whole')), reportOf('whole'));
  const cancelledMeanwhile = async () => {
    pull.cancel();
    return reportOf('partial');
  };
  await assert.rejects(async () => provideDiagnostics(uri, 'whole', pull.token, cancelledMeanwhile), cancelled);
  assert.equal(reports, 1);
});

test('a cancelled workspace pull keeps only the reports from before the cancellation', async () => {
  const pull = new CancellationTokenSource();
  const kept: unknown[] = [];
  const { provideWorkspaceDiagnostics } = discardCancelledPulls(assert.fail, assert.fail);
  const keep: vsdiag.ResultReporter = (chunk) => kept.push(...(chunk?.items.map(({ resultId }) => resultId) ?? []));
  await provideWorkspaceDiagnostics([], pull.token, keep, (_previous, _token, report) => {
    report({ items: [{ ...reportOf('whole'), uri, version: null }] });
    pull.cancel();
    report({ items: [{ ...reportOf('partial'), uri, version: null }] });
    return { items: [] };
  });
  assert.deepEqual(kept, ['whole']);
});
