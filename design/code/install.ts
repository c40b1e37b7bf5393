/** Writes a recipe into a project: its files and settings, and the packages, the repo, the PubSub and the children that it needs. */

import { ignoreFilterAdviceFor, testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { addChildren, pubsubChild } from './children';
import { Configuration } from './config-file';
import { diskVariablesIn, productionCodeOf, suppliesVariable } from './deployment/existing';
import { Draft } from './draft';
import { drillPath } from './drill/recipes';
import { notesForImages } from './image-files';
import { migrationPath } from './migrations';
import { type ApplicationsKey, withApplication, withTestIgnoreFilter } from './mix-file';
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

type InstallResult = Pick<
  GeneratedCode,
  'files' | 'children' | 'isSupervised' | 'dependencies' | 'configuration' | 'notes' | 'manual' | 'proposals' | 'conflicts'
>;

/** Applies a recipe to a draft of the project. `write` renders a template with the project's names. `deploy` runs after its files. */
export function install(
  general: Recipe,
  project: ProjectFacts,
  app: string,
  write: (template: string) => string,
  deploy?: (target: InstallTarget) => Addition,
): InstallResult {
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

  const services = repoAndPubSubNeedsOf(recipe, target);
  const { usesRepo, usesPubSub, lacksRepo } = services;
  const configuration = [...recipe.pieces, ...(lacksRepo ? repoSettings : [])].flatMap((piece) => addRecipeFile(piece, target));
  if (lacksRepo && project.repo === undefined) draft.create(`lib/${app}/repo.ex`, write(repoModule), 'The repo.');
  const added = deploy?.(target);
  if (added) configuration.push(...added.configuration, ...added.pieces.flatMap((piece) => addRecipeFile(piece, target)));
  completeRuntimeSettings(configuration, project, draft);
  const needs = [...packagesFor(recipe, services, target), ...(added?.needs ?? [])];
  const children = childrenFor([...(added?.children ?? []), ...(recipe.children ?? [])], services);
  const unstarted = children.filter((child) => !starts(child));
  const used = [...(usesRepo ? ['MyApp.Repo'] : []), ...(usesPubSub ? [pubsubChild] : [])];
  const isWanted = children.length > 0 || (used.length > 0 && paths.length > 0);
  const isSupervised = isWanted && addChildren(children, used, target) && unstarted.length > 0 && unstarted.every(starts);
  const dependencies = addPackages(draft, needs, project, recipe.requirements);
  for (const name of recipe.applications ?? []) addApplication('extra_applications', name, draft);
  for (const name of recipe.includedApplications ?? []) addApplication('included_applications', name, draft);
  if (recipe.pieces.some(([path]) => path === drillPath)) ignoreDrillFiles(draft);

  addNotes(recipe, services, children, target);
  // A store does not start without its settings, also if an earlier run wrote them.
  const isStore = recipe.pieces.some(([, template]) => diskVariablesIn(template).length > 0);
  const needed = [...[...draft.files, ...configuration].map(({ path }) => path), ...(isStore ? [runtimeConfigOf(project)] : [])];
  draft.note(isStore ? 'boot' : 'deploy', ...notesForImages(needed, project));
  return {
    ...draft.finish(),
    children: unstarted.map(write),
    ...(isSupervised && { isSupervised }),
    dependencies,
    configuration,
    notes: draft.notes,
    ...(draft.manual.length > 0 && { manual: draft.manual }),
  };
}

const anyTemplateMatches = ({ pieces }: Recipe, pattern: RegExp): boolean => pieces.some(([, template]) => pattern.test(template));
const mentionsRepo = (recipe: Recipe): boolean => recipe.needs.includes('oban') || anyTemplateMatches(recipe, /\bMyApp\.Repo\b/);
export const mentionsPubSub = (recipe: Recipe): boolean => anyTemplateMatches(recipe, /\bMyApp\.PubSub\b/);
const hasMixFile = ({ files }: ProjectFacts): boolean => files.has('mix.exs');
const isOnPostgres = ({ database }: ProjectFacts): boolean => (database ?? 'PostgreSQL') === 'PostgreSQL';

/** Whether a recipe uses the repo and the PubSub, and whether they must be added to the project. */
interface RepoAndPubSubNeeds {
  readonly usesRepo: boolean;
  readonly usesPubSub: boolean;
  readonly hasOwnRepo: boolean;
  readonly lacksRepo: boolean;
  readonly lacksPubSub: boolean;
}

function repoAndPubSubNeedsOf(recipe: Recipe, { project, app, draft, starts, write }: InstallTarget): RepoAndPubSubNeeds {
  const usesRepo = mentionsRepo(recipe);
  const usesPubSub = mentionsPubSub(recipe);
  // A generated repo that nothing starts does not count: an earlier run created its file but skipped the edits.
  const hasOwnRepo = project.repo !== undefined && (starts('MyApp.Repo') || draft.read(`lib/${app}/repo.ex`) !== write(repoModule));
  const lacksRepo = usesRepo && hasMixFile(project) && !hasOwnRepo && !project.hasUnknownRepo && isOnPostgres(project);
  // In an umbrella, a sibling application may start it.
  const lacksPubSub = usesPubSub && hasMixFile(project) && !starts(pubsubChild) && !(isInUmbrella(project) && project.pubsub !== undefined);
  return { usesRepo, usesPubSub, hasOwnRepo, lacksRepo, lacksPubSub };
}

function packagesFor(recipe: Recipe, { usesRepo, usesPubSub }: RepoAndPubSubNeeds, { project, settings }: InstallTarget): Recipe['needs'] {
  const lacksDriver = isOnPostgres(project) && project.locked?.postgrex === undefined;
  // Postgrex encodes JSON with Jason by default, but does not pull Jason in. A generated Phoenix project already lists Jason.
  const storesJson = recipe.needs.includes('oban') || anyTemplateMatches(recipe, /, :map\b|\bjsonb\b/);
  const hasJson =
    project.dependencies.includes('phoenix') || project.locked?.jason !== undefined || settings.find('postgrex', 'json_library').length > 0;
  return [
    ...recipe.needs,
    ...(usesRepo ? ['ecto_sql'] : []),
    ...(usesRepo && lacksDriver ? ['postgrex'] : []),
    ...(hasMixFile(project) && storesJson && !hasJson && isOnPostgres(project) ? ['jason'] : []),
    ...(usesPubSub ? ['phoenix_pubsub'] : []),
  ];
}

function childrenFor(own: readonly string[], { lacksRepo, lacksPubSub }: RepoAndPubSubNeeds): readonly string[] {
  return [...(lacksRepo ? ['MyApp.Repo'] : []), ...(lacksPubSub ? [pubsubChild] : []), ...own];
}

function repoAndPubSubNotes(
  { usesRepo, usesPubSub, hasOwnRepo, lacksRepo }: RepoAndPubSubNeeds,
  { project, starts }: InstallTarget,
): readonly string[] {
  const notes: string[] = [];
  if (usesPubSub && !hasMixFile(project))
    notes.push(`The code needs \`${pubsubChild}\` in the supervision tree, as a Phoenix application has it.`);
  if (usesRepo && project.hasUnknownRepo)
    notes.push(
      '`ecto_repos` is computed, so your repo is not known. Use it in place of `MyApp.Repo`, and move any new migration to its folder.',
    );
  else if (usesRepo && hasMixFile(project) && !lacksRepo && !starts('MyApp.Repo') && !(isInUmbrella(project) && hasOwnRepo))
    notes.push('The code needs the Ecto repo `MyApp.Repo`, which was not found in the supervision tree. Make sure that it starts first.');
  if (lacksRepo) notes.push('`MyApp.Repo` is new: it needs PostgreSQL on localhost. Run `mix ecto.create`, also with `MIX_ENV=test`.');
  return notes;
}

/** Adds a note for each step that is left to the user. */
function addNotes(recipe: Recipe, services: RepoAndPubSubNeeds, children: readonly string[], target: InstallTarget): void {
  const { project, draft, write } = target;
  const { lacksRepo } = services;
  const note = (text: string) => draft.note('code', write(text));
  for (const text of repoAndPubSubNotes(services, target)) note(text);
  if (draft.files.some(({ path }) => path.includes('/migrations/')))
    note(`Run \`mix ecto.migrate\` before the application starts${lacksRepo ? ', also with `MIX_ENV=test`' : ''}.`);
  const needsUrl = lacksRepo || (services.usesRepo && productionCodeOf(project).includes(repoAddress));
  if (needsUrl && !suppliesVariable(project, 'DATABASE_URL'))
    draft.note('boot', 'Set `DATABASE_URL`, and `ECTO_IPV6=true` if the database has only an IPv6 address.');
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

function ignoreDrillFiles(draft: Draft): void {
  const mix = draft.read('mix.exs');
  if (mix === undefined || !ignoreFilterAdviceFor(mix, 'drill')) return;
  const edited = withTestIgnoreFilter(mix);
  if (edited !== undefined) draft.edit('mix.exs', edited, 'Adds `test_ignore_filters`.');
  else
    draft.note(
      'drill',
      `On Elixir 1.19 and later, add \`${testIgnoreFiltersOption}\` to \`project/0\` in mix.exs, or \`mix test\` warns about the drill file.`,
    );
}

function addApplication(key: ApplicationsKey, name: string, draft: Draft): void {
  const mix = draft.read('mix.exs');
  const edited = mix === undefined ? undefined : withApplication(mix, key, name);
  if (edited === undefined) draft.note('code', `Add \`:${name}\` to \`${key}\` in mix.exs.`);
  else draft.edit('mix.exs', edited, `Adds :${name}.`);
}
