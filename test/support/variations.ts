/** Tests one rule on many variants of a small project, each in a buggy and a correct version. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import { emptyConfiguration } from '../../core/lint/configuration';
import { lint } from '../../core/lint/linter';
import { createPrefilter } from '../../core/lint/prefilter';
import { levelOf } from '../../core/lint/severity';
import { rules } from '../../core/rules';
import { dedent } from '../../core/text/positions';
import { parsedProject } from './project';
import { resultsOfSuggestions } from './suggestions';

/** File texts by path. `«buggy¦correct»` marks where the two versions differ. A project without a marker has only a correct version. */
export type Files = Readonly<Record<string, string>>;

const extract = await createExtractor();
const prefilter = createPrefilter(rules);

/** A file with one module. */
export const moduleFile = (name: string, code: string): Files => ({
  [`lib/${name.replaceAll('.', '/').toLowerCase()}.ex`]: `defmodule ${name} do\n${dedent(code).replace(/^(?=.)/gm, '  ')}\nend\n`,
});

export const mixFile = (...dependencies: readonly string[]): Files => ({
  'mix.exs': `defmodule Depot.MixProject do\n  use Mix.Project\n  def project, do: [app: :depot, deps: [${dependencies.join(', ')}]]\nend\n`,
});

export function findingsOf(id: string, files: Files, strict = false) {
  const isElixir = (path: string) => /\.exs?$/.test(path);
  const facts = Object.entries(files).flatMap(([path, text]) => (isElixir(path) ? extract(path, text) : []));
  for (const file of facts) assert.ok(!file.broken, file.text);
  const project = parsedProject({ facts, texts: new Map(Object.entries(files).filter(([path]) => !isElixir(path))) });
  return facts.flatMap((file) => {
    const { findings, failures } = lint(file, {
      rules: rules.filter((rule) => rule.id === id),
      candidates: prefilter(file.text).filter((rule) => rule.id === id),
      context: { project, rpcWrappers: [] },
      levelOf: (rule) => levelOf(emptyConfiguration, rule, file.path),
      strict,
    });
    assert.deepEqual(failures, []);
    return findings.map((finding) => ({ ...finding, file }));
  });
}

/**
 * Tests that each buggy version is reported exactly once, and no correct one is. With `edits`, each finding must have a suggestion, and
 * every suggestion must clear it.
 */
export function testVariations(id: string, common: Files, variations: Readonly<Record<string, Files>>, { edits = false } = {}): void {
  for (const [title, own] of Object.entries(variations)) {
    test(`${id}: ${title}`, () => {
      const all = Object.entries({ ...common, ...own });
      const side = (which: string) => Object.fromEntries(all.map(([path, text]) => [path, text.replace(/«([^¦]*)¦([^»]*)»/g, which)]));
      const messages = (files: Files) => findingsOf(id, files).map(({ file, message }) => `${file.path}: ${message}`);
      assert.deepEqual(messages(side('$2')), [], 'the correct project is reported');
      if (!all.some(([, text]) => text.includes('«'))) return;
      const bug = side('$1');
      const [finding, ...others] = findingsOf(id, bug);
      assert.ok(finding, 'the bug is not reported');
      assert.equal(others.length, 0, 'the bug is reported more than once');
      if (!edits) return;
      const results = resultsOfSuggestions(finding, { path: finding.file.path, project: bug }, finding.file.text);
      assert.ok(results.length > 0, 'there is no suggestion');
      for (const { title, files } of results) {
        assert.deepEqual(messages({ ...bug, ...files }), [], title);
      }
    });
  }
}
