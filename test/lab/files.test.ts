/** Tests file isolation: however the application builds a path, reads see the user's file and writes go to a copy. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, truncateSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import type { LabNode } from '../../lab/nodes/node';
import { copyAgentsTo } from '../support/agent-cache';
import { directorySnapshot, labEnv, mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { startRace } from '../support/lab-cli';
import { quickCompiling } from '../support/quick-compiling';
import { recentPath, skipRecent } from '../support/recent-elixir';

const git = (cwd: string, ...args: string[]) =>
  execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...args], { cwd, stdio: 'pipe' });

function commit(directory: string): string {
  for (const args of [['init'], ['add', '.'], ['commit', '-m', 'All'], ['tag', 'v7']]) git(directory, ...args);
  return directory;
}

/** A fetched dependency that logs when it is compiled. */
const library = (name: string, body: string) =>
  commit(
    writeProject({
      'mix.exs': mixExs(name),
      'priv/data.txt': 'seed',
      'lib/library.ex': `defmodule :${name} do
        File.write!(System.fetch_env!("COMPILATIONS"), "${name} ", [:append])
        ${body}
      end`,
    }),
  );

const appDirLibrary = library('plain', 'def file, do: Application.app_dir(:plain, "priv/data.txt")\ndef source, do: __ENV__.file');
const sourceDirLibrary = library('located', 'def file, do: Path.expand("../priv/data.txt", __DIR__)');

/** Maps each way of building a path to an Elixir expression for a file that contains `seed`. */
const paths = {
  relative: '"data/relative.txt"',
  '__DIR__ in an attribute': '@dir',
  'an interpolated attribute': '"#{@data}/#{Enum.at(["joined"], 0)}.txt"',
  'a charlist': '@chars',
  'File.cwd! at compile time': '@cwd',
  compile_env: '@configured',
  'priv_dir at compile time': '@priv',
  'priv_dir at run time': 'Application.app_dir(:shop, "priv/late.txt")',
  'an Erlang module': ':helper.file()',
  'a variable': 'System.fetch_env!("SHOP_FILE")',
  'an absolute path through a link': '"#{System.fetch_env!("CHECKOUT")}/data/absolute.txt" |> String.trim_leading(":")',
  'the same, above the project': '"#{System.fetch_env!("CHECKOUT")}/../shared/absolute.txt" |> String.trim_leading(":")',
  'above the project': '"../shared/above.txt"',
  'above the project at compile time': '@above',
  'a link to a file elsewhere': '"linked.txt"',
  'a link to a directory elsewhere': '"volume/linked.txt"',
  node_modules: '"assets/node_modules/left/index.js"',
  "a dependency's priv": ':plain.file()',
  "a dependency's __DIR__": ':located.file()',
  "a path dependency's __DIR__": 'Sibling.file()',
  "a vendored dependency's priv": 'Application.app_dir(:vendored, "priv/data.txt")',
};

const seedFiles =
  `data/relative.txt data/dir.txt data/joined.txt data/chars.txt data/cwd.txt data/configured.txt data/erlang.txt data/variable.txt
  data/absolute.txt ../shared/absolute.txt data/program.txt priv/early.txt priv/late.txt ../shared/above.txt ../shared/early.txt assets/node_modules/left/index.js ../sibling/data.txt
  vendor/vendored/priv/data.txt .env`.split(/\s+/);

const manyEmptyFiles = (directory: string) => Object.fromEntries(Array.from({ length: 1001 }, (_, index) => [`${directory}/${index}`, '']));

const repository = {
  '.gitignore': '_build/\ndeps/\n.env\n/backend/uploads/\n/backend/cache/*\n/backend/models/\n/backend/vendor/\n',
  VERSION: '1.2.3',
  'shared.exs': 'import Config\nconfig :shop, shared: true',
  'sibling/mix.exs': mixExs('sibling', { project: 'package: []' }),
  'sibling/lib/sibling.ex': 'defmodule Sibling do def file, do: Path.expand("../data.txt", __DIR__) end',
  'core/mix.exs': `# package: not yet\n${mixExs('core')}`,
  ...Object.fromEntries(
    Object.entries({
      ...Object.fromEntries(seedFiles.map((file) => [file, 'seed'])),
      ...manyEmptyFiles('uploads'),
      ...manyEmptyFiles('cache'),
      ...manyEmptyFiles('vendor/unused'),
      'models/large.bin': '',
      'vendor/vendored/mix.exs': mixExs('vendored'),
      'mix.exs': `defmodule Shop.MixProject do
        use Mix.Project
        {"v7\\n", 0} = System.cmd("git", ["describe", "--tags"])
        def project, do: [app: :shop, version: File.read!("../VERSION"), deps: deps()]
        defp deps do
          [{:plain, git: "${appDirLibrary}"}, {:located, git: "${sourceDirLibrary}"}] ++
            [{:sibling, path: "../sibling"}, {:core, path: "../core"}, {:vendored, path: "vendor/vendored"}]
        end
      end`,
      'config/config.exs': 'import Config\nimport_config "../../shared.exs"\nconfig :shop, data: Path.expand("../data", __DIR__)',
      'config/runtime.exs': 'import Config\nconfig :shop, key: File.read!(Path.expand("~/.shop_key"))',
      'src/helper.erl': '-module(helper).\n-export([file/0]).\nfile() -> filename:join(filename:dirname(?FILE), "../data/erlang.txt").',
      'src/words.xrl': 'Definitions.\nRules.\n[a-z]+ : {token, word}.\nErlang code.\n',
      'lib/shop.ex': `defmodule Shop do
        @data Path.expand("../data", __DIR__)
        @dir Path.join(@data, "dir.txt")
        @chars String.to_charlist(Path.join(@data, "chars.txt"))
        @cwd Path.join(File.cwd!(), "data/cwd.txt")
        @configured Path.join(Application.compile_env(:shop, :data), "configured.txt")
        @priv Path.join(:code.priv_dir(:shop), "early.txt")
        @above Path.expand("../../shared/early.txt", __DIR__)
        File.write!("priv/generated.txt", "compiled")

        def files, do: [${Object.values(paths).join(', ')}]
        def read, do: Enum.map_join(files(), " ", &File.read!/1)
        def write(text), do: Enum.each(files(), &File.write!(&1, text))
        def shell(command), do: elem(System.cmd("sh", ["-c", "#{command} #{@data}/program.txt"]), 0)
        def programs do
          :os.cmd(~c"printf x >> $SHOP_FILE")
          data = String.trim_leading(System.fetch_env!("CHECKOUT"), ":") <> "/data"
          {_, 0} = System.cmd("touch", ["#{data}/touched.txt"])
          {_, 0} = System.cmd("sh", ["-c", "echo 2 >'#{data}/shell.txt'; echo 1 >>#{data}/shell.txt"])
          {_, 0} = System.cmd("sort", ["--output=#{data}/long.txt", "data/shell.txt"])
          {_, 0} = System.cmd("sort", ["-o#{data}/short.txt", "data/long.txt"])
          {_, 0} = System.cmd("sh", ["-c", ~S(echo 1 >"$OUT")], env: %{"OUT" => "#{data}/env.txt", "UNSET" => nil})
          "1\\n" = File.read!("data/env.txt")
          others = "http://host#{data} s/a/b/ /usr#{data}"
          {^others, 0} = System.cmd("printf", ["%s", others])
        end
        def closure, do: fn -> @data end
      end`,
      'test/test_helper.exs': 'ExUnit.start()',
      'test/shop_test.exs': `defmodule ShopTest do
        use ExUnit.Case
        @tag :tmp_dir
        test "writes" do
          Shop.write("test")
          Shop.shell("echo test >")
          Shop.programs()
          File.write!("../left.txt", "test")
          File.write!("data/left.txt", "test")
        end
      end`,
    }).map(([file, text]) => [path.join('backend', file), text]),
  ),
};

async function assertReads(node: LabNode, text: string): Promise<void> {
  const read: string[] = JSON.parse(await node.eval('Shop.read()')).split(' ');
  const ways = Object.keys(paths);
  assert.deepEqual(Object.fromEntries(ways.map((way, index) => [way, read[index]])), Object.fromEntries(ways.map((way) => [way, text])));
}

async function runRepository(t: TestContext, PATH: string | undefined): Promise<void> {
  const top = writeProject(repository);
  const root = path.join(top, 'backend');
  const elsewhere = writeProject({ 'file.txt': 'seed', 'volume/linked.txt': 'seed' });
  symlinkSync(path.join(elsewhere, 'file.txt'), path.join(root, 'linked.txt'));
  symlinkSync(path.join(elsewhere, 'volume'), path.join(root, 'volume'));
  truncateSync(path.join(root, 'models/large.bin'), 30e6);
  commit(top);
  // Make TMPDIR as long as it is on macOS.
  const TMPDIR = path.join(temporaryDirectory(), 'x'.repeat(60)).slice(0, 56);
  mkdirSync(TMPDIR);
  const COMPILATIONS = path.join(temporaryDirectory(), 'log');
  const checkout = path.join(temporaryDirectory(), 'link');
  symlinkSync(root, checkout);
  // The leading colon keeps the lab from rewriting the value as a path, so it behaves like a literal in the code.
  const variables = { SHOP_FILE: path.join(checkout, 'data/variable.txt'), CHECKOUT: `:${checkout}` };
  const env = { PATH, TMPDIR, COMPILATIONS, HOME: writeProject({ '.shop_key': 'key' }), ...variables };
  execFileSync('mix', ['do', 'deps.get,', 'compile'], { cwd: root, env: { ...labEnv, ...env, MIX_ENV: 'test' }, stdio: 'pipe' });
  for (const generated of ['priv/generated.txt', 'src/words.erl']) rmSync(path.join(root, generated));
  rmSync(COMPILATIONS);
  const state = () => [top, elsewhere, env.HOME].map(directorySnapshot);
  const before = state();

  const lab = await openTestLab(root, { env, allowPrograms: ['sh', 'touch', 'sort', 'printf', 'git'] });
  t.after(() => lab.close());
  const nodes = await lab.boot(2);
  const [a, b] = [nodes[0]!, nodes[1]!];
  await lab.start(nodes);

  await t.test("each node reads the project's files, and writes to its own copies", async () => {
    await a.eval('Shop.write("a"); Shop.shell("printf a >")');
    await assertReads(a, 'a');
    await assertReads(b, 'seed');
    assert.deepEqual([await a.eval('Shop.shell("cat")'), await b.eval('Shop.shell("cat")')], ['"a"', '"seed"']);
    await a.eval('File.write!(".env", "a"); File.write!("../new.txt", "a"); File.rm!("../VERSION"); File.rm_rf!("deps")');
    await a.eval('Shop.programs()');
    assert.equal(await a.eval('Enum.map(["data/variable.txt", "data/touched.txt"], &File.read!/1)'), '["ax", ""]');
    assert.equal(await a.eval('String.split(File.read!("data/short.txt"))'), '["1", "2"]');
    await a.eval('{_, 0} = System.cmd("git", ["tag", "v8"])');
    assert.equal(await a.eval('{File.exists?("../VERSION"), File.exists?("deps/plain/mix.exs")}'), '{false, false}');
    assert.equal(
      await b.eval('{File.ls!("../shared") |> Enum.sort(), File.read!(".env")}'),
      '{["above.txt", "absolute.txt", "early.txt"], "seed"}',
    );
  });

  await t.test('an empty path gives :enoent', async () => {
    assert.equal(
      await b.eval('{File.stat(""), File.ls(""), :file.read_file([])}'),
      '{{:error, :enoent}, {:error, :enoent}, {:error, :enoent}}',
    );
  });

  await t.test('the nodes run identical code, so a closure works on another node', async () => {
    assert.equal(await a.eval(':erpc.call(hd(Node.list()), Shop.closure())'), JSON.stringify(path.join(root, 'data')));
  });

  await t.test('mix.exs and the configuration read files above the project, git and the home directory', async () => {
    const read = '{Application.spec(:shop, :vsn) |> to_string(), Application.get_env(:shop, :shared), Application.get_env(:shop, :key)}';
    assert.equal(await b.eval(read), '{"1.2.3", true, "key"}');
    assert.equal(lab.project.projectFile, null, 'a mix.exs that runs code is evaluated on each node');
  });

  await t.test("a dependency is recompiled only if its code embeds the user's directory", () => {
    assert.equal(readFileSync(COMPILATIONS, 'utf8'), 'located ');
  });

  await t.test("a library in the repository is a dependency, and a poncho project's application is not", () => {
    assert.deepEqual(
      lab.project.applications.map(({ name }) => name),
      ['core', 'shop'],
    );
  });

  await t.test('large ignored folders appear empty, with a notice', async () => {
    assert.equal(await b.eval('Enum.map(~w(uploads cache models), &File.ls!/1)'), '[[], [], []]');
    assert.match(lab.notices.join(), /^Not copied, .*: cache, models, uploads and vendor\. .* as empty\. .* pass --copy cache\.$/);
  });

  await t.test("the temporary directory's path is short enough for a Unix socket", async () => {
    const socket = `Path.join(System.tmp_dir!(), "${'s'.repeat(50)}")`;
    assert.equal(await b.eval(`{byte_size(${socket}) < 104, elem(:gen_tcp.listen(0, ifaddr: {:local, ${socket}}), 0)}`), '{true, :ok}');
  });

  await t.test("mix test can write files in the lab's copy of the project", async () => {
    const { status, output } = await lab.mixTest({ args: [] });
    assert.equal(status, 0, output);
  });

  await lab.close();
  assert.deepEqual(state(), before);

  await t.test("the next run sees compile-time output and the user's edits, but not files written at runtime", async () => {
    rmSync(path.join(root, '.env'));
    writeProject({ '../VERSION': '1.2.4' }, root);
    const next = await openTestLab(root, { env, copies: [path.join(root, 'uploads')] });
    t.after(() => next.close());
    const [node] = await next.boot(1);
    await assertReads(node!, 'seed');
    const files = 'Enum.map(~w(priv/generated.txt ../VERSION data/left.txt ../left.txt .env), &elem(File.read(&1), 1))';
    assert.equal(await node!.eval(files), '["compiled", "1.2.4", :enoent, :enoent, :enoent]');
    assert.equal(await node!.eval('length(File.ls!("uploads"))'), '1001');
    assert.doesNotMatch(next.notices.join(), /uploads/);
  });
}

test("the lab isolates a repository's files", (t) => runRepository(t, process.env.PATH));
test("the lab isolates a repository's files on a recent Elixir", { skip: skipRecent }, (t) => runRepository(t, recentPath));

const counter = {
  'mix.exs': mixExs('shop'),
  'lib/shop.ex': 'defmodule Shop do def add, do: :persistent_term.put(:n, :persistent_term.get(:n, 0) + 1) end',
  'test/netsplit/shop.race.exs': 'race "add" do\n  a Shop.add()\n  observe :persistent_term.get(:n, 0) > 0\n  nodes 1\nend\n',
};

test('a damaged cache inside the project is rebuilt, and hidden files next to race files are skipped', async () => {
  const root = writeProject({ ...counter, 'test/netsplit/._shop.race.exs': '\0\u0005\u0016\u0007' });
  symlinkSync('someone@host.123', path.join(root, 'test/netsplit/.#shop.race.exs'));
  const XDG_CACHE_HOME = copyAgentsTo(path.join(root, '.cache'));
  const cached = (pattern: RegExp) =>
    readdirSync(XDG_CACHE_HOME, { recursive: true, encoding: 'utf8' })
      .map((file) => path.join(XDG_CACHE_HOME, file))
      .filter((file) => pattern.test(file) && lstatSync(file).isFile());
  const damages: Record<string, () => void> = {
    none: () => {},
    'emptied modules': () => {
      for (const file of cached(/\/(?:rewritten|patched|ebin)\//)) truncateSync(file);
    },
    'removed files': () => {
      for (const file of cached(/./)) rmSync(file);
    },
  };
  for (const [name, damage] of Object.entries(damages)) {
    damage();
    const { status, stderr } = await startRace(root, [], { XDG_CACHE_HOME, ...quickCompiling }).ended;
    assert.equal(status, 0, `${name}: ${stderr}`);
    assert.notDeepEqual(cached(/rewritten\/Elixir\.Shop/), []);
  }
});
