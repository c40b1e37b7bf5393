import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { command as commandAdvice } from '../../core/lab/advice';
import { LabError } from '../error';
import { missingVariableAdvice } from '../nodes/explain';
import { Fence } from '../nodes/fence';
import { prepareVm } from '../nodes/node';
import type { Project } from '../nodes/project';
import { event, type NoArgument, request } from '../nodes/protocol';
import type { Run } from '../nodes/run';
import { isUserError, TimeoutError, type Vm } from '../nodes/vm';
import { type CreateScratch, type DatabaseRoute, rethrowWithAdvice, type UnmigratedScratch } from './adapter';
import { ScratchDatabases } from './contents';
import type { Database, Snapshot } from './database';
import { type MigrationPlan, type MigrationResult, migrationNotes, planMigrations } from './migrations';
import { adapters, type DatabaseTarget, planDatabases, type Repo, type RepoGroup, serverOf, unsupportedAdapter } from './plan';
import { connectionsOf, createDatabase, templateOf } from './postgres/server';
import { createFile } from './sqlite/file';

type RefusedConnection = { readonly repo?: string; readonly target: DatabaseTarget } | { readonly repo: string; readonly adapter: string };

const describeRepos = request<{ applications: readonly string[] }, readonly Repo[]>('Netsplit.Database', 'repos');
const findMissingDumpLoader = request<MigrationPlan, string | null>('Netsplit.Database.Migrations', 'missing_loader');
const migrate = request<MigrationPlan, MigrationResult>('Netsplit.Database.Migrations', 'run');
const migrateOne = request<{ repo: string; prefix: string | null; file: string; text: string; up: boolean }, null>(
  'Netsplit.Database.Migrations',
  'step',
);
const installGuardRequest = request<{ routes: readonly DatabaseRoute[]; sandbox: boolean }, null>('Netsplit.Database.Guard', 'install');
const verifyGuardRequest = request<NoArgument, null>('Netsplit.Database.Guard', 'verify');
const connectionRefused = event<RefusedConnection>('database_refused');

const migrationTimeoutMs = 60_000;

export interface DatabaseCopy extends Pick<Isolation, 'guard'> {
  readonly routes: readonly DatabaseRoute[];
  /** Runs the pending migrations in a VM of their own. Returns why they failed, if they did. */
  migrate(): Promise<string | undefined>;
  /** Returns the pids of the PostgreSQL backends that hold an advisory lock. */
  lockingSessions(): Promise<readonly number[]>;
  /** Drops the copied databases. Call it after the nodes that use them have stopped. */
  drop(): Promise<void>;
}

/** The migrated scratch databases, used as a template so that each cluster gets its own copy. */
export interface DatabaseTemplate {
  readonly repos: number;
  /** The lowest number of free connection slots on any of the servers, measured after the migrations. */
  readonly freeConnections: number;
  /**
   * Copies the databases. `former` is the copy made for an older project version. A database that it already has is reused rather than
   * copied, and so keeps the old schema.
   */
  copy(poolLimit: number, former?: DatabaseCopy): Promise<DatabaseCopy>;
}

/** Connection usage on the database servers. */
export interface ConnectionUsage {
  /** An estimate of the connections that this lab needs: those now open, but at least `minConnectionsPerRepo` for each Repo. */
  readonly own: number;
  /** The lowest number of free connection slots on any of the servers. */
  readonly free: number;
}

export interface Isolation {
  connections?(): Promise<ConnectionUsage>;
  readonly template?: DatabaseTemplate;
  /** Runs `text` as a new migration at `file`, which is relative to the project root. Returns a function that reverts it. */
  addMigration?(file: string, text: string): Promise<() => Promise<void>>;
  /** `undefined` if the project configures no Ecto Repo, or if the databases only serve as a `template`. */
  readonly database: Database | undefined;
  /**
   * Redirects the VM's connections to the scratch databases and refuses others. Call it before the application starts. A refused connection
   * aborts the run, except in `mix test`, where only that connection fails.
   */
  guard(vm: Vm, kind: 'node' | 'mix test'): Promise<void>;
}

/**
 * Creates and migrates the scratch databases from a separate VM. That VM drops them when its control channel closes, even after `kill -9`.
 */
export async function isolateDatabases(
  run: Run,
  project: Project,
  allowedHosts: readonly string[],
  asTemplate: boolean,
  initial?: Snapshot,
): Promise<Isolation> {
  const routes: DatabaseRoute[] = [];
  const guard = createConnectionGuard(run, routes);

  const libraries = [...project.applications.map(({ ebin }) => ebin), ...project.dependencies];
  const hasEcto = libraries.some((ebin) => existsSync(path.join(ebin, 'Elixir.Ecto.Repo.beam')));
  if (!hasEcto && !project.applications.some(({ ebin }) => mayDefineRepo(ebin))) return { database: undefined, guard };

  const { copy: files, command, loadInto } = await prepareVm(run, project, 'database', []);
  const keeper = run.startVm('the process that manages the scratch database', command);
  await new Fence(run).enclose(project, 'database', keeper, files);
  await loadInto(keeper);
  const applications = libraries.map((ebin) => path.basename(path.dirname(ebin)));
  const groups = planDatabases(await keeper.call(describeRepos, { applications }), allowedHosts);
  if (groups.length === 0) {
    await keeper.stop();
    return { database: undefined, guard };
  }

  const isEmbedded = groups.some(([{ adapter }]) => adapter === adapters.sqlite);
  const prepare = async <Scratch extends UnmigratedScratch>(create: CreateScratch<Scratch>) => {
    const created: Scratch[] = [];
    for (const group of groups) created.push(await create(run, keeper, group));
    routes.push(...created.map(({ route }) => route));
    await guard(keeper, 'node');
    await migrateAll(run, project, keeper, groups);
    return created;
  };
  const open = async (parts: readonly UnmigratedScratch[]): Promise<Isolation> => {
    const database = await ScratchDatabases.open(parts, isEmbedded, initial);
    return { database, guard, addMigration: (file, text) => addMigration(database, project, keeper, groups, file, text) };
  };
  if (isEmbedded && !asTemplate) return open(await prepare(createFile));
  if (isEmbedded)
    throw new LabError(
      `${groups[0]?.[0].name} uses SQLite, whose file belongs to one node, and a drill runs a cluster. ` +
        `Use ${commandAdvice('race')}, or neither configure nor start that Repo in this Mix environment.`,
    );
  const parts = await prepare(createDatabase);
  if (!asTemplate) return { ...(await open(parts)), connections: () => connectionsOf(parts) };
  const template = await templateOf(run, keeper, parts);
  const copy = async (poolLimit: number, former?: DatabaseCopy): Promise<DatabaseCopy> => {
    const copied = await template.copy(poolLimit, former?.routes ?? []);
    return { ...copied, guard: createConnectionGuard(run, copied.routes), migrate: () => migrateCopy(run, project, groups, copied.routes) };
  };
  return { database: undefined, guard, template: { ...template, copy } };
}

/** Ecto need not be a dependency of Mix: it can come from `ERL_LIBS`. Every Repo has this function, and so its name among its atoms. */
function mayDefineRepo(ebin: string): boolean {
  const modules = existsSync(ebin) ? readdirSync(ebin).filter((file) => file.endsWith('.beam')) : [];
  return modules.some((file) => readFileSync(path.join(ebin, file)).includes('get_dynamic_repo'));
}

async function migrateCopy(
  run: Run,
  project: Project,
  groups: readonly RepoGroup[],
  routes: readonly DatabaseRoute[],
): Promise<string | undefined> {
  const { copy, command, loadInto } = await prepareVm(run, project, 'database', []);
  const vm = run.startVm('the process that runs the new migrations', command);
  try {
    await new Fence(run).enclose(project, 'database', vm, copy);
    await loadInto(vm);
    await createConnectionGuard(run, routes)(vm, 'node');
    for (const repo of groups.flat().filter(({ readOnly }) => !readOnly))
      await vm.call(migrate, { ...planMigrations(repo, project.aliases, project.mixEnv, false), structure: null }, migrationTimeoutMs);
    return undefined;
  } catch (error) {
    if (error instanceof TimeoutError) return `they did not end within ${migrationTimeoutMs / 1000} s`;
    if (isUserError(error)) return error.message;
    throw error;
  } finally {
    await vm.stop();
    await rm(copy.home, { recursive: true, force: true });
  }
}

async function addMigration(database: Database, project: Project, keeper: Vm, groups: readonly RepoGroup[], file: string, text: string) {
  const directory = path.resolve(project.root, path.dirname(file));
  const steps = groups.flatMap((group) =>
    group
      .filter(({ readOnly }) => !readOnly)
      .flatMap((repo) =>
        planMigrations(repo, project.aliases, project.mixEnv, false)
          .steps.filter(({ paths }) => paths.some((each) => path.resolve(project.root, each) === directory))
          .map(({ prefix }) => ({ repo: repo.name, prefix })),
      )
      // Repos that share a database also share its table of migration versions, so run once per prefix.
      .filter(({ prefix }, index, all) => all.findIndex((other) => other.prefix === prefix) === index),
  );
  if (steps.length === 0) throw new LabError(`no Repo runs the migrations in ${path.dirname(file)}.`);
  const run = async (up: boolean) => {
    for (const step of steps) await keeper.call(migrateOne, { ...step, file, text, up }, migrationTimeoutMs);
  };
  return database.extend(
    () => run(true),
    () => run(false),
  );
}

async function migrateAll(run: Run, project: Project, keeper: Vm, groups: readonly RepoGroup[]): Promise<void> {
  for (const group of groups) {
    let isMigrated = false;
    for (const repo of group.filter(({ readOnly }) => !readOnly)) {
      run.progress(`Migrating ${repo.name}`);
      const plan = planMigrations(repo, project.aliases, project.mixEnv, repo === group[0]);
      const missing = plan.structure && (await keeper.call(findMissingDumpLoader, plan));
      const unloaded = `\`${missing}\` is not on the PATH, so the structure dump of ${repo.name} is not loaded`;
      const needsLoader = missing && `${unloaded}, and its migrations alone do not build the database. Install \`${missing}\`.`;
      const migrated = await keeper
        .call(migrate, missing ? { ...plan, structure: null } : plan)
        .catch(rethrowWithAdvice((reason) => needsLoader ?? migrationAdvice(repo.name, reason, project.mixEnv), 'withFrames'));
      if (needsLoader && !migrated.found) throw new LabError(needsLoader);
      if (missing) run.progress(`${unloaded}. Its tables come from the migrations alone.`, 'notice');
      // Do not warn about missing migrations if another Repo has already migrated this database.
      if (migrated.found || !isMigrated) for (const note of migrationNotes(plan, migrated)) run.progress(note, 'notice');
      isMigrated ||= migrated.found;
    }
  }
}

function createConnectionGuard(run: Run, routes: readonly DatabaseRoute[]): Isolation['guard'] {
  const reported = new Set<string>();
  return async (vm, kind) => {
    vm.on(connectionRefused, (refusal) => {
      const error = refusalError(refusal);
      if (kind === 'node') run.abort(error);
      else if (!reported.has(error.message)) run.progress(`In mix test, ${error.message}`, 'notice');
      reported.add(error.message);
    });
    await vm.call(installGuardRequest, { routes, sandbox: kind === 'mix test' });
    await vm.call(verifyGuardRequest, {});
  };
}

function migrationAdvice(repo: string, reason: string, mixEnv: string): string {
  if (/permission denied|must be (?:superuser|owner)/.test(reason))
    return `the database user of ${repo} lacks a right that the migrations need. Grant it, or use another user.`;
  return (
    missingVariableAdvice(reason) ??
    `the migrations of ${repo} fail on an empty database. Fix them so that \`MIX_ENV=${mixEnv} mix ecto.migrate\` succeeds on one.`
  );
}

function refusalError(refusal: RefusedConnection): LabError {
  if ('adapter' in refusal) return unsupportedAdapter(refusal.repo, refusal.adapter);
  const { repo = 'the application', target } = refusal;
  const database = target.database ?? '(none)';
  const attempt =
    target.addresses.length === 0 ? `open the SQLite database ${database}` : `connect to the database ${database} at ${serverOf(target)}`;
  return new LabError(
    `${repo} tried to ${attempt}, and the lab refused because it did not create it. ` +
      "Name that database in a Repo's configuration, so that it gets a scratch database, or do not connect to it in this Mix environment.",
  );
}
