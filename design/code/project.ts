/** Reads the facts that code generation needs from a Mix project's files. */

import { byAddress } from '../../core/libraries/libcluster';
import { readLockedVersions } from '../../core/libraries/versions';
import { backtickedName } from '../../core/text/markdown';
import type { Database } from '../decide/project';
import { configFiles, settingsIn } from './config-file';
import { readDefinedNames } from './defined';
import { deploymentOf, prefersListedNodes } from './deployment/existing';
import { developmentSettings, productionSettings, releasedFormsOf, topologyNameIn } from './deployment/topology';
import { buildpackPins } from './elixir-version';
import { mentionsLibrary } from './in-use';
import { applicationOf, callbackModuleOf, mixDependenciesIn } from './mix-file';
import { underscored } from './names';
import { nodeCountOf } from './node-count';
import { obanFiles } from './oban/instance';
import { localConfigName, runtimeConfigPathIn } from './release-config';
import { withoutGuards } from './release-guard';
import { maskLiterals, slice, withoutAliases } from './source';
import { probePathOf } from './startup-probe/probe';
import { pubsubIn } from './supervision';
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
  const mix = (await keep('mix.exs')) ?? '';
  const pathUnder = (key: string) => new RegExp(`^[^#\\n]*\\b${key}:\\s*"([^"#]+)"`, 'm').exec(mix)?.[1];
  const app = applicationOf(mix);
  const appsPath = pathUnder('apps_path');
  const module = /\bdefmodule\s+([A-Z][\w.]*)\.(?:MixProject|Mixfile)\b/.exec(maskLiterals(mix))?.[1];
  const dependencies = [...new Set(mixDependenciesIn(mix).map(({ name }) => name))];
  const lock = readLockedVersions((await read(pathUnder('lockfile') ?? 'mix.lock')) ?? '');
  const configFolder = pathUnder('config_path')?.replace(/\/[^/]*$/, '') ?? 'config';
  for (const name of [...configFiles, localConfigName]) await keep(`${configFolder}/${name}`);
  const root = /^(?:\.\.\/)*/.exec(configFolder)?.[0] ?? '';
  const runtimeConfigPath = await readRuntimeConfig(root, app ?? 'my_app', read, keep);
  const settings = [...files].flatMap(([path, text]) =>
    path === 'mix.exs' ? [] : settingsIn(path, text).map((setting) => ({ ...setting, text: slice(text, setting.value) })),
  );

  const repos = settings.filter(({ key }) => key === 'ecto_repos');
  const repoFile = app === undefined ? '' : ((await keep(`lib/${app}/repo.ex`)) ?? '');
  const repo =
    /[A-Z][\w.]*/.exec((repos.find((one) => one.app === app) ?? repos[0])?.text ?? '')?.[0] ??
    /\bdefmodule\s+([\w.]+)\s+do\b[\s\S]*\buse Ecto\.Repo\b/.exec(maskLiterals(repoFile))?.[1];
  const repoCode = maskLiterals((repo && (await read(`lib/${underscored(repo)}.ex`))) || repoFile);
  const [database] =
    databases.find(([, , adapter]) => repoCode.includes(`Ecto.Adapters.${adapter}`)) ??
    databases.find(([, driver]) => dependencies.includes(driver)) ??
    databases.find(([, driver]) => lock.has(driver)) ??
    [];
  const priv = settings.flatMap(({ key, text }) => (key === repo && /\bpriv:\s*"([^"#]+)"/.exec(text)?.[1]) || [])[0];
  const migrationsFolder = `${priv ?? `priv/${underscored(repo?.split('.').at(-1) ?? 'Repo')}`}/migrations`;
  for (const name of await list(migrationsFolder)) {
    const text = (name.endsWith('.exs') && (await peek(`${migrationsFolder}/${name}`))) || '';
    files.set(`${migrationsFolder}/${name}`, mentionsLibrary(text) ? text : '');
  }

  const supervisors = app === undefined ? new Map<string, string>() : await supervisorsOf(app, callbackModuleOf(mix), read);
  for (const [path, text] of supervisors) files.set(path, text);
  const setup = new Map([...files].filter(([path]) => !path.startsWith(`${migrationsFolder}/`)));
  const namedByAddress = discoveryByAddress(setup, dependencies);
  if (app !== undefined) for (const [path, text] of await obanFiles(app, [...setup.values()], { read, list })) files.set(path, text);
  if (app !== undefined) await keep(probePathOf(app));
  const pubsub =
    [...supervisors.values()].flatMap((text) => pubsubIn(text) ?? [])[0] ??
    settings.flatMap(({ text }) => /\bpubsub_server:\s*([A-Z][\w.]*)/.exec(maskLiterals(text))?.[1] ?? [])[0];
  const releases = files.has('mix.exs') ? await reading.setup?.() : undefined;
  const elixirPins = [...(releases?.elixirPins ?? []), ...(await buildpackPins(root, read))];
  const umbrellaDependencies = root === '' ? undefined : await umbrellaDependenciesOf(root, reading);
  const facts: ProjectFacts = {
    ...(elixirPins.length > 0 && { elixirPins }),
    deployment: await deploymentOf(releases, app, root, keep),
    ...(app !== undefined && { app }),
    ...(app !== undefined && module !== undefined && { module }),
    ...(repo !== undefined && { repo }),
    ...(database !== undefined && { database }),
    ...(pubsub !== undefined && { pubsub }),
    ...(appsPath !== undefined && { appsPath }),
    phoenix: dependencies.includes('phoenix'),
    ...(namedByAddress !== undefined && { namedByAddress }),
    dependencies,
    ...(umbrellaDependencies && { umbrellaDependencies }),
    locked: Object.fromEntries([...lock].map(([name, version]) => [name, version ?? ''])),
    configFolder,
    ...(runtimeConfigPath !== undefined && { runtimeConfigPath }),
    migrationsFolder,
    supervisors: [...supervisors.keys()],
    ...(files.has('mix.exs') && { defined: await readDefinedNames(reading, migrationsFolder) }),
    now,
    files,
  };
  return { ...facts, ...nodeCountOf(facts) };
}

/**
 * Returns the discovery strategy, with its file, if it names nodes by IP address. Skips projects that already run Raft, since their member
 * names are settled. `libcluster-topology` and what the wizard writes without a platform say nothing about the deployment, and do not count.
 */
function discoveryByAddress(setup: ReadonlyMap<string, string>, dependencies: readonly string[]): string | undefined {
  if (dependencies.includes('ra') || dependencies.includes('khepri') || [...setup.values()].map(withoutGuards).some(prefersListedNodes))
    return undefined;
  const sources = [...setup].map(([path, text]) => ({ path, code: withoutAliases(maskLiterals(withoutDefaultTopologies(text))) }));
  const find = (pattern: RegExp) => sources.flatMap(({ path, code }) => (code.match(pattern) ?? []).map((name) => ({ path, name })));
  if (find(/\bKubernetes\.DNSSRV\b|\bmode:\s*:hostname\b/g).length > 0) return undefined;
  const strategies = find(/\bCluster\.Strategy\.[\w.]+/g);
  const [found] = strategies.length > 0 ? strategies.filter(({ name }) => byAddress.test(name)) : find(/\bDNSCluster\b/g);
  return found && `\`${found.name.replace('Cluster.Strategy.', '')}\` in ${backtickedName(found.path)}`;
}

function withoutDefaultTopologies(text: string): string {
  const app = topologyNameIn(text);
  const blocks = app === undefined ? [] : [productionSettings(app, undefined), developmentSettings(app)];
  return blocks.flatMap(releasedFormsOf).reduce((rest, block) => rest.replace(block, ''), text.replaceAll('\r\n', '\n'));
}

/** Returns undefined if the folder of the applications cannot be listed. */
async function umbrellaDependenciesOf(root: string, { read, peek = read, list }: MixProjectReader): Promise<readonly string[] | undefined> {
  const applications = await list('..');
  const texts = await Promise.all([root, ...applications.map((name) => `../${name}/`)].map((folder) => peek(`${folder}mix.exs`)));
  return applications.length > 0 ? texts.flatMap((text) => mixDependenciesIn(text ?? '').map(({ name }) => name)) : undefined;
}

/** Reads the application module and the supervisors below it. Finds only modules at their conventional paths. */
async function supervisorsOf(
  app: string,
  callback: string | undefined,
  read: MixProjectReader['read'],
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const path of [...(callback ? [`lib/${underscored(callback)}.ex`] : []), `lib/${app}/application.ex`, `lib/${app}.ex`]) {
    const text = found.size === 0 ? await read(path) : undefined;
    if (text !== undefined && /\buse Application\b|\bdef start\(/.test(maskLiterals(text))) found.set(path, text);
  }
  const seen = new Set(found.keys());
  for (const text of found.values()) {
    for (const module of withoutAliases(maskLiterals(text)).match(/[A-Z]\w*(?:\.[A-Z]\w*)+/g) ?? []) {
      const path = `lib/${underscored(module)}.ex`;
      const child = seen.has(path) ? undefined : await read(path);
      seen.add(path);
      if (child !== undefined && /\bSupervisor\.(?:init|start_link)\b/.test(maskLiterals(child))) found.set(path, child);
    }
  }
  return found;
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
