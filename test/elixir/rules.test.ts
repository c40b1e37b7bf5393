import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import { lint } from '../../core/lint/linter';
import type { Example } from '../../core/lint/pages/page';
import { createPrefilter } from '../../core/lint/prefilter';
import type { Rule } from '../../core/lint/rule';
import { isProjectFile } from '../../core/project/manifests';
import { rules } from '../../core/rules';
import { applyEdits } from '../../core/text/positions';
import { withoutCarets } from '../support/carets';
import { parsedProject } from '../support/project';
import { casesOf, isElixir, nameOf } from '../support/rule-cases';
import { resultsOfSuggestions } from '../support/suggestions';
import { newCompilerErrors } from './compiler-errors';
import { startOracle } from './oracle';

const oracle = await startOracle();
const extract = await createExtractor();
after(() => oracle.stop());

for (const rule of rules) {
  test(`The examples of ${rule.id} are Elixir, and stay formatted and compile when they are fixed`, async () => {
    for (const example of casesOf(rule)) {
      for (const [name, text] of textsOf(example)) {
        const fault = await oracle.parse(text);
        assert.equal(fault, undefined, `${nameOf(example)}, ${name}: ${fault?.message} at ${fault?.line}:${fault?.column}\n${text}`);
      }
      if (example.bad === undefined || !isElixir(example)) continue;

      const bad = withoutCarets(example.bad);
      const formatted = await isFormatted(bad);
      for (const { title, fixed } of editedTexts(rule, example, bad)) {
        const fault = await oracle.parse(fixed);
        assert.equal(fault, undefined, `${nameOf(example)} after “${title}”: ${fault?.message}\n${fixed}`);
        if (formatted) assert.equal(fixed.trimEnd(), (await oracle.format(fixed)).trimEnd(), `${nameOf(example)} after “${title}”`);
        const brought = await newCompilerErrors(oracle, bad, fixed);
        assert.deepEqual(brought, [], `${nameOf(example)} after “${title}”:\n${fixed}`);
      }
    }
  });
}

function textsOf(example: Example): readonly (readonly [string, string])[] {
  const others = Object.entries(example.project ?? {}).filter(([path]) => /\.exs?$/.test(path));
  const own = isElixir(example) ? [['bad', example.bad] as const, ['good', example.good] as const] : [];
  const named = [...own, ...others];
  return named.flatMap(([name, text]) => (text === undefined ? [] : [[name, text] as const]));
}

async function isFormatted(text: string): Promise<boolean> {
  return (await oracle.format(text)).trimEnd() === text.trimEnd();
}

/** The text in the place of the example after each fix and each suggestion that the rule offers for it. */
function editedTexts(rule: Rule, example: Example, text: string): readonly { readonly title: string; readonly fixed: string }[] {
  const path = example.path;
  const file = extract(path, text);
  const project = example.project && projectWith({ ...example.project, [path]: text });
  const candidates = createPrefilter([rule])(text);
  const context = { rpcWrappers: [], ...(project && { project }) };
  const { findings } = lint(file, { rules: [rule], candidates, context, levelOf: () => rule.severity, strict: true });
  return findings.flatMap((finding) => [
    ...(finding.fix ? [{ title: finding.fix.title, fixed: applyEdits(text, finding.fix.edits) }] : []),
    ...resultsOfSuggestions(finding, example, text).map(({ title, files }) => ({ title, fixed: files?.[path] ?? text })),
  ]);
}

function projectWith(files: Readonly<Record<string, string>>) {
  const texts = Object.entries(files);
  const facts = texts.filter(([path]) => /\.exs?$/.test(path)).map(([path, text]) => extract(path, text));
  return parsedProject({ texts: new Map(texts.filter(([path]) => isProjectFile(path))), facts });
}
