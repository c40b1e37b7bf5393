/** Tests that what the wizard writes reaches the release that needs it, and no other. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { isUnedited, stamped } from '../../design/code/deployment/stamp';
import { applicationModule } from '../../design/code/supervision';
import { directory } from './netsplit';

type Files = Readonly<Record<string, string>>;

const mix = (module: string, project: string) =>
  `defmodule ${module}.MixProject do\n  use Mix.Project\n  def project, do: [${project}]\n  def application, do: [mod: {${module}.Application, []}]\nend\n`;
const shop = { 'mix.exs': mix('Shop', 'app: :shop, deps: []'), 'lib/shop/application.ex': applicationModule('Shop') };
const image = (steps: string) => ({ Dockerfile: `FROM elixir\n${steps}\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n` });

async function generate(t: TestContext, files: Files, folder = '', platform?: 'kubernetes') {
  const project = await mixProjectAt(path.join(directory(t, files), folder));
  const code = codeForOption('ra', 'other', 'stock', project, platform && { platform });
  const after: Files = { ...files, ...Object.fromEntries(code.files.map((file) => [path.posix.join(folder, file.path), file.text])) };
  return {
    after,
    steps: code.notes
      .map(({ text }) => text)
      .filter((note) => /image would lack|does not copy/.test(note))
      .join('\n'),
  };
}

test('a step gives the line that brings a new file into the image', async (t) => {
  const pieces = 'COPY mix.exs mix.lock ./\nCOPY lib lib';
  const line = /^The image would lack `config\/runtime.exs`. Add `COPY config\/runtime.exs config\/` to `Dockerfile`, after line 2.$/;
  const rows: readonly (readonly [Files, RegExp])[] = [
    [image(pieces), line],
    [image(`${pieces}\nCOPY config/config.exs config/\${MIX_ENV}.exs config/`), line],
    [image(`${pieces}\nCOPY --from=assets /app/priv/static priv/static`), line],
    [{ Dockerfile: `FROM elixir\n${pieces}\nRUN mix release\nCOPY config config\n` }, line],
    [{ Dockerfile: `FROM elixir\n${pieces}\nENV MIX_ENV=prod\nCMD ["mix", "run", "--no-halt"]\n` }, line],
    [image('COPY --chown=app mix.* /app/\nCOPY lib /app/lib'), /`COPY --chown=app config\/runtime.exs \/app\/config\/`/],
    [{ ...image(pieces), 'config/runtime.exs': 'import Config\n' }, /the other settings there too/],
    [image(`${pieces}\nCOPY config/docker.exs config/runtime.exs`), /^`Dockerfile` names `config\/runtime.exs`, but does not copy/],
    [{ ...image('COPY . .'), '.dockerignore': '*\n!lib/\n!mix.*\n' }, /Add `!config\/runtime.exs` at the end of `.dockerignore`.$/],
    [{ ...image('COPY . .'), '.dockerignore': '*\n!lib/\n!mix.*\n!config/runtime.exs\n' }, /^$/],
    [{ ...image('COPY . .'), '.dockerignore': '# config\n/test/\n*.exs\n!mix.exs\n' }, /^$/],
    [image(`${pieces}\nCOPY config/runtime.exs config/`), /^$/],
    [image(`${pieces}\nCOPY ./config/*.exs config/`), /^$/],
    [image(`${pieces}\nCOPY $SETTINGS config/`), /^$/],
    [image(`${pieces}\nCOPY --from=base /app .`), /^$/],
    [image(`${pieces}\nRUN --mount=target=/src cp -r /src/config .`), /^$/],
  ];
  for (const [files, expected] of rows) assert.match((await generate(t, { ...shop, ...files })).steps, expected, JSON.stringify(files));
});

const script = 'rel/env.sh.eex';
const member = (app: string, module: string, deps = ''): Files => ({
  [`apps/${app}/mix.exs`]: mix(module, `app: :${app}, config_path: "../../config/config.exs", deps: [${deps}]`),
  [`apps/${app}/lib/${app}/application.ex`]: applicationModule(module),
});
const releases = 'front: [applications: [web: :permanent]], backend: [applications: [shop: :permanent]]';
const umbrella = {
  'mix.exs': mix('All', `apps_path: "apps", releases: [${releases}]`),
  ...member('shop', 'Shop'),
  ...member('web', 'Web'),
};

test('in an umbrella, the line has the paths from the root, and an image of another application gets none', async (t) => {
  const stepsWith = async (app: string) =>
    (await generate(t, { ...umbrella, ...image(`COPY mix.exs .\nCOPY apps/${app} apps/${app}`) }, 'apps/shop')).steps;
  assert.match(await stepsWith('shop'), /^The image would lack `config\/runtime.exs`. Add `COPY config\/runtime.exs config\/`/);
  assert.equal(await stepsWith('web'), '');
});

test('in an umbrella, the start script names only the releases that have the store', { skip: process.platform === 'win32' }, async (t) => {
  const withStore = async (files: Files, app: string) => (await generate(t, files, `apps/${app}`, 'kubernetes')).after;
  const basenames = (files: Files) =>
    ['backend', 'front'].map((RELEASE_NAME) => {
      const env = { RELEASE_NAME, POD_NAME: 'pod-0', POD_NAMESPACE: 'live' };
      return execFileSync('/bin/sh', ['-c', `${files[script]}printf %s "$RELEASE_NODE"`], { env, encoding: 'utf8' }).split('@')[0];
    });
  const first = await withStore(umbrella, 'shop');
  assert.deepEqual(basenames(first), ['shop', '']);
  assert.equal((await withStore(first, 'shop'))[script], first[script]);
  const both = (await withStore(first, 'web'))[script] ?? '';
  assert.ok(both.includes(first[script]?.replace(/.*\n/, '') ?? '?'));
  assert.match(both, /= front \]/);
  const dependent = { ...umbrella, ...member('web', 'Web', '{:shop, in_umbrella: true}') };
  assert.deepEqual(basenames(await withStore(dependent, 'shop')), ['shop', 'shop']);

  const released = stamped(
    `if [ -n "\${POD_NAME:-}" ]; then
  export RELEASE_DISTRIBUTION="\${RELEASE_DISTRIBUTION:-name}"
  export RELEASE_NODE="\${RELEASE_NODE:-shop@\${POD_NAME}.shop-headless.\${POD_NAMESPACE}.svc.cluster.local}"
fi
`,
    'kubernetes',
  );
  const updated = await withStore({ ...first, [script]: released }, 'shop');
  assert.deepEqual(basenames(updated), ['shop', '']);
  assert.ok(isUnedited(updated[script] ?? ''));
  assert.equal(basenames(await withStore({ ...first, [script]: released }, 'web'))[0], 'shop');
});
