/** Gathers what code generation needs: core's facts about a Mix project, and the files that the code edits. */

import { definitionOf } from '../../core/analysis/values/data-flow';
import { descendants, isEmptyList, keywordValue, stringValue } from '../../core/elixir/ir';
import { readLockedVersions } from '../../core/libraries/versions';
import { mixOptionOf } from '../../core/project/additions/mix-options';
import { readMix } from '../../core/project/mix';
import type { Database } from '../decide/project';
import { clusterAnswersOf } from './cluster-answers';
import { configFiles, settingsIn } from './config-file';
import { readDefinedNames } from './defined';
import { deploymentOf, discoveryOf } from './deployment/existing';
import { buildpackPins } from './elixir-version';
import { mentionsLibrary } from './in-use';
import { mixFactsIn } from './mix-file';
import { underscored } from './names';
import { mayImportOban, obanFiles } from './oban/instance';
import { localConfigName, runtimeConfigPathIn } from './release-config';
import { probePathOf } from './startup-probe/probe';
import { hasChild, pubsubIn } from './supervision';
import { factsIn, nameCodeOf, valuesOf } from './syntax';
import type { MixProjectReader, ProjectFacts } from './types';

const databases: readonly (readonly [Database, driver: string, adapter: string])[] = [
  ['PostgreSQL', 'postgrex', 'Postgres'],
  ['MySQL', 'myxql', 'MyXQL'],
  ['SQLite', 'ecto_sqlite3', 'SQLite3'],
  ['SQL Server', 'tds', 'Tds'],
];

/** Reads a Mix project, tolerating missing files. Migrations are recorded with empty text, unless they mention Oban or FunWithFlags. */
export async function projectFacts(reading: MixProjectReader): Promise<ProjectFacts> {
  const { read, peek = read, list, now } = reading;
  const files = new Map<string, string>();
  const keep = async (path: string) => {
    const text = await read(path);
    if (text !== undefined) files.set(path, text);
    return text;
  };
  const mix = mixFactsIn((await keep('mix.exs')) ?? '');
  const { app, appsPath, configPath } = readMix(mix) ?? {};
  const lockfile = mixOptionOf(mix, 'project', 'lockfile');
  const module = mix.modules.flatMap(({ name }) => /^(.+)\.(?:MixProject|Mixfile)$/.exec(name)?.[1] ?? [])[0];
  const releases = files.has('mix.exs') ? await reading.setup?.() : undefined;
  const { application } = releases ?? {};
  const { dependencies = [], supervisors = [] } = application ?? {};
  const lock = readLockedVersions((await read(stringValue(lockfile && definitionOf(mix, lockfile)) ?? 'mix.lock')) ?? '');
  const configFolder = configPath?.replace(/\/[^/]*$/, '') ?? 'config';
  for (const name of [...configFiles, localConfigName]) await keep(`${configFolder}/${name}`);
  const root = /^(?:\.\.\/)*/.exec(configFolder)?.[0] ?? '';
  const runtimeConfigPath = await readRuntimeConfig(root, app ?? 'my_app', read, keep);
  const settings = [...files].flatMap(([path, text]) => (path === 'mix.exs' ? [] : settingsIn(path, text)));

  const repos = settings.filter(({ key }) => key === 'ecto_repos');
  const repoFile = factsIn(app === undefined ? '' : ((await keep(`lib/${app}/repo.ex`)) ?? ''));
  const listed = repos.find((one) => one.app === app) ?? repos[0];
  const repoList = listed && definitionOf(listed.file, listed.value);
  const [first] = (repoList ? [...descendants(repoList)] : []).flatMap((e) => (e.kind === 'list' ? e.items.slice(0, 1) : []));
  const repo =
    first?.kind === 'alias' ? first.name : repoFile.modules.find(({ uses }) => uses.some((use) => use.module === 'Ecto.Repo'))?.name;
  const repoText = repo && (await read(`lib/${underscored(repo)}.ex`));
  const { exprs, modules } = repoText ? factsIn(repoText) : repoFile;
  const repoCode = [...exprs, ...modules.flatMap(({ uses }) => uses.flatMap(({ options }) => (options ? [...descendants(options)] : [])))];
  const [database] =
    databases.find(([, , adapter]) => hasChild(repoCode, `Ecto.Adapters.${adapter}`)) ??
    databases.find(([, driver]) => dependencies.includes(driver)) ??
    databases.find(([, driver]) => lock.has(driver)) ??
    [];
  const priv = settings.flatMap(({ key, value }) => (key === repo && stringValue(keywordValue(value, 'priv'))) || [])[0];
  const migrationsFolder = `${priv ?? `priv/${underscored(repo?.split('.').at(-1) ?? 'Repo')}`}/migrations`;
  for (const name of await list(migrationsFolder)) {
    const text = (name.endsWith('.exs') && (await peek(`${migrationsFolder}/${name}`))) || '';
    files.set(`${migrationsFolder}/${name}`, mentionsLibrary(text) ? text : '');
  }

  for (const path of supervisors) await keep(path);
  const setup = [...files].flatMap(([path, text]) => (path.startsWith(`${migrationsFolder}/`) ? [] : factsIn(text, path)));
  if (app !== undefined) for (const [path, text] of await obanFiles(app, setup, { read, list })) files.set(path, text);
  if (app !== undefined) await keep(probePathOf(app));
  const pubsub =
    supervisors.flatMap((path) => pubsubIn(factsIn(files.get(path) ?? '', path)) ?? [])[0] ??
    settings.flatMap(({ value }) => valuesOf(descendants(value), 'pubsub_server')).flatMap((name) => nameCodeOf(name) ?? [])[0];
  const elixirPins = [...(releases?.elixirPins ?? []), ...(await buildpackPins(root, read))];
  const facts: ProjectFacts = {
    ...(elixirPins.length > 0 && { elixirPins }),
    deployment: await deploymentOf(releases, app, root, keep),
    ...(app !== undefined && { app }),
    ...(app !== undefined && module !== undefined && { module }),
    ...(repo !== undefined && { repo }),
    ...(repo === undefined && repoList && !isEmptyList(repoList) && { hasUnknownRepo: true }),
    ...(database !== undefined && { database }),
    ...(pubsub !== undefined && { pubsub }),
    ...(appsPath !== undefined && { appsPath }),
    ...(files.has('mix.exs') && !application && { isUnread: true }),
    dependencies,
    ...(application?.umbrellaDependencies && { umbrellaDependencies: application.umbrellaDependencies }),
    locked: Object.fromEntries([...lock].map(([name, version]) => [name, version ?? ''])),
    configFolder,
    ...(runtimeConfigPath !== undefined && { runtimeConfigPath }),
    migrationsFolder,
    supervisors,
    ...(files.has('mix.exs') && { defined: await readDefinedNames(reading, migrationsFolder) }),
    now,
    files,
  };
  return {
    ...facts,
    ...clusterAnswersOf(facts),
    ...(discoveryOf(facts) && { hasDiscovery: true }),
    ...((await mayImportOban(facts, peek)) && { mayImportOban: true }),
  };
}

/** Keeps the file that `runtime_config_path` names, in the application's mix.exs or else in its umbrella's, and returns its path. */
async function readRuntimeConfig(
  root: string,
  app: string,
  read: MixProjectReader['read'],
  keep: MixProjectReader['read'],
): Promise<ProjectFacts['runtimeConfigPath']> {
  for (const folder of new Set(['', root])) {
    const path = runtimeConfigPathIn((await read(`${folder}mix.exs`)) ?? '', app);
    if (path !== undefined) return path && (await keep(folder + path)) !== undefined && folder + path;
  }
  return undefined;
}
