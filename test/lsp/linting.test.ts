/** Tests that a rule that throws loses only its own findings, and is logged once per file. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import { rules } from '../../core/rules';
import { createWorkspace } from '../../core/workspace/workspace';
import { createLintService } from '../../server/src/document/linting';
import { noFiles } from '../../server/src/files/client-files';
import { parseSettings } from '../../server/src/protocol/settings';
import { rule } from '../support/rules';
import { election, quorum } from './texts';

test('a rule that throws is logged by name once per file, and the other rules still report', async () => {
  const broken = rule('always-broken', {
    triggers: { words: ['defmodule'] },
    check: () => {
      throw new Error('as it always does');
    },
  });
  const all = [broken, ...rules];
  const log: string[] = [];
  const { linterFor, documentSettingsOf } = createLintService({
    rules: all,
    workspace: createWorkspace({ files: noFiles, folders: () => [], extract: await createExtractor(), rules: all }),
    settingsOf: async () => parseSettings(undefined),
    onLate: () => {},
    folders: () => [],
    log: (message) => void log.push(message),
  });
  for (const uri of ['untitled:a', 'untitled:b']) {
    const lintText = (await linterFor(await documentSettingsOf(uri)))?.lint ?? assert.fail();
    for (const text of [election, `${election}\n`]) {
      const { findings } = lintText(text).result;
      assert.deepEqual(
        findings.map((finding) => finding.rule.id),
        [quorum, quorum],
      );
    }
  }
  assert.equal(log.length, 2);
  assert.match(log[0] ?? '', /^The rule always-broken failed on untitled:a: Error: as it always does/);
  assert.match(log[1] ?? '', /^The rule always-broken failed on untitled:b: /);
});
