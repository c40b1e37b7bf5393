/** Gathers what code generation needs: core's facts about a Mix project, and the files that the code edits. */

import { readLockedVersions } from '../../core/libraries/versions';
import type { Database } from '../decide/project';
import { clusterAnswersOf } from './cluster-answers';
import { configFiles, settingsIn } from './config-file';
import { readDefinedNames } from './defined';
import { deploymentOf } from './deployment/existing';
import { buildpackPins } from './elixir-version';
import { mentionsLibrary } from './in-use';
import { applicationOf } from './mix-file';
import { underscored } from './names';
import { mayImportOban, obanFiles } from './oban/instance';
import { localConfigName, runtimeConfigPathIn } from './release-config';
import { maskLiterals, slice } from './source';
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
  const releases = files.has('mix.exs') ? await reading.setup?.() : undefined;
  const { application } = releases ?? {};
  const { dependencies = [], supervisors = [] } = application ?? {};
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
  const repoList = maskLiterals((repos.find((one) => one.app === app) ?? repos[0])?.text ?? '[]');
  const repo =
    /\[\s*([A-Z]\w*(?:\.[A-Z]\w*)*)\s*[,|\]]/.exec(repoList)?.[1] ??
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

  for (const path of supervisors) await keep(path);
  const setup = [...files].flatMap(([path, text]) => (path.startsWith(`${migrationsFolder}/`) ? [] : text));
  if (app !== undefined) for (const [path, text] of await obanFiles(app, setup, { read, list })) files.set(path, text);
  if (app !== undefined) await keep(probePathOf(app));
  const pubsub =
    supervisors.flatMap((path) => pubsubIn(files.get(path) ?? '') ?? [])[0] ??
    settings.flatMap(({ text }) => /\bpubsub_server:\s*([A-Z][\w.]*)/.exec(maskLiterals(text))?.[1] ?? [])[0];
  const elixirPins = [...(releases?.elixirPins ?? []), ...(await buildpackPins(root, read))];
  const facts: ProjectFacts = {
    ...(elixirPins.length > 0 && { elixirPins }),
    deployment: await deploymentOf(releases, app, root, keep),
    ...(app !== undefined && { app }),
    ...(app !== undefined && module !== undefined && { module }),
    ...(repo !== undefined && { repo }),
    ...(repo === undefined && !/^\[\s*\]$/.test(repoList) && { hasUnknownRepo: true }),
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
  return { ...facts, ...clusterAnswersOf(facts), ...((await mayImportOban(facts, peek)) && { mayImportOban: true }) };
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
