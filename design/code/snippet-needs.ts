/** The edits that add what the snippets of a document need and the project lacks: packages, `import Config`, settings and children. */

import { withMaskedLiterals } from '../../core/elixir/tokens';
import { packageOf } from '../../core/libraries/functions';
import { distinctBy } from '../../core/text/collections';
import { lineEnding } from '../../core/text/positions';
import type { OptionId } from '../decide/ids';
import { options } from '../decide/options';
import { withProposals } from './changes';
import { Configuration, importsConfig, settingsIn } from './config-file';
import { collisionOf } from './defined';
import { discoveryOf, disksAmong, hasDevelopmentTopology, variablesOf } from './deployment/existing';
import { notesForWorkloads } from './deployment/write';
import { Draft } from './draft';
import { install } from './install';
import { fillProjectNames, namesOf, snakeCase, underscored } from './names';
import { type Recipe, type RecipeFile, withEachTemplate } from './recipe';
import { runtimeConfigOf } from './release-config';
import { canStopBoot, guardModuleOf } from './release-guard';
import { isOfferedIn, readsBuildEnvironment } from './snippet-completion';
import { bootWarnings, discoveryNotes, topologyWarnings } from './snippet-discovery';
import { ownModuleOf, type SnippetMatch, sampleOf, snippetsIn, withOwnModule } from './snippet-match';
import { blocksOf, recipeAround, withTopology } from './snippet-recipe';
import { isConfiguration, type Snippet } from './snippets';
import { hasChild } from './supervision';
import { exprsOf, factsIn } from './syntax';
import type { Application, CodeFile, PlanConflict, ProjectFacts } from './types';

export interface SnippetDocument {
  /** Relative to the project; undefined for an untitled file. */
  readonly path: string | undefined;
  readonly text: string;
}

export interface SnippetOffer {
  /** That of the application, to which the paths of the files are relative. */
  readonly folder: string;
  /** The snippets that lack something. If no file changes, those that leave a step to the user. */
  readonly matches: readonly SnippetMatch[];
  /** The whole new text of each file, and the text that an edit is based on. Empty if nothing is missing. */
  readonly files: readonly (CodeFile & { readonly before?: string | undefined })[];
  /** The steps that are left to the user. What could break the next deploy comes first. */
  readonly notes: readonly string[];
  /** The lines to check where the place of an edit in `files` is only likely. */
  readonly conflicts?: readonly PlanConflict[];
  /** Set if a snippet is made for connected nodes. */
  readonly needsMesh?: true;
}

/** Stands for the snippet among the files of a recipe, so that the repo and the PubSub that it uses are set up. */
const snippetPath = 'snippet';

/** The snippets in a document, among those that are offered there. */
export function snippetsInDocument(snippets: readonly Snippet[], { path, text }: SnippetDocument): readonly SnippetMatch[] {
  return snippetsIn(snippets, text, (snippet) => isOfferedIn(snippet, path));
}

/**
 * Returns the offers to choose from; none if nothing is left to do. An umbrella's settings get one for each of its applications, unless
 * one of them has set the snippets up. `matches` are the document's, and `snippets` has at least those for configuration. The document's
 * text takes precedence over the project's copy.
 */
export function snippetOffers(
  matches: readonly SnippetMatch[],
  snippets: readonly Snippet[],
  document: SnippetDocument,
  root: ProjectFacts,
): readonly SnippetOffer[] {
  const hasWork = ({ matches }: SnippetOffer) => matches.length > 0;
  const found = matches.map((match) => withOwnModule(match, document.text));
  const applications = root.applications?.length ? root.applications : [{ folder: '.', project: root }];
  const projects = applications.map(({ project }) => project);
  const offerOf = (some: readonly SnippetMatch[], application: Application) => needsOf(some, snippets, document, application, projects);
  if (applications.length === 1) return applications.map((one) => offerOf(found, one)).filter(hasWork);
  const isSetUp = ({ files, folder }: SnippetOffer) => files.every(({ path }) => path === pathSeenFrom(folder, document.path ?? ''));
  const settled = found.map((match) => applications.map((one) => offerOf([match], one)).find(isSetUp));
  const open = found.filter((_match, index) => !settled[index]);
  const withSteps = settled.flatMap((offer) => (offer && hasWork(offer) ? [offer] : []));
  const offers = open.length > 0 ? applications.map((one) => offerOf(open, one)) : withSteps.slice(0, 1);
  return offers.map((offer) => ({ ...offer, notes: [...new Set([offer, ...withSteps].flatMap(({ notes }) => notes))] }));
}

/** Both arguments are relative to the project. */
export const pathSeenFrom = (folder: string, path: string): string =>
  '../'.repeat(folder.split('/').filter((part) => part && part !== '.').length) + path;

/** `applications` are `project` and its siblings in an umbrella. */
function needsOf(
  found: readonly SnippetMatch[],
  snippets: readonly Snippet[],
  { path, text }: SnippetDocument,
  { folder, project }: Application,
  applications: readonly ProjectFacts[],
): SnippetOffer {
  const document = { text, path: path && pathSeenFrom(folder, path) };
  const before = new Map(project.files);
  if (document.path !== undefined) before.set(document.path, document.text);
  let current: ProjectFacts = { ...project, files: before };
  const files = new Map<string, CodeFile>();
  const matches = new Set<SnippetMatch>();
  const steps = new Map<SnippetMatch, readonly string[]>();
  const warnings: string[] = [];
  const conflicts: PlanConflict[] = [];
  const add = (match: SnippetMatch, written: readonly CodeFile[]) => {
    for (const { path, text, what } of written.filter((file) => file.text !== current.files.get(file.path))) {
      files.set(path, { path, text, what, ...(before.has(path) && { edit: true }) });
      matches.add(match);
      current = { ...current, files: new Map(current.files).set(path, text) };
      if (!current.supervisors?.length && path.endsWith('/application.ex')) current = { ...current, supervisors: [path] };
    }
  };
  for (const match of found) {
    if (isConfiguration(match.snippet) && document.path !== undefined) add(match, importConfig(document.path, current));
    warnings.push(...warningsFor(match, document, current));
    if (project.app === undefined) {
      steps.set(match, ['This folder has no application of its own. Add the packages and children to the application that needs them.']);
      continue;
    }
    const needsTopology = lacksDiscovery(match, current, applications);
    const addsTopology = needsTopology && !hasDevelopmentTopology(current);
    const installed = installAround(match, snippets, current, addsTopology);
    add(match, installed.files);
    conflicts.push(...(installed.conflicts ?? []));
    if (addsTopology) warnings.push(...bootWarnings(installed.configuration.map(({ text }) => text).join('\n')));
    current = { ...current, dependencies: [...current.dependencies, ...installed.dependencies.map(({ name }) => name)] };
    const firstRun = matches.has(match) ? [...guardNotes(match, current), ...firstRunNotes(match, current)] : [];
    const discovery = addsTopology || match.snippet.prefix.startsWith('libcluster-') ? discoveryNotes(match.snippet, applications) : [];
    steps.set(match, [
      ...installed.notes.map(({ text }) => text),
      ...discovery,
      ...(needsTopology && !addsTopology ? [productionTopologyNote] : []),
      ...firstRun,
    ]);
  }
  const offered =
    matches.size > 0 ? [...matches] : found.filter((match) => steps.get(match)?.length || warningsFor(match, document, current).length);
  const notes = [...warnings, ...offered.flatMap((match) => steps.get(match) ?? [])];
  const known = variablesOf({ ...project, files: before });
  notes.push(...notesForWorkloads(disksAmong(variablesOf(current)).filter((disk) => !known.includes(disk))));
  const needsMesh = offered.some(({ snippet }) => needsSeveralNodes(snippet));
  return {
    folder,
    matches: offered,
    files: [...files.values()].map((file) => ({ ...file, before: before.get(file.path) })),
    notes: [...new Set(notes)],
    ...(conflicts.length > 0 && { conflicts: distinctBy(conflicts, ({ message }) => message) }),
    ...(needsMesh && { needsMesh }),
  };
}

function warningsFor(match: SnippetMatch, { path, text }: SnippetDocument, project: ProjectFacts): readonly string[] {
  if (!readsBuildEnvironment(match.snippet, path, project)) return topologyWarnings(match, text, project);
  const runtime = runtimeConfigOf(project).replace(/^(?:\.\.\/)+/, '');
  return [`Move \`${match.snippet.prefix}\` to \`${runtime}\`. In this file, a release gets the environment variables of its build.`];
}

const productionTopologyNote =
  'libcluster has a topology only for development, so nothing connects the members in production. Insert `libcluster-topology` in its place.';

function needsSeveralNodes({ setup: { recipe, packages = [] } = {} }: Snippet): boolean {
  return recipe ? options[recipe[0] as OptionId].connected !== undefined : packages.some((name) => packageOf(name)?.cluster);
}

/** Whether a new `ra-cluster` has nothing that connects its members. `DNSCluster` cannot find their stable names. */
function lacksDiscovery({ snippet }: SnippetMatch, project: ProjectFacts, applications: readonly ProjectFacts[]): boolean {
  if (snippet.prefix !== 'ra-cluster' || project.dependencies.includes('ra')) return false;
  return [project, ...applications].every((one) => (discoveryOf(one)?.library ?? 'dns_cluster') === 'dns_cluster');
}

/** Where inserted settings end is only an estimate, so the user adds their guard. */
function guardNotes({ snippet }: SnippetMatch, project: ProjectFacts): readonly string[] {
  const module = guardModuleOf(project, false);
  if (!module || !isConfiguration(snippet) || !canStopBoot(sampleOf(snippet))) return [];
  return [
    `Every release of the umbrella loads these settings, and does not boot without their variables. If a release lacks \`:${project.app}\`, put them inside \`if Code.ensure_loaded?(${module}) do\`.`,
  ];
}

/** Leads from a new `:ra` cluster to its first write, if the configuration has the comment with the start commands. */
function firstRunNotes({ snippet, names }: SnippetMatch, project: ProjectFacts): readonly string[] {
  const own = names.get(ownModuleOf(snippet));
  const path = runtimeConfigOf(project);
  if (snippet.prefix !== 'ra-cluster' || !own || !project.files.get(path)?.includes('# To start three nodes')) return [];
  return [
    `Run “Netsplit: Start a Local Cluster”, or start three nodes with the commands in \`${path.replace(/^(?:\.\.\/)+/, '')}\`.`,
    `On one of them, call \`${own}.form()\` once. Then write and read, as the top of \`${own}\` shows. A value survives the loss of one node.`,
  ];
}

function importConfig(path: string, { files }: ProjectFacts): readonly CodeFile[] {
  const text = files.get(path) ?? '';
  if (importsConfig(factsIn(text, path))) return [];
  return [{ path, text: `import Config${lineEnding(text).repeat(2)}${text.replace(/^\s*\n/, '')}`, what: 'Imports `Config`.' }];
}

function installAround(
  match: SnippetMatch,
  snippets: readonly Snippet[],
  facts: ProjectFacts,
  addsTopology: boolean,
): ReturnType<typeof install> {
  const { snippet, names } = match;
  const { app, repo } = namesOf(facts);
  const typedRepo = names.get('MyApp.Repo') ?? repo;
  const project = typedRepo === repo ? facts : { ...facts, repo: typedRepo };
  const write = writerFor(match, project);
  const started = (project.supervisors ?? []).flatMap((path) => exprsOf(factsIn(project.files.get(path) ?? '', path)));
  const whole = recipeAround(snippet, snippets, (child) => hasChild(started, write(child)));
  const isUnnamed = !snippet.include && !names.has(ownModuleOf(snippet));
  const code = withMaskedLiterals(sampleOf(snippet));
  // The settings belong to the application that the code reads them from.
  const reads = (/_env!?\(:my_app\b/.test(code) && names.get('my_app')) || app;
  const recipe = isUnnamed ? { needs: whole.needs, pieces: [] } : withApplication(whole, reads === app ? 'my_app' : reads);
  const adapt: Recipe['adapt'] = (general, target) => {
    const adapted = recipe.adapt?.(general, target) ?? general;
    const missing = adapted.pieces.flatMap((piece) => missingPartOf(piece, project, write));
    // The overrides for a drill come only with the settings that they override.
    const overrides = missing.some(isRuntime) ? adapted.pieces.filter((piece) => isRuntime(piece) && blocksOf(piece[1]).length === 0) : [];
    const requirements = { ...snippet.setup?.requirements, ...adapted.requirements };
    const own: Recipe = { ...adapted, requirements, pieces: [...missing, ...overrides, [snippetPath, code, '']] };
    return addsTopology && !isUnnamed ? withTopology(own, snippets, project) : own;
  };
  const installed = withProposals(install({ ...recipe, adapt }, project, app, write));
  return { ...installed, files: installed.files.filter(({ path, edit }) => path !== snippetPath && (edit || !project.files.has(path))) };
}

const isRuntime = ([path]: RecipeFile): boolean => path === 'config/runtime.exs';

function withApplication(recipe: Recipe, app: string): Recipe {
  const renamed = (text: string) => text.replaceAll(':my_app,', () => `:${app},`);
  return { ...withEachTemplate(recipe, renamed), children: (recipe.children ?? []).map(renamed) };
}

/** Returns a function that fills a template with the names in the snippet's tab stops, and otherwise with the project's. */
function writerFor({ snippet, names }: SnippetMatch, project: ProjectFacts): (template: string) => string {
  const own = names.get(ownModuleOf(snippet));
  const table = names.get('thing');
  const thing = table !== undefined && /^\w+$/.test(table) ? table : (snakeCase(own?.split('.').at(-1) ?? '') ?? 'thing');
  const typed = new Map([...names].filter(([sample]) => /^MyApp\.[\w.]+$/.test(sample)));
  if (own !== undefined) typed.set('lib/my_app/thing', `lib/${underscored(own)}`);
  const samples = [...typed.keys()].sort((a, b) => b.length - a.length).map((sample) => sample.replaceAll('.', '\\.'));
  const pattern = new RegExp(`\\b(${samples.join('|') || '(?!)'})\\b`);
  return (template) =>
    template
      .split(pattern)
      .map((part) => typed.get(part) ?? fillProjectNames(part, project, thing))
      .join('');
}

/** Leaves out the settings and tables that the project has, however they are written. */
function missingPartOf(piece: RecipeFile, project: ProjectFacts, write: (template: string) => string): readonly RecipeFile[] {
  const [path, template, what] = piece;
  if (path === 'config/test.exs') return [piece];
  if (!path.startsWith('config/')) return collisionOf([{ path, text: write(template), what }], project.defined, () => false) ? [] : [piece];
  const settings = new Configuration(new Draft(project.files), project, guardModuleOf(project, true));
  const isSet = (block: string) =>
    settingsIn('', write(block)).some(({ app, key }) => settings.find(app, key).some(({ inTest }) => !inTest));
  const missing = blocksOf(template).filter((block) => !isSet(block));
  return missing.length === 0 ? [] : [[path, `import Config\n\n${missing.join('\n\n')}\n`, what]];
}
