/** Advice for a project whose Elixir comes from a version manager, which an editor's or an assistant's PATH often lacks. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { selfAndAncestors } from '../../host/paths';
import type { Environment } from './child';

const namesElixir = /elixir|erlang|beam/i;
const managers = [
  { name: 'asdf or mise', files: ['.tool-versions'], sign: namesElixir },
  {
    name: 'mise',
    files: ['mise.toml', '.mise.toml', 'mise.local.toml', '.config/mise.toml', '.config/mise/config.toml'],
    sign: namesElixir,
  },
  { name: 'direnv', files: ['.envrc'], sign: /^\s*use[ _]|PATH|devbox|devenv/m },
  { name: 'Nix', files: ['flake.nix', 'shell.nix', 'devenv.nix', 'devbox.json'], sign: namesElixir },
];

/** Where to set the PATH if Netsplit is not started from a shell. */
export const pathSettingsAdvice =
  'You can also set PATH in the VS Code settings netsplit.race.env and netsplit.drill.env, or in the `env` of your MCP configuration.';

/** Returns undefined if nothing points to a version manager. */
export function versionManagerAdvice(root: string, env: Environment): string | undefined {
  const [pinned] = selfAndAncestors(root).flatMap((directory) =>
    managers.flatMap(({ name, files, sign }) =>
      files
        .map((file) => path.join(directory, file))
        .filter((file) => sign.test(tryOrUndefined(() => readFileSync(file, 'utf8')) ?? ''))
        .map((file) => `${path.relative(root, file)} selects this project's tools with ${name}.`),
    ),
  );
  const shims = unusedShims(env);
  if (!pinned && !shims) return undefined;
  return [
    pinned ?? 'A version manager has installed Elixir.',
    `Start Netsplit or your editor from a shell in which \`elixir -v\` shows the project's version${shims ? `, or put ${shims} first on the PATH` : ''}.`,
    pathSettingsAdvice,
  ].join(' ');
}

function unusedShims({ HOME = '/', PATH = '', ASDF_DATA_DIR, MISE_DATA_DIR, XDG_DATA_HOME }: Environment): string | undefined {
  const mise = MISE_DATA_DIR || path.join(XDG_DATA_HOME || path.join(HOME, '.local/share'), 'mise');
  return [mise, ASDF_DATA_DIR || path.join(HOME, '.asdf')]
    .map((home) => path.join(home, 'shims'))
    .find((shims) => existsSync(path.join(shims, 'elixir')) && !PATH.split(path.delimiter).includes(shims));
}
