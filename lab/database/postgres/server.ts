/** Creates, copies and drops scratch databases on a PostgreSQL server. */
import { LabError } from '../../error';
import { request } from '../../nodes/protocol';
import type { Run } from '../../nodes/run';
import type { Vm } from '../../nodes/vm';
import { type DatabaseRoute, findMatchingRoute, rethrowWithAdvice, routeOf, type UnmigratedScratch, versionsTablesOf } from '../adapter';
import { type RepoGroup, serverOf } from '../plan';
import { abandonedDatabasesQuery, dropStatements, isScratchName, lockStatement, newScratchName } from './ownership';
import { literal } from './quote';
import { type Query, type ScratchConnection, ScratchDatabase } from './scratch';

export interface PostgresScratch extends UnmigratedScratch {
  readonly database: ScratchConnection;
}

const connect = request<{ id: string; repo: string; database: string | null }, null>('Netsplit.Database', 'connect');
const query = request<{ id: string; sql: string }, readonly (readonly [string])[]>('Netsplit.Database', 'query');
const createDatabaseRequest = request<{ id: string; repo: string; database: string; drop: readonly string[] }, null>(
  'Netsplit.Database',
  'create',
);
const copyDatabaseRequest = request<{ id: string; sql: string; drop: readonly string[] }, null>('Netsplit.Database', 'copy');

const freeConnectionsQuery = `
  SELECT least(current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int - count(*),
    (SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = session_user AND NOT rolsuper) - count(*) FILTER (WHERE usename = session_user))::text
  FROM pg_stat_activity WHERE datname IS NOT NULL`;

const lockingSessionsQuery = (database: string) => `
  SELECT DISTINCT pid::text FROM pg_locks JOIN pg_database ON pg_database.oid = database
  WHERE locktype = 'advisory' AND granted AND datname = ${literal(database)}`;

async function freeConnectionsOf(parts: readonly PostgresScratch[]): Promise<number> {
  const free = await Promise.all(parts.map(({ database }) => database.queryServer(freeConnectionsQuery)));
  return Math.min(...free.flat().map(Number));
}

/** Covers a Repo's pools on two nodes plus the lab's own connections, which may not all be open yet. */
const minConnectionsPerRepo = 22;

export async function connectionsOf(parts: readonly PostgresScratch[]): Promise<{ own: number; free: number }> {
  let own = 0;
  for (const { name, repos, queryServer } of parts.map(({ database }) => database)) {
    const [open] = await queryServer(`SELECT count(*)::text FROM pg_stat_activity WHERE datname = ${literal(name)}`);
    own += Math.max(Number(open), repos.length * minConnectionsPerRepo);
  }
  return { own, free: await freeConnectionsOf(parts) };
}

/**
 * Returns a template that copies the scratch databases. Do not connect to them: PostgreSQL cannot copy a database that has a connection.
 */
export async function templateOf(run: Run, keeper: Vm, parts: readonly PostgresScratch[]) {
  return {
    repos: parts.flatMap(({ route }) => route.repos).length,
    freeConnections: await freeConnectionsOf(parts),
    async copy(poolLimit: number, existing: readonly DatabaseRoute[]) {
      const all = parts.map((part) => ({ ...part, shared: findMatchingRoute(part.route, existing)?.scratch, name: newScratchName() }));
      const copies = all.filter(({ shared }) => !shared);
      for (const { database, name } of copies) {
        await database.queryServer(lockStatement(name));
        await keeper
          .call(copyDatabaseRequest, {
            id: `server ${database.name}`,
            sql: `CREATE DATABASE ${name} TEMPLATE ${database.name}`,
            drop: dropStatements(name),
          })
          .catch(
            rethrowWithAdvice(() => `cannot copy the scratch database of ${database.id}. Close other connections to ${database.name}.`),
          );
      }
      const routes = all.map(({ route, shared, name }) => ({
        ...route,
        scratch: shared ?? { ...route.scratch, database: name },
        pool_limit: poolLimit,
      }));
      return {
        routes,
        async lockingSessions() {
          const asked = all.map(({ database, shared, name }) => database.queryServer(lockingSessionsQuery(shared?.database ?? name)));
          return (await Promise.all(asked)).flat().map(Number);
        },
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

export async function createDatabase(run: Run, keeper: Vm, group: RepoGroup): Promise<PostgresScratch> {
  const [{ name: repo, target }] = group;
  const [name, server] = [newScratchName(), serverOf(target)];
  const open = async (id: string, database: string | null): Promise<Query> => {
    await keeper
      .call(connect, { id, repo, database })
      .catch(
        rethrowWithAdvice(
          () => `cannot connect to PostgreSQL at ${server} as ${repo} is configured. Start the server, or correct the configuration.`,
        ),
      );
    const failed = `a statement on the scratch database of ${repo} failed. Check the server at ${server}.`;
    const adviceOf = (advice: string) => (reason: string) => (/ConnectionError|admin_shutdown|\(exit\)/.test(reason) ? failed : advice);
    return async (sql, advice = failed) =>
      (await keeper.call(query, { id, sql }).catch(rethrowWithAdvice(adviceOf(advice)))).map(([value]) => value);
  };

  const queryServer = await open(`server ${name}`, null);
  const [version, user, mayCreate, walLevel] = await queryServer(`
    SELECT unnest(ARRAY[current_setting('server_version_num'), quote_ident(rolname), (rolcreatedb OR rolsuper)::text, current_setting('wal_level')])
    FROM pg_roles WHERE rolname = current_user`);
  if (Number(version) < 130_000) throw new LabError(`the server at ${server} is too old. Use PostgreSQL 13 or later.`);
  if (mayCreate !== 'true')
    throw new LabError(
      `the user ${user} of ${repo} may not create the scratch database at ${server}. Run \`ALTER ROLE ${user} CREATEDB\` there.`,
    );

  await queryServer('SET statement_timeout = 0');
  for (const abandoned of (await queryServer(abandonedDatabasesQuery)).filter(isScratchName)) {
    run.progress(`Dropping ${abandoned}, which an earlier run left behind`);
    await dropScratch(run, queryServer, abandoned);
  }

  run.progress(`Creating the scratch database ${name} at ${server}`);
  await queryServer(lockStatement(name));
  await keeper
    .call(createDatabaseRequest, { id: `server ${name}`, repo, database: name, drop: dropStatements(name) })
    .catch(rethrowWithAdvice(() => `cannot create the scratch database at ${server}. Check that \`mix ecto.create\` works for ${repo}.`));
  // Scratch data need not be durable, so skip waiting for the disk. Keep the wait if logical replication is enabled, since it sees a commit
  // only after the flush.
  if (walLevel !== 'logical') await queryServer(`ALTER DATABASE ${name} SET synchronous_commit = off`);
  const openScratch = async () => {
    const opened = await open(name, name);
    // JIT compilation of the snapshot query takes far longer than running it.
    await opened('SET jit = off');
    return opened;
  };
  // Connect lazily: a template database is never queried, and cannot be copied while it has a connection.
  let connection: Promise<Query> | undefined;
  const queryScratch: Query = async (sql, advice) => (await (connection ??= openScratch()))(sql, advice);
  const route = routeOf(group, name);
  const database = { id: repo, repos: route.repos, name, versionsTables: versionsTablesOf(group), query: queryScratch, queryServer };
  return { route, database, open: () => ScratchDatabase.open(database) };
}
