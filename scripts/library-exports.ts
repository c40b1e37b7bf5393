// npm run library-exports: records the exports of the Erlang/OTP on the PATH in core/libraries/exports.tsv.
// npm run library-exports -- LIBRARY VERSION FOLDER…: records those of the *.beam files below the folders.
// Rows of other libraries and versions are kept.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { chunksOf } from '../lab/nodes/beam';
import { root } from './root';
import { stop } from './stop';

const exportsTsvPath = path.join(root, 'core/libraries/exports.tsv');
const header = 'library\tversion\tmodule\tfunction\tarity';

/**
 * The public modules of each library, keyed by its name in `mix.exs`. Internal modules are omitted: calls to them are assumed to be
 * deliberate.
 */
const libraries: Readonly<Record<string, readonly string[]>> = JSON.parse(
  readFileSync(path.join(root, 'scripts/library-modules.json'), 'utf8'),
);

const [library = 'otp', version, ...folders] = process.argv.slice(2);
const modules = libraries[library];
if (!modules) stop(`There is no library \`${library}\` here: ${Object.keys(libraries).join(', ')}.`);
if (process.argv.length > 2 && folders.length === 0) stop('Usage: npm run library-exports [-- LIBRARY VERSION FOLDER…]');
for (const folder of folders) if (!existsSync(folder)) stop(`There is no folder ${folder}.`);

const libraryInstallation = version === undefined ? installedOtp() : { version, folders };
const rows = libraryInstallation.folders.flatMap(beamFiles).flatMap((file) => {
  const { module, exports } = readBeam(readFileSync(file));
  if (!modules.includes(module)) return [];
  return exports.map(({ name, arity }) => [library, libraryInstallation.version, module, name, arity].join('\t'));
});
if (rows.length === 0) stop('None of the modules is there.');

const [, ...existingRows] = existsSync(exportsTsvPath) ? readFileSync(exportsTsvPath, 'utf8').trimEnd().split('\n') : [];
const keptRows = existingRows.filter((row) => !row.startsWith(`${library}\t${libraryInstallation.version}\t`));
const sortedRows = [...new Set([...keptRows, ...rows])].sort(new Intl.Collator('en', { numeric: true }).compare);
writeFileSync(exportsTsvPath, `${[header, ...sortedRows].join('\n')}\n`);
console.log(`${rows.length} functions of ${library} ${libraryInstallation.version}`);

/** Returns the OTP release of the Erlang on the PATH, and the folders of its `kernel` and `mnesia` applications. */
function installedOtp(): { version: string; folders: readonly string[] } {
  const question = 'io:format("~s~n~s~n~s~n", [erlang:system_info(otp_release), code:lib_dir(kernel), code:lib_dir(mnesia)]), halt().';
  const { status, stdout, error } = spawnSync('erl', ['-noshell', '-noinput', '-eval', question], { encoding: 'utf8' });
  if (error || status !== 0) stop('There is no `erl` with mnesia on the PATH.');
  const [release = '', ...applications] = stdout.trimEnd().split('\n');
  return { version: release, folders: applications };
}

function beamFiles(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.beam'));
  return files.map((file) => path.join(folder, file));
}

/**
 * Returns a BEAM file's module name and exports in Elixir notation, without generated functions such as `module_info`. Macros get their
 * source-level arity.
 */
function readBeam(bytes: Buffer): { module: string; exports: { name: string; arity: number }[] } {
  const chunks = chunksOf(bytes[0] === 0x1f ? gunzipSync(bytes) : bytes);
  const atoms = atomsOf(chunks.get('AtU8') ?? stop('A module has no table of atoms.'));
  const table = chunks.get('ExpT') ?? stop('A module has no table of exports.');
  const exports = Array.from({ length: table.readUInt32BE(0) }, (_, i) => {
    const [atom, arity] = [table.readUInt32BE(4 + i * 12), table.readUInt32BE(8 + i * 12)];
    const name = atoms[atom - 1] ?? '';
    return name.startsWith('MACRO-') ? { name: name.slice('MACRO-'.length), arity: arity - 1 } : { name, arity };
  });
  const [module = ''] = atoms;
  return {
    module: module.startsWith('Elixir.') ? module.slice('Elixir.'.length) : `:${module}`,
    exports: exports.filter(({ name }) => !/^(?:__|module_info$|behaviour_info$)/.test(name)),
  };
}

/**
 * Parses the atom table, whose first atom is the module's name. Since OTP 28 the count is negative, and a length above 15 takes two bytes.
 */
function atomsOf(chunk: Buffer): string[] {
  const count = chunk.readInt32BE(0);
  let at = 4;
  return Array.from({ length: Math.abs(count) }, () => {
    let length = chunk.readUInt8(at++);
    if (count < 0) length = length & 8 ? ((length >> 5) << 8) | chunk.readUInt8(at++) : length >> 4;
    at += length;
    return chunk.toString('utf8', at - length, at);
  });
}
