// Detects Elixir and Erlang/OTP, and lists their Debian packages.
import { spawnSync } from 'node:child_process';
import { isOnPath } from './path';

/** Elixir, the OTP applications that its package does not depend on, and faketime to shift a node's clock. */
export const debianPackages = [
  'elixir',
  'erlang-dev',
  'erlang-mnesia',
  'erlang-runtime-tools',
  'erlang-ssl',
  'erlang-syntax-tools',
  'faketime',
];

/** A module of each optional application that some test needs. */
const modules = ['mnesia', 'ssl', 'dbg', 'pgsql', 'jiffy'] as const;

let availableModules: readonly string[] | undefined;

/** Whether Erlang/OTP has these modules. `erl` is started only once, and the result is cached. */
export function erlangHas(...wanted: readonly (typeof modules)[number][]): boolean {
  const list = `[io:format("~s~n", [M]) || M <- [${modules.join()}], code:which(M) =/= non_existing], halt().`;
  availableModules ??= spawnSync('erl', ['-noshell', '-eval', list], { encoding: 'utf8' }).stdout?.split(/\s+/) ?? [];
  return wanted.every((name) => availableModules?.includes(name));
}

/** Returns why Elixir tests cannot run on this machine, or undefined if they can. */
export function elixirMissing(): string | undefined {
  const absent = ['elixir', 'faketime'].find((program) => !isOnPath(program));
  if (absent) return `there is no \`${absent}\` on the PATH`;
  return erlangHas('mnesia', 'ssl', 'dbg') ? undefined : 'this Erlang/OTP lacks mnesia, ssl or runtime_tools';
}
