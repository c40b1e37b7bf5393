/** Writes a recipe into a project: its files and settings, and the packages, the repo, the PubSub and the children that it needs. */

import { needsIgnoreFilter } from '../../core/project/mix';
import { testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { addChildren, pubsubChild } from './children';
import { Configuration } from './config-file';
import { disksOf, productionCodeOf, suppliesVariable } from './deployment/existing';
import { Draft } from './draft';
import { drillPath } from './drill/recipes';
import { notesForImages } from './image-files';
import { migrationPath } from './migrations';
import { type ApplicationsKey, editMix, withApplication, withTestIgnoreFilter } from './mix-file';
import { addPackages } from './packages';
import type { Addition, InstallTarget, Recipe, RecipeFile } from './recipe';
import { completeRuntimeSettings, runtimeConfigOf } from './release-config';
import { guardModuleOf, isInUmbrella } from './release-guard';
import { hasChild } from './supervision';
import { exprsOf } from './syntax';
import type { GeneratedCode, ProjectFacts, Step } from './types';

const repoModule = `defmodule MyApp.Repo do
  use Ecto.Repo, otp_app: :my_app, adapter: Ecto.Adapters.Postgres
end
`;

const repoAddress = `url: System.fetch_env!("DATABASE_URL"),
    socket_options: if(System.get_env("ECTO_IPV6") in ~w(true 1), do: [:inet6], else: [])`;

const repoSettings: readonly RecipeFile[] = [
  ['config/config.exs', 'import Config\n\nconfig :my_app, ecto_repos: [MyApp.Repo]\n', 'The repo.'],
  [
    'config/runtime.exs',
    `import Config

# The database: a local one in development and tests.
if config_env() in [:dev, :test] do
  config :my_app, MyApp.Repo, url: "ecto://postgres:postgres@localhost/my_app_#{config_env()}"
else
  config :my_app, MyApp.Repo,
    ${repoAddress}
end
`,
    'The address of the database.',
  ],
];

/** Applies a recipe to a draft of the project. `write` renders a template with the project's names. `deploy` runs after its files. */
export function install(
  general: Recipe,
  project: ProjectFacts,
  app: string,
  write: (template: string) => string,
  deploy?: (target: InstallTarget) => Addition,
): Omit<GeneratedCode, 'module' | 'repo'> {
  const draft = new Draft(project.files);
  const settings = new Configuration(draft, project, guardModuleOf(project, (general.children ?? []).length > 0 || mentionsRepo(general)));
  const paths = project.supervisors ?? [];
  const starts = (child: string) =>
    paths.flatMap((path) => draft.factsOf(path) ?? []).some((file) => hasChild(exprsOf(file), write(child)));
  const target: InstallTarget = { project, app, draft, settings, starts, write };
  // Create the main module first, because the first file is the one shown to the user.
  const [first] = general.pieces;
  if (first?.[0].startsWith('lib/')) draft.create(write(first[0]), write(first[1]), first[2]);
  const recipe = general.adapt?.(general, target) ?? general;

  const [usesRepo, usesPubSub] = [mentionsRepo(recipe), mentionsPubSub(recipe)];
  const [lacksRepo, lacksPubSub] = [usesRepo && needsNewRepo(target), usesPubSub && needsNewPubSub(target)];
  const configuration = [...recipe.pieces, ...(lacksRepo ? repoSettings : [])].flatMap((piece) => addRecipeFile(piece, target));
  if (lacksRepo && project.repo === undefined) draft.create(`lib/${app}/repo.ex`, write(repoModule), 'The repo.');
  const added = deploy?.(target);
  if (added) configuration.push(...added.configuration, ...added.pieces.flatMap((piece) => addRecipeFile(piece, target)));
  completeRuntimeSettings(configuration, project, draft);
  const needs = [...packagesFor(recipe, target), ...(added?.needs ?? [])];
  const children = [lacksRepo ? 'MyApp.Repo' : [], lacksPubSub ? pubsubChild : [], added?.children ?? [], recipe.children ?? []].flat();
  const unstarted = children.filter((child) => !starts(child));
  const used = [...(usesRepo ? ['MyApp.Repo'] : []), ...(usesPubSub ? [pubsubChild] : [])];
  const isWanted = children.length > 0 || (used.length > 0 && paths.length > 0);
  const isSupervised = isWanted && addChildren(children, used, target) && unstarted.length > 0 && unstarted.every(starts);
  const dependencies = addPackages(draft, needs, project, recipe.requirements);
  for (const name of recipe.applications ?? []) addApplication('extra_applications', name, draft);
  for (const name of recipe.includedApplications ?? []) addApplication('included_applications', name, draft);
  const mix = draft.factsOf('mix.exs');
  if (mix && recipe.pieces.some(([path]) => path === drillPath) && needsIgnoreFilter(mix, 'drill'))
    editMix(draft, withTestIgnoreFilter, 'Adds `test_ignore_filters`.', ignoreFilterStep, 'drill');

  addNotes(recipe, lacksRepo, children, target);
  // A store does not start without its settings, also if an earlier run wrote them.
  const isStore = disksOf(recipe).length > 0;
  const needed = [...[...draft.files, ...configuration].map(({ path }) => path), ...(isStore ? [runtimeConfigOf(project)] : [])];
  draft.note(isStore ? 'boot' : 'deploy', ...notesForImages(needed, project));
  return {
    ...draft.finish(),
    children: unstarted.map(write),
    ...(isSupervised && { isSupervised }),
    dependencies,
    configuration,
    notes: draft.notes.toSorted((a, b) => Number(b.kind === 'packages') - Number(a.kind === 'packages')),
    ...(draft.manual.length > 0 && { manual: draft.manual }),
  };
}

const anyTemplateMatches = ({ pieces }: Recipe, pattern: RegExp): boolean => pieces.some(([, template]) => pattern.test(template));
const mentionsRepo = (recipe: Recipe): boolean => recipe.needs.includes('oban') || anyTemplateMatches(recipe, /\bMyApp\.Repo\b/);
export const mentionsPubSub = (recipe: Recipe): boolean => anyTemplateMatches(recipe, /\bMyApp\.PubSub\b/);
const hasMixFile = ({ files }: ProjectFacts): boolean => files.has('mix.exs');
const isOnPostgres = ({ database }: ProjectFacts): boolean => (database ?? 'PostgreSQL') === 'PostgreSQL';

/** Whether the project must get a repo. Notes the steps for a new one, and for one that the code may not find. */
function needsNewRepo({ project, app, draft, starts, write }: InstallTarget): boolean {
  const note = (text: string) => draft.note('code', write(text));
  // A generated repo that nothing starts does not count: an earlier run created its file but skipped the edits.
  const hasOwn = project.repo !== undefined && (starts('MyApp.Repo') || draft.read(`lib/${app}/repo.ex`) !== write(repoModule));
  const isNew = hasMixFile(project) && !hasOwn && !project.hasUnknownRepo && isOnPostgres(project);
  if (project.hasUnknownRepo)
    note('`ecto_repos` is computed, so your repo is not known. Use it in place of `MyApp.Repo`, and move any new migration to its folder.');
  else if (isNew) note('`MyApp.Repo` is new: it needs PostgreSQL on localhost. Run `mix ecto.create`, also with `MIX_ENV=test`.');
  else if (hasMixFile(project) && !starts('MyApp.Repo') && !(isInUmbrella(project) && hasOwn))
    note('The code needs the Ecto repo `MyApp.Repo`, which was not found in the supervision tree. Make sure that it starts first.');
  if ((isNew || productionCodeOf(project).includes(repoAddress)) && !suppliesVariable(project, 'DATABASE_URL'))
    draft.note('boot', 'Set `DATABASE_URL`, and `ECTO_IPV6=true` if the database has only an IPv6 address.');
  return isNew;
}

function needsNewPubSub({ project, draft, starts, write }: InstallTarget): boolean {
  if (!hasMixFile(project))
    draft.note('code', write(`The code needs \`${pubsubChild}\` in the supervision tree, as a Phoenix application has it.`));
  // In an umbrella, a sibling application may start it.
  return hasMixFile(project) && !starts(pubsubChild) && !(isInUmbrella(project) && project.pubsub !== undefined);
}

function packagesFor(recipe: Recipe, { project, settings }: InstallTarget): Recipe['needs'] {
  const lacksDriver = isOnPostgres(project) && project.locked?.postgrex === undefined;
  // Postgrex encodes JSON with Jason by default, but does not pull Jason in. A generated Phoenix project already lists Jason.
  const storesJson = recipe.needs.includes('oban') || anyTemplateMatches(recipe, /, :map\b|\bjsonb\b/);
  const hasJson =
    project.dependencies.includes('phoenix') || project.locked?.jason !== undefined || settings.find('postgrex', 'json_library').length > 0;
  return [
    ...recipe.needs,
    ...(mentionsRepo(recipe) ? ['ecto_sql', ...(lacksDriver ? ['postgrex'] : [])] : []),
    ...(hasMixFile(project) && storesJson && !hasJson && isOnPostgres(project) ? ['jason'] : []),
    ...(mentionsPubSub(recipe) ? ['phoenix_pubsub'] : []),
  ];
}

/** Adds a note for each step that is left to the user. */
function addNotes(recipe: Recipe, lacksRepo: boolean, children: readonly string[], { project, draft, write }: InstallTarget): void {
  const note = (text: string) => draft.note('code', write(text));
  if (draft.files.some(({ path }) => path.includes('/migrations/')))
    note(`Run \`mix ecto.migrate\` before the application starts${lacksRepo ? ', also with `MIX_ENV=test`' : ''}.`);
  if (lacksRepo)
    draft.note('deploy', 'Run the migrations at each deploy. A release has no Mix: call `Ecto.Migrator` with its `eval` command.');
  const count = (text = '', sign = '') => text.split(write(sign)).length;
  for (const [sign, text] of recipe.schedules ?? [])
    if (draft.files.some((file) => count(file.text, sign) > count(project.files.get(file.path), sign))) note(text);
  if (children.some((child) => child.includes('{Agent, fn -> :the_work end}')))
    note('Replace `{Agent, fn -> :the_work end}` in the supervision tree with your own child.');
  if (children.length > 0 && project.dependencies.includes('boundary'))
    note('Your project uses Boundary. Add the new children and libraries to the `exports` and `deps` that `mix compile` warns about.');
  for (const one of recipe.notes ?? []) {
    const { kind, text, variable }: Step = typeof one === 'string' ? { kind: 'code', text: one } : one;
    if (variable && suppliesVariable(project, variable)) continue;
    draft.note(kind, write(text.replace('config/runtime.exs', () => runtimeConfigOf(project))));
  }
}

/** Adds one template to the draft. Returns its settings if it is a config template, otherwise nothing. */
function addRecipeFile(
  [path, template, what]: RecipeFile,
  { project, draft, settings, write }: InstallTarget,
): GeneratedCode['configuration'] {
  const name = write(path.slice(path.lastIndexOf('/') + 1));
  if (path.startsWith('config/')) return [settings.add(name, write(template), write(what))].filter(({ text }) => text !== '');
  const existing = [...project.files.keys(), ...draft.files.map((file) => file.path)];
  const { migrationsFolder = 'priv/repo/migrations', now = Date.UTC(2026, 0) } = project;
  draft.create(
    path.includes('/migrations/') ? migrationPath(migrationsFolder, name, existing, now) : write(path),
    write(template),
    write(what),
  );
  return [];
}

const addApplication = (key: ApplicationsKey, name: string, draft: Draft): void =>
  editMix(draft, (mix) => withApplication(mix, key, name), `Adds :${name}.`, `Add \`:${name}\` to \`${key}\` in mix.exs.`);

const ignoreFilterStep = `On Elixir 1.19 and later, add \`${testIgnoreFiltersOption}\` to \`project/0\` in mix.exs, or \`mix test\` warns about the drill file.`;
