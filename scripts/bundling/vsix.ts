// Packages the extension as a VSIX from a staging folder, so that only the listed files are shipped.

import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { extensionPage } from '../../client/extension-page';
import { forEditor } from '../../core/lab/advice';
import { builtSnippetsFile, committedSnippetsFile } from '../../design/code/snippet-files';
import { root } from '../root';
import { copyWithLf, readText } from './text-files';
import { loadVsce } from './vsce';

/** The bundles that the extension runs. */
export const extensionBundles = ['dist/client.js', 'dist/lab.js', 'dist/server.js'];

const builtParts = [...extensionBundles, builtSnippetsFile, 'dist/licenses.txt'];

/** Files and folders of the repository that are shipped. */
export const assets = [
  'CHANGELOG.md',
  'LICENSE',
  'client/local-cluster',
  'client/media/icon.png',
  'client/media/walkthrough',
  'client/netsplit.schema.json',
  'client/prompts',
  'docs/rules',
  committedSnippetsFile,
  'syntaxes',
];

/**
 * The extension's Details page. VS Code loads images and follows links there only over HTTP(S), so the repository's README would not work.
 */
const detailsPagePath = 'client/extension-page.md';

const maxVsixBytes = 6_000_000;

/** Packages the already built extension as `file`, and returns its size in bytes. Throws if it exceeds `maxVsixBytes`. */
export async function packageExtension(file: string): Promise<number> {
  const stage = path.join(root, 'out/vsix');
  rmSync(stage, { recursive: true, force: true });
  for (const part of builtParts) cpSync(path.join(root, part), path.join(stage, part));
  stageAssets(stage);

  await loadVsce().createVSIX({ cwd: stage, packagePath: file, dependencies: false, allowMissingRepository: true });
  const { size } = statSync(file);
  if (size > maxVsixBytes) throw new Error(`The extension weighs ${size} bytes compressed; ${maxVsixBytes} are allowed.`);
  return size;
}

/** Writes the manifest and every other file of the extension, except `builtParts`, into the folder `stage`. */
export function stageAssets(stage: string): void {
  for (const part of assets) copyWithLf(path.join(root, part), path.join(stage, part));
  // Strip relative links, which VS Code cannot follow.
  const changes = path.join(stage, 'CHANGELOG.md');
  writeFileSync(changes, readFileSync(changes, 'utf8').replace(/\[([^\]]*)\]\((?!https?:)[^)]*\)/g, '$1'));
  rewordPages(path.join(stage, 'docs/rules'));
  writeFileSync(path.join(stage, 'README.md'), extensionPage(readText(path.join(root, detailsPagePath)), process.env.NETSPLIT_IMAGES_URL));
  writeFileSync(path.join(stage, 'package.json'), JSON.stringify(manifest()));
}

/** Rewords the rule pages, which are written for the CLI, for the editor. */
function rewordPages(folder: string): void {
  for (const name of readdirSync(folder)) {
    const file = path.join(folder, name);
    writeFileSync(
      file,
      forEditor(
        readFileSync(file, 'utf8'),
        (['race', 'drill'] as const).find((run) => name.startsWith(`${run}-`)),
      ),
    );
  }
}

/** Returns package.json without the fields that only development and npm need, and with every rule in `netsplit.rules`. */
function manifest(): object {
  const { devDependencies, allowScripts, scripts, bin, files, ...rest } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const schema = JSON.parse(readFileSync(path.join(root, 'client/netsplit.schema.json'), 'utf8'));
  const { properties } = schema.definitions.rules;
  Object.assign(rest.contributes.configuration[0].properties['netsplit.rules'], { additionalProperties: false, properties });
  return { ...rest, files: [...assets, ...builtParts, 'README.md'] };
}
