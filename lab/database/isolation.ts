/** Creates and migrates the scratch databases, and guards each VM that runs the user's code. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { excerpt, LabError } from '../error';
import { missingVariable } from '../nodes/explain';
import { prepareVm } from '../nodes/node';
import type { Project } from '../nodes/project';
import { event, type NoArgument, request } from '../nodes/protocol';
import type { Run } from '../nodes/run';
import { AgentError, type Vm } from '../nodes/vm';
import { ScratchDatabases } from './contents';
import type { Database } from './database';
import { type Migrated, type MigrationPlan, migrationNotes, planMigrations } from './migrations';
import { abandonedQuery, dropStatements, isScratchName, lockStatement, newScratchName } from './ownership';
import { type Group, planDatabases, type Repo, serverOf, type Target, unsupportedAdapter } from './plan';
import type { Connected, Query } from './scratch';

interface Route {
  /** The Repo whose user created the database. */
  readonly owner: string;
  readonly repos: readonly string[];
  readonly sources: readonly Target[];
  readonly scratch: Target & { readonly database: string };
  /** The most connections that the pool of a Repo may have. */
  readonly pool_limit?: number;
}

interface Part {
  readonly route: Route;
  readonly database: Connected;
}

type Refusal = { readonly repo?: string; readonly target: Target } | { readonly repo: string; readonly adapter: string };

const describeRepos = request<{ applications: readonly string[] }, readonly Repo[]>('Netsplit.Database', 'repos');
const connect = request<{ id: string; repo: string; database: string | null }, null>('Netsplit.Database', 'connect');
const query = request<{ id: string; sql: string }, readonly (readonly [string])[]>('Netsplit.Database', 'query');
const create = request<{ id: string; repo: string; database: string; drop: readonly string[] }, null>('Netsplit.Database', 'create');
const copy = request<{ id: string; sql: string; drop: readonly string[] }, null>('Netsplit.Database', 'copy');
const migrate = request<MigrationPlan, Migrated>('Netsplit.Database.Migrations', 'run');
const install = request<{ routes: readonly Route[]; sandbox: boolean }, null>('Netsplit.Database.Guard', 'install');
const verify = request<NoArgument, null>('Netsplit.Database.Guard', 'verify');
const refused = event<Refusal>('database_refused');

export interface Copy extends Pick<Isolation, 'guard'> {
  /** Call it when its nodes have ended. */
  drop(): Promise<void>;
}

/** The migrated scratch databases, for clusters that each need their own. */
export interface Template {
  readonly repos: number;
  /** How many more connections the fullest server accepted after the migrations. */
  readonly freeConnections: number;
  copy(poolLimit: number): Promise<Copy>;
}

export interface Isolation {
  readonly template?: Template;
  /** `undefined` if the project configures no Ecto Repo. */
  readonly database: Database | undefined;
  /** Call it before the VM starts the application. A refused connection ends the run; in `mix test` it only fails there. */
  guard(vm: Vm, kind: 'node' | 'mix test'): Promise<void>;
}

/** The VM that this starts drops the databases when its control channel closes, so also after `kill -9`. */
export async function isolateDatabases(
  run: Run,
  project: Project,
  allowedHosts: readonly string[],
  asTemplate: boolean,
): Promise<Isolation> {
  const routes: Route[] = [];
  const guard = guardOf(run, routes);

  const libraries = [...project.applications.map(({ ebin }) => ebin), ...project.dependencies];
  if (!libraries.some((ebin) => existsSync(path.join(ebin, 'Elixir.Ecto.Repo.beam')))) return { database: undefined, guard };

  const { command, loadInto } = await prepareVm(run, project, 'database', []);
  const keeper = run.startVm('the process that manages the scratch database', command);
  await loadInto(keeper);
  const applications = libraries.map((ebin) => path.basename(path.dirname(ebin)));
  const groups = planDatabases(await keeper.call(describeRepos, { applications }), allowedHosts);
  if (groups.length === 0) {
    await keeper.stop();
    return { database: undefined, guard };
  }

  const parts: Part[] = [];
  for (const group of groups) {
    const database = await createScratch(run, keeper, group);
    const scratch = { addresses: group[0].target.addresses, database: database.name };
    const route = { owner: database.id, repos: database.repos, sources: group.map(({ target }) => target), scratch };
    routes.push(route);
    parts.push({ route, database });
  }
  await guard(keeper, 'node');
  for (const group of groups) {
    let isMigrated = false;
    for (const repo of group.filter(({ readOnly }) => !readOnly)) {
      run.progress(`Migrating ${repo.name}`);
      const plan = planMigrations(repo, project.aliases, project.mixEnv, repo === group[0]);
      const migrated = await keeper.call(migrate, plan).catch(explain((reason) => migrationAdvice(repo.name, reason, project.mixEnv)));
      // A further Repo of a database needs no migrations of its own.
      if (migrated.found || !isMigrated) for (const note of migrationNotes(plan, migrated)) run.progress(note);
      isMigrated ||= migrated.found;
    }
  }
  if (asTemplate) return { database: undefined, guard, template: await templateOf(run, keeper, parts) };
  return { database: await ScratchDatabases.open(parts.map(({ database }) => database)), guard };
}

function guardOf(run: Run, routes: readonly Route[]): Isolation['guard'] {
  const reported = new Set<string>();
  return async (vm, kind) => {
    vm.on(refused, (refusal) => {
      const error = refusalError(refusal);
      if (kind === 'node') run.abort(error);
      else if (!reported.has(error.message)) run.progress(`In mix test, ${error.message}`);
      reported.add(error.message);
    });
    await vm.call(install, { routes, sandbox: kind === 'mix test' });
    await vm.call(verify, {});
  };
}

const freeConnectionsQuery = `
  SELECT (current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int - count(*))::text
  FROM pg_stat_activity WHERE datname IS NOT NULL`;

/** PostgreSQL copies a database only while nobody is connected to it. */
async function templateOf(run: Run, keeper: Vm, parts: readonly Part[]): Promise<Template> {
  const free = await Promise.all(parts.map(({ database }) => database.queryServer(freeConnectionsQuery)));
  return {
    repos: parts.flatMap(({ route }) => route.repos).length,
    freeConnections: Math.min(...free.flat().map(Number)),
    async copy(poolLimit) {
      const copies = parts.map((part) => ({ ...part, name: newScratchName() }));
      for (const { database, name } of copies) {
        await database.queryServer(lockStatement(name));
        await keeper
          .call(copy, {
            id: `server ${database.name}`,
            sql: `CREATE DATABASE ${name} TEMPLATE ${database.name}`,
            drop: dropStatements(name),
          })
          .catch(explain(() => `cannot copy the scratch database of ${database.id}. Close other connections to ${database.name}.`));
      }
      const redirected = copies.map(({ route, name }) => ({
        ...route,
        scratch: { ...route.scratch, database: name },
        pool_limit: poolLimit,
      }));
      return {
        guard: guardOf(run, redirected),
        async drop() {
          for (const { database, name } of copies) await dropScratch(run, database.queryServer, name);
        },
      };
    },
  };
}

async function dropScratch(run: Run, queryServer: Query, name: string): Promise<void> {
  const [forced, plain] = dropStatements(name);
  await queryServer(forced)
    .catch(() => queryServer(plain))
    .catch(() => run.signal.throwIfAborted());
}

async function createScratch(run: Run, keeper: Vm, group: Group): Promise<Connected> {
  const [{ name: repo, target }] = group;
  const [name, server] = [newScratchName(), serverOf(target)];
  const open = async (id: string, database: string | null): Promise<Query> => {
    await keeper
      .call(connect, { id, repo, database })
      .catch(
        explain(
          () => `cannot connect to PostgreSQL at ${server} as ${repo} is configured. Start the server, or correct the configuration.`,
        ),
      );
    const failed = `a statement on the scratch database of ${repo} failed. Check the server at ${server}.`;
    const adviceOf = (advice: string) => (reason: string) => (/ConnectionError|admin_shutdown|\(exit\)/.test(reason) ? failed : advice);
    return async (sql, advice = failed) => (await keeper.call(query, { id, sql }).catch(explain(adviceOf(advice)))).map(([value]) => value);
  };

  const queryServer = await open(`server ${name}`, null);
  const [version, user, mayCreate] = await queryServer(`
    SELECT unnest(ARRAY[current_setting('server_version_num'), quote_ident(rolname), (rolcreatedb OR rolsuper)::text])
    FROM pg_roles WHERE rolname = current_user`);
  if (Number(version) < 130_000) throw new LabError(`the server at ${server} is too old. Use PostgreSQL 13 or later.`);
  if (mayCreate !== 'true')
    throw new LabError(
      `the user ${user} of ${repo} may not create the scratch database at ${server}. Run \`ALTER ROLE ${user} CREATEDB\` there.`,
    );

  await queryServer('SET statement_timeout = 0');
  for (const abandoned of (await queryServer(abandonedQuery)).filter(isScratchName)) {
    run.progress(`Dropping ${abandoned}, which an earlier run left behind`);
    await dropScratch(run, queryServer, abandoned);
  }

  run.progress(`Creating the scratch database ${name} at ${server}`);
  await queryServer(lockStatement(name));
  await keeper
    .call(create, { id: `server ${name}`, repo, database: name, drop: dropStatements(name) })
    .catch(explain(() => `cannot create the scratch database at ${server}. Check that \`mix ecto.create\` works for ${repo}.`));
  const openScratch = async () => {
    const opened = await open(name, name);
    // Compiling the snapshot query takes far longer than running it.
    await opened('SET jit = off');
    return opened;
  };
  // A template is never queried, and must have no connection.
  let connection: Promise<Query> | undefined;
  const queryScratch: Query = async (sql, advice) => (await (connection ??= openScratch()))(sql, advice);
  const versionsTables = group.map(({ versionsTable = 'schema_migrations' }) => versionsTable);
  return { id: repo, repos: group.map((member) => member.name), name, versionsTables, query: queryScratch, queryServer };
}

/** Puts advice in front of what the agent raised. */
function explain(advice: (reason: string) => string): (error: unknown) => never {
  return (error) => {
    throw error instanceof AgentError ? new LabError(`${advice(error.message)}${excerpt(error.message)}`) : error;
  };
}

function migrationAdvice(repo: string, reason: string, mixEnv: string): string {
  if (/permission denied|must be (?:superuser|owner)/.test(reason))
    return `the database user of ${repo} lacks a right that the migrations need. Grant it, or use another user.`;
  return (
    missingVariable(reason) ??
    `the migrations of ${repo} fail on an empty database. Fix them so that \`MIX_ENV=${mixEnv} mix ecto.migrate\` succeeds on one.`
  );
}

function refusalError(refusal: Refusal): LabError {
  if ('adapter' in refusal) return unsupportedAdapter(refusal.repo, refusal.adapter);
  const { repo = 'the application', target } = refusal;
  return new LabError(
    `${repo} tried to connect to the database ${target.database ?? '(none)'} at ${serverOf(target)}, and the lab refused because it did not create it. ` +
      "Name that database in a Repo's configuration, so that it gets a scratch database, or do not connect to it in this Mix environment.",
  );
}
