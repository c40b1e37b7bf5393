/** Makes the project of a case: what `mix new --sup shop`, the wizard and the snippets write, under the case's own files. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { writeProject } from '../support/lab';
import { expand, snippet } from '../support/snippets';
import { type Case, casesFolder, type Edit } from './cases';

export interface Project {
  readonly root: string;
  /** They are loaded from `ERL_LIBS`, so that no case compiles a library. */
  readonly applications: readonly string[];
}

const atoms = (names: readonly string[]): string => `[${names.map((name) => `:${name}`).join(', ')}]`;

const mixFile = (applications: readonly string[], included: readonly string[] = []): string => `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, version: "0.1.0", consolidate_protocols: false, deps: deps()]
  def application, do: [extra_applications: ${atoms(applications)}, included_applications: ${atoms(included)}, mod: {Shop.Application, []}]

  defp deps do
    []
  end
end
`;

const applicationFile = (children: readonly string[]): string => `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = [${children.join(', ')}]
    Supervisor.start_link(children, strategy: :one_for_one, name: Shop.Supervisor)
  end
end
`;

const repoSettings = '\nconfig :shop, Shop.Repo, url: System.fetch_env!("DATABASE_URL"), queue_target: 5_000, log: false\n';

export async function createProject(one: Case): Promise<Project> {
  const applications = new Set(['logger', 'crypto', ...(one.applications ?? [])]);
  const included: string[] = [];
  const root = writeProject({
    'mix.exs': mixFile(['logger']),
    'priv/repo/migrations/.keep': '',
    'config/runtime.exs': 'import Config\n',
    'lib/shop/application.ex': applicationFile(one.children ?? []),
    'test/test_helper.exs': 'ExUnit.start(timeout: 180_000, assert_receive_timeout: 30_000, capture_log: true)\n',
  });
  for (const [name, id] of Object.entries(one.recipes ?? {})) {
    const [option, kind] = id.split(' ') as [OptionId, string];
    const recipe = recipes[option]?.[kind];
    assert.ok(typeof recipe === 'object', `There is no recipe "${id}".`);
    // The cases connect their nodes themselves. With a package for discovery, the project gets no libcluster.
    const project = await mixProjectAt(root);
    const connected = { ...project, dependencies: [...project.dependencies, 'peerage'] };
    const { files, dependencies } = codeForOption(option, kind, name, connected, one.answers);
    for (const file of files) if (one.generatedDrills || !file.path.startsWith('test/')) writeProject({ [file.path]: file.text }, root);
    for (const { name } of dependencies) applications.add(name);
    included.push(...(recipe.includedApplications ?? []).filter((name) => !applications.has(name)));
  }
  for (const [file, prefix] of Object.entries(one.snippets ?? {}))
    appendFileSync(path.join(root, file), `\n${expand(snippet(prefix), file, {}, '/src/shop/')}\n`);
  for (const [file, template] of Object.entries(one.templates ?? {}))
    writeProject({ [file]: readFileSync(template, 'utf8').replaceAll('MyApp', 'Shop') }, root);
  writeProject({ 'mix.exs': mixFile([...applications], included) }, root);
  const [own, settings, moreSettings] = [
    path.join(casesFolder, one.name),
    path.join(root, 'config/runtime.exs'),
    path.join(root, 'config/more.exs'),
  ];
  if (existsSync(own)) cpSync(own, root, { recursive: true });
  if (applications.has('ecto_sql')) appendFileSync(settings, repoSettings);
  if (existsSync(moreSettings)) appendFileSync(settings, readFileSync(moreSettings));
  for (const edit of one.edits ?? []) applyEdit(root, edit);
  return { root, applications: [...applications] };
}

/** Returns a function that undoes the edit. */
export function applyEdit(root: string, { file, find, replace = '' }: Edit): () => void {
  const text = readFileSync(path.join(root, file), 'utf8');
  const parts = text.split(find);
  assert.equal(parts.length - 1, 1, `${file} must hold this once: ${find}`);
  writeProject({ [file]: parts.join(replace) }, root);
  return () => void writeProject({ [file]: text }, root);
}
