/** Decides, from the Repos' configuration alone, which scratch databases are needed, and refuses what cannot be isolated. */

import { option } from '../../core/lab/advice';
import { addToGroup } from '../../core/text/collections';
import { excerpt, LabError } from '../error';
import { missingVariableAdvice } from '../nodes/explain';

/** The host of a Unix socket is its path, and its port is 0. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The database that a Repo connects to. For SQLite, `addresses` is empty and `database` is the file's real path or `:memory:`. */
export interface DatabaseTarget {
  readonly addresses: readonly Address[];
  readonly database: string | null;
}

/** One Repo as returned by `Netsplit.Database.repos/1`. */
export interface Repo {
  readonly name: string;
  readonly adapter: string;
  /** Whether it is in `:ecto_repos`. */
  readonly listed: boolean;
  /** The applications whose `:ecto_repos` contain the Repo. */
  readonly listedBy: readonly string[];
  /** The error from reading the Repo's configuration. If set, the fields below are missing. */
  readonly error?: string;
  /** Whether its configuration names a database. */
  readonly configured?: boolean;
  /** The Repo's `:otp_app`. `priv` is the Repo's directory within that application. */
  readonly application?: string;
  readonly priv?: string;
  readonly readOnly?: boolean;
  readonly target?: DatabaseTarget | null;
  readonly versionsTable?: string;
}

export const adapters = { postgres: 'Ecto.Adapters.Postgres', sqlite: 'Ecto.Adapters.SQLite3' } as const;

type UsedRepo = Repo & { readonly target: DatabaseTarget };

/** The Repos that share one scratch database. The first one creates it. */
export type RepoGroup = readonly [UsedRepo, ...UsedRepo[]];

const isLoopback = (host: string) => /^(?:localhost|127(?:\.\d{1,3}){3}|::1)$/i.test(host);

export function serverOf({ addresses }: DatabaseTarget): string {
  return addresses.map(({ host, port }) => (port === 0 ? host : `${host}:${port}`)).join(', ');
}

/** Returns a key that identifies the database. `localhost`, `127.0.0.1` and `::1` count as one server. */
function databaseKeyOf({ addresses, database }: DatabaseTarget): string {
  return JSON.stringify([
    database,
    addresses.map(({ host, port }) => [/^(?:127\.0\.0\.1|::1)$/.test(host) ? 'localhost' : host.toLowerCase(), port]),
  ]);
}

export function unsupportedAdapter(repo: string, adapter: string): LabError {
  return new LabError(
    `${repo} uses ${adapter}, and the lab can isolate only ${adapters.postgres} and ${adapters.sqlite}. ` +
      'Use PostgreSQL or SQLite for it, or neither configure nor start it in this Mix environment.',
  );
}

/** Groups the Repos by scratch database. `allowedHosts` are the remote servers that the user has allowed. */
export function planDatabases(repos: readonly Repo[], allowedHosts: readonly string[]): readonly RepoGroup[] {
  const used: UsedRepo[] = [];
  const hasDatabase = repos.some(({ target }) => target?.database);
  for (const repo of repos) {
    const { name, adapter, listed, error, configured, target } = repo;
    const isNeeded = listed && !hasDatabase;
    if (error !== undefined && listed)
      throw new LabError(`${missingVariableAdvice(error) ?? `the configuration of ${name} cannot be read. Fix it.`}${excerpt(error)}`);
    if (adapter !== adapters.postgres && adapter !== adapters.sqlite && (isNeeded || configured)) throw unsupportedAdapter(name, adapter);
    if (target?.database) used.push({ ...repo, target });
    else if (isNeeded) throw new LabError(`${name} has no database in this Mix environment. Set its :database or :url.`);
    // Any other Repo gets no scratch database. If the application starts it, it cannot connect.
  }

  const [onServer, onFile] = [adapters.postgres, adapters.sqlite].map((wanted) => used.find(({ adapter }) => adapter === wanted));
  if (onServer && onFile)
    throw new LabError(
      `${onServer.name} uses PostgreSQL and ${onFile.name} uses SQLite, and the lab runs on one of them at a time. ` +
        'In this Mix environment, configure and start only the Repos of one.',
    );

  const groups = new Map<string, [UsedRepo, ...UsedRepo[]]>();
  const primaries = used.filter((repo) => !repo.readOnly);
  for (const repo of [...primaries, ...used.filter((other) => other.readOnly)]) {
    // Treat a read-only Repo as a replica of the writable Repo with the same database name. Both use one scratch database, so that the
    // replica sees the primary's rows.
    const isReplica = repo.readOnly && !groups.has(databaseKeyOf(repo.target));
    const primary = isReplica ? primaries.find(({ target }) => target.database === repo.target.database) : undefined;
    // Each `:memory:` Repo has its own database.
    const key = repo.target.database === ':memory:' ? repo.name : databaseKeyOf((primary ?? repo).target);
    addToGroup(groups, key, repo);
  }

  for (const [{ name, target }] of groups.values()) {
    const remote = target.addresses.find(({ host, port }) => port !== 0 && !isLoopback(host) && !allowedHosts.includes(host));
    if (remote)
      throw new LabError(
        `${name} uses the server ${remote.host}, which is not on this machine. ` +
          `Point it at a local PostgreSQL, or allow a scratch database there with ${option('database-host', remote.host)}.`,
      );
  }
  return [...groups.values()];
}
