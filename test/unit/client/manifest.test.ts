/** Checks the VS Code extension manifest in package.json. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { labChoices } from '../../../client/src/lab/choices';
import { declaredSettings, settingGroups } from '../../support/settings';

interface Step {
  readonly title: string;
  readonly description: string;
  readonly media: { readonly image: Readonly<Record<string, string>>; readonly altText: string };
}

interface Manifest {
  readonly icon: string;
  readonly activationEvents: readonly string[];
  readonly capabilities: {
    readonly untrustedWorkspaces: { readonly supported: unknown };
    readonly virtualWorkspaces: Record<string, string>;
  };
  readonly contributes: {
    readonly commands: readonly { readonly command: string; readonly title: string; readonly enablement?: string }[];
    readonly languages: readonly { readonly id: string; readonly firstLine?: string }[];
    readonly menus: Readonly<Record<string, readonly { readonly command: string; readonly when?: string }[]>>;
    readonly walkthroughs: readonly { readonly steps: readonly Step[] }[];
  };
}

const manifest: Manifest = JSON.parse(readFileSync('package.json', 'utf8'));

test('the walkthrough has at most five steps, each with a picture for every kind of theme and with commands that exist', () => {
  const [{ steps } = assert.fail(), ...others] = manifest.contributes.walkthroughs;
  assert.equal(others.length, 0);
  assert.ok(steps.length >= 1 && steps.length <= 5);
  const own = new Set(manifest.contributes.commands.map(({ command }) => command));
  for (const { title, description, media } of steps) {
    assert.deepEqual(Object.keys(media.image), ['light', 'dark', 'hc', 'hcLight']);
    for (const file of Object.values(media.image)) assert.equal(readFileSync(file).subarray(8, 12).toString(), 'WEBP', file);
    assert.ok(media.altText.length > 0, title);
    for (const [, command = ''] of description.matchAll(/\(command:([\w.]+)/g)) {
      assert.ok(command.startsWith('workbench.') || own.has(command), `${title}: there is no ${command}`);
    }
  }
});

test('the walkthrough and the extension’s page lead through Find, Fix, Design and Prove', () => {
  const stages = ['Find', 'Fix', 'Design', 'Prove'];
  const stagesIn = (titles: readonly string[]) => titles.map((title) => title.split(' ')[0] ?? '').filter((word) => stages.includes(word));
  const steps = stagesIn(manifest.contributes.walkthroughs[0]?.steps.map(({ title }) => title) ?? []);
  assert.deepEqual(
    steps.filter((stage, index) => stage !== steps[index - 1]),
    stages,
  );
  assert.deepEqual(stagesIn(readFileSync('client/extension-page.md', 'utf8').match(/(?<=^## ).+/gm) ?? []), stages);
});

test('the icon is a small PNG of 256 by 256 pixels', () => {
  const png = readFileSync(manifest.icon);
  assert.equal(png.subarray(1, 4).toString(), 'PNG');
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [256, 256]);
  assert.ok(png.length < 20_000);
  assert.ok(existsSync(manifest.icon.replace(/png$/, 'svg')));
});

test('the extension activates only for a Mix project, for Elixir, notebook, race or drill files and its own webviews, and supports untrusted and virtual workspaces', () => {
  assert.ok(
    manifest.activationEvents.every((event) =>
      /^(onLanguage:elixir|workspaceContains:mix\.exs|workspaceContains:\*\*\/(mix\.exs|\*\.livemd|test\/netsplit\/\*\*\/\*\.(race|drill)\.exs)|onWebviewPanel:netsplit\.\w+)$/.test(
        event,
      ),
    ),
  );
  // In an untrusted workspace, everything works except races and drills.
  assert.equal(manifest.capabilities.untrustedWorkspaces.supported, 'limited');
  assert.equal(manifest.capabilities.virtualWorkspaces.supported, 'limited');
  assert.match(manifest.capabilities.virtualWorkspaces.description ?? '', /need a project on disk/);
});

test('every setting has a description and the right scope', () => {
  for (const [id, { markdownDescription, scope }] of Object.entries(declaredSettings)) {
    assert.match(id, /^netsplit\./);
    assert.match(markdownDescription ?? '', /\.$/, id);
    // A workspace must not be able to allow its own code to run.
    assert.ok(id === 'netsplit.mcp.allowRun' ? scope === 'application' : scope === 'resource' || scope === 'window', id);
  }
});

test('the settings are shown in the order of the manifest, with the everyday ones first', () => {
  assert.deepEqual(Object.keys(declaredSettings).slice(0, 3), ['netsplit.enable', 'netsplit.run', 'netsplit.rules']);
  // VS Code sorts alphabetically where `order` is missing.
  for (const list of [settingGroups, ...settingGroups.map(({ properties }) => Object.values(properties))])
    assert.deepEqual(
      list.map(({ order }) => order),
      list.map((_, index) => index + 1),
    );
});

const { commands, menus, languages } = manifest.contributes;

/** The palette's entries with a folder open, but no file or page. */
const inEmptyWindow = commands.filter(
  ({ command, enablement = '' }) =>
    !enablement.startsWith('editorLangId') && !menus.commandPalette?.some((entry) => entry.command === command),
);

test('outside an Elixir project, the palette has at most eleven entries', () => {
  for (const { when = '' } of menus.commandPalette ?? [])
    for (const alternative of when.split(' || '))
      assert.match(alternative, /^false$|editorLangId|activeWebviewPanelId|netsplit\.active|netsplit\.has(?:ProposedChanges|LocalCluster)/);
  assert.ok(inEmptyWindow.length <= 11, inEmptyWindow.map(({ title }) => title).join('\n'));
});

test('the manual says where each command is', () => {
  const manual = readFileSync('docs/editors.md', 'utf8');
  for (const entry of commands) {
    assert.doesNotMatch(entry.title, /\(/);
    assert.ok(manual.includes(inEmptyWindow.includes(entry) ? `| *${entry.title}* |` : `\`${entry.command}\``), entry.command);
  }
});

test('Test on Real Nodes lists commands by their titles, each with one short sentence that says what it needs', () => {
  for (const { command, label, detail } of labChoices) {
    assert.equal(commands.find((entry) => entry.command === command)?.title, label);
    assert.match(detail, /^[^.]+ needs [^.]+\.$/);
    assert.ok(detail.length <= 90, detail);
  }
});

test('a first line that opens a module or names Elixir as the interpreter makes a file Elixir', () => {
  const firstLine = new RegExp(languages.find(({ id }) => id === 'elixir')?.firstLine ?? assert.fail());
  for (const line of ['defmodule MyApp.Quorum do', '  defmodule A do # note', '#!/usr/bin/env elixir']) assert.match(line, firstLine);
  for (const line of ['defmodule is a macro', 'Use defmodule A do', '# A heading', 'module A']) assert.doesNotMatch(line, firstLine);
});
