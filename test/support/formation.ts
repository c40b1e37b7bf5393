/** Builds the cluster formation model of small in-memory projects. */
import assert from 'node:assert/strict';
import { emptySources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import { onceFor } from '../../core/elixir/facts';
import { buildProject } from '../../core/project/build';
import { formationOf } from '../../core/project/formation/formation';
import type { ContradictionId } from '../../core/project/formation/model';
import { isElixir, isProjectFile } from '../../core/project/manifests';

export type Files = Readonly<Record<string, string>>;

const extract = await createExtractor();

export const projectOf = onceFor((files: Files) => {
  const all = Object.entries(files);
  const sources = emptySources(extract).with(new Map(all.filter(([path]) => isElixir(path))));
  return buildProject({
    root: '/repository/backend',
    sources,
    texts: new Map(all.filter(([path]) => !isElixir(path) && isProjectFile(path))),
  });
});

export const formationIn = (files: Files) => formationOf(projectOf(files));

/** Matches messages about a value that is invalid by itself, and so needs no second location. */
const singleLocationMessage = /^The cookie starts with|is not allowed before the `@`|the (?:host|basename) is empty/;

/** Asserts that the contradiction is reported, with the second location that it conflicts with, if it needs one. */
export function assertReported(files: Files, id: ContradictionId, label = ''): void {
  const all = formationIn(files).contradictions;
  const first = all.find((each) => each.id === id);
  assert.ok(first, `${label}: there is no contradiction`);
  assert.ok(first.others.length > 0 || singleLocationMessage.test(first.message), `${label}: there is no second place`);
}
