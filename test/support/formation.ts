/** Small projects for the tests of how nodes meet, with their model and what the suggestions make of them. */
import assert from 'node:assert/strict';
import { noSources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import { onceFor } from '../../core/elixir/facts';
import { buildProject } from '../../core/project/build';
import { formationOf } from '../../core/project/formation/formation';
import type { ContradictionId } from '../../core/project/formation/model';
import { isElixir, isProjectFile } from '../../core/project/manifests';
import { formationFindings } from '../../core/rules/configuration/edits/formation-findings';
import { applyEdits } from '../../core/text/positions';

export type Files = Readonly<Record<string, string>>;

const extract = await createExtractor();

const projectOf = onceFor((files: Files) => {
  const all = Object.entries(files);
  const sources = noSources(extract).with(new Map(all.filter(([path]) => isElixir(path))));
  return buildProject({
    root: '/repository/backend',
    sources,
    texts: new Map(all.filter(([path]) => !isElixir(path) && isProjectFile(path))),
  });
});

export const formationIn = (files: Files) => formationOf(projectOf(files));

/** The files after each suggestion for the first contradiction, or for the first of a kind. */
export function suggestedFor(files: Files, id?: ContradictionId): readonly Files[] {
  const project = projectOf(files);
  const first = formationOf(project).contradictions.find((each) => each.id === (id ?? each.id));
  if (!first) return [];
  const { path } = first.place;
  const [finding] = formationFindings(first.rule, project, isElixir(path) ? extract(path, files[path] ?? '') : undefined);
  return (finding?.suggestions?.() ?? []).map(({ edits }) => {
    const edited = Object.entries(files).map(
      ([name, text]) =>
        [
          name,
          applyEdits(
            text,
            edits.filter((edit) => (edit.path ?? path) === name),
          ),
        ] as const,
    );
    // Without the marks of tab stops.
    return Object.fromEntries(edited.map(([name, text]) => [name, text.replace(/[\uFDD0\uFDD1]/g, '')]));
  });
}

/** A value that is wrong by itself contradicts no other place. */
const standsAlone = /^The cookie starts with|is not allowed before the `@`|the (?:host|basename) is empty/;

/** The contradiction shows its second place and has a suggestion, and each suggestion removes it and brings no other. */
export function assertRepaired(files: Files, id: ContradictionId, label = ''): void {
  const all = formationIn(files).contradictions;
  const first = all.find((each) => each.id === id);
  const rest = all.filter((each) => each.id !== id);
  assert.ok(first, `${label}: there is no contradiction`);
  assert.ok(first.others.length > 0 || standsAlone.test(first.message), `${label}: there is no second place`);
  const results = suggestedFor(files, id);
  assert.notEqual(results.length, 0, `${label}: there is no suggestion`);
  for (const result of results) {
    const { contradictions, deployments } = formationIn(result);
    const changed = Object.entries(result).flatMap(([path, text]) => (text === files[path] ? [] : [text]));
    const left = contradictions.filter(({ id }) => !rest.some((other) => other.id === id));
    assert.deepEqual(
      left.map(({ message }) => message),
      [],
      `${label}: ${left[0]?.message}\n${changed.join('\n')}`,
    );
    // A file that no longer parses has no contradiction either.
    const kinds = (some: typeof deployments) => some.map(({ platform }) => platform.kind);
    assert.deepEqual(kinds(deployments), kinds(formationIn(files).deployments), `${label}:\n${changed.join('\n')}`);
  }
}
