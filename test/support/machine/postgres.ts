// What the tests against a real PostgreSQL need, and where it comes from.
import { findPostgres } from '../postgres';
import { elixirMissing, erlangHas } from './elixir';
import { isOnPath } from './path';
import { redisMissing } from './redis';

/** Debian's packages: the server, an Erlang driver, and JSON for it; for the lab, Dialyzer and ps. */
export const debianPackages = ['postgresql', 'erlang-p1-pgsql', 'erlang-jiffy', 'erlang-dialyzer', 'procps'];

const noServer = 'there is no PostgreSQL server on the PATH or in /usr/lib/postgresql';

/** Why generated SQL cannot be run here; undefined when it can. */
export function postgresMissing(): string | undefined {
  if (!findPostgres()) return noServer;
  if (isOnPath('elixir') && erlangHas('pgsql', 'jiffy')) return undefined;
  return elixirMissing() ?? 'this Erlang/OTP lacks p1_pgsql or jiffy';
}

/** Why the lab cannot be tested here; undefined when it can. */
export function labMissing(): string | undefined {
  const absent = ['dialyzer', 'ps'].find((program) => !isOnPath(program));
  return postgresMissing() ?? (absent && `there is no \`${absent}\` on the PATH`);
}

/** Why the lab cannot be tested on the libraries from Hex here; undefined when it can. */
export function hexMissing(): string | undefined {
  return findPostgres() ? (elixirMissing() ?? redisMissing()) : noServer;
}
