/** Compares the Elixir that a project pins with the one that generated code needs. */

import type { ElixirPin } from '../../core/libraries/release-setup';
import { compareVersions } from '../../core/libraries/versions';
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import type { GeneratedCode, MixProjectReader } from './types';

/** What the templates use of each Elixir after 1.11, the newest first. */
const laterFeatures: readonly (readonly [version: string, use: RegExp])[] = [
  ['1.13', /\b(?:Map\.(?:filter|reject)|Logger\.put_application_level)\(/],
  ['1.12', /(?<![.\w])(?:then|tap|Enum\.zip_with)\(|\.\.\S{1,80}\/\/-?\d/],
];

/** Returns the oldest Elixir that runs the new files. `config_env/0` needs 1.11. */
function requiredBy({ files }: GeneratedCode): string {
  const code = files.map(({ text, edit }) => (edit ? '' : text)).join('\n');
  return laterFeatures.find(([, use]) => use.test(code))?.[0] ?? '1.11';
}

const oldestTested = '1.14';

/** The pin of the buildpack for Heroku and Gigalixir, which doctor does not read. */
export async function buildpackPins(root: string, read: MixProjectReader['read']): Promise<readonly ElixirPin[]> {
  const path = `${root}elixir_buildpack.config`;
  const pins = ((await read(path)) ?? '').matchAll(/^\uFEFF?(elixir|erlang)_version=["']?v?(\d+\.[\d.]+)/gm);
  return [...pins].map(([, tool, version = '']) => ({ path, version, ...(tool === 'erlang' && { isOtp: true as const }) }));
}

/** Refuses the files if a pinned Elixir cannot run them, and adds a note if they were not tested on it. */
export function withElixirChecked(code: GeneratedCode, pins: readonly ElixirPin[] = []): GeneratedCode {
  const olderThan = (least: string) => pins.filter(({ version, isOtp }) => !isOtp && compareVersions(version, least) < 0);
  const places = new Set(olderThan(oldestTested).map(({ path, version }) => `${backtickedName(path)} pins Elixir ${version}`));
  if (places.size === 0 || code.files.length === 0) return code;
  const pinned = joinWithAnd([...places]);
  const untested = `${pinned}. The code was not tested before ${oldestTested}: run it on your version before you deploy.`;
  if (olderThan(requiredBy(code)).length === 0) return { ...code, notes: [...code.notes, { kind: 'code', text: untested }] };
  const refused = `${pinned}, which is too old for generated code. Move to Elixir ${oldestTested} or later, and generate the code again.`;
  return { ...code, refused, notes: [{ kind: 'code', text: refused }, ...code.notes] };
}
