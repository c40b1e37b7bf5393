/** Gathers what code generation needs: core's facts about a Mix project, and the files that the code edits. */

import { definitionOf } from '../../core/analysis/values/data-flow';
import { descendants, isEmptyList, keywordValue, stringValue } from '../../core/elixir/ir';
import { readLockedVersions } from '../../core/libraries/versions';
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
import { mayImportOban, setsUpOban } from './oban/instance';
import { localConfigName, readRuntimeConfig } from './release-config';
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
  const { read, list, now, application } = reading;
  const releases = application && reading.setup;
  const files = new Map<string, string>();
  const keep = async (path: string) => {
    const text = await read(path);
    if (text !== undefined) files.set(path, text);
    return text;
  };
  const mix = mixFactsIn((await keep('mix.exs')) ?? '');
  const { app, appsPath, configPath, lockfile = 'mix.lock', dependencies: listedPackages = [] } = readMix(mix) ?? {};
  const module = mix.modules.flatMap(({ name }) => /^(.+)\.(?:MixProject|Mixfile)$/.exec(name)?.[1] ?? [])[0];
  const { supervisors = [], sources, hasPubSubAdapter, umbrellaDependencies } = application ?? {};
  const dependencies = application ? [...new Set(listedPackages.map(({ name }) => name))] : [];
  const lock = readLockedVersions((await read(lockfile)) ?? '');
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
    const path = `${migrationsFolder}/${name}`;
    const text = sources?.get(path)?.text ?? (await read(path)) ?? '';
    files.set(path, mentionsLibrary(text) ? text : '');
  }

  for (const path of supervisors) await keep(path);
  for (const [path, source] of app === undefined ? [] : (sources ?? [])) if (setsUpOban(source)) await keep(path);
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
    ...(umbrellaDependencies && { umbrellaDependencies }),
    locked: Object.fromEntries([...lock].map(([name, version]) => [name, version ?? ''])),
    configFolder,
    ...(runtimeConfigPath !== undefined && { runtimeConfigPath }),
    migrationsFolder,
    supervisors,
    ...(application && { defined: await readDefinedNames(application, migrationsFolder, read) }),
    ...(hasPubSubAdapter && { hasPubSubAdapter }),
    now,
    files,
  };
  return {
    ...facts,
    ...clusterAnswersOf(facts),
    ...(discoveryOf(facts) && { hasDiscovery: true }),
    ...((await mayImportOban(facts, read)) && { mayImportOban: true }),
  };
}
