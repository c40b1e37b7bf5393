// Detects PostgreSQL and the other prerequisites of the database and lab tests, and lists their Debian packages.
import { findPostgres } from '../postgres';
import { elixirMissing, erlangHas } from './elixir';
import { isOnPath } from './path';
import { redisMissing } from './redis';

/** The server, an Erlang driver and a JSON library, plus Dialyzer and `ps` for the lab tests. */
export const debianPackages = ['postgresql', 'erlang-p1-pgsql', 'erlang-jiffy', 'erlang-dialyzer', 'procps'];

const noServer = 'there is no PostgreSQL server on the PATH or in /usr/lib/postgresql';

/** Returns why generated SQL cannot run on this machine, or undefined if it can. */
export function postgresMissing(): string | undefined {
  if (!findPostgres()) return noServer;
  if (isOnPath('elixir') && erlangHas('pgsql', 'jiffy')) return undefined;
  return elixirMissing() ?? 'this Erlang/OTP lacks p1_pgsql or jiffy';
}

/** Returns why the lab tests cannot run on this machine, or undefined if they can. */
export function labMissing(): string | undefined {
  const absent = ['dialyzer', 'ps'].find((program) => !isOnPath(program));
  return postgresMissing() ?? (absent && `there is no \`${absent}\` on the PATH`);
}

/** Returns why the lab tests with real Hex libraries cannot run on this machine, or undefined if they can. */
export function hexMissing(): string | undefined {
  return findPostgres() ? (elixirMissing() ?? redisMissing()) : noServer;
}
