import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { codeForOption } from '../../../../design/code/code';
import { developmentSettings } from '../../../../design/code/deployment/topology';
import { withDevelopmentFirst } from '../../../../design/code/snippet-discovery';
import { sampleOf } from '../../../../design/code/snippet-match';
import { snippetsInDocument } from '../../../../design/code/snippet-needs';
import { needsModule, placeOfStarter, starterOffers, starterSnippets } from '../../../../design/code/snippet-starters';
import { applicationModule } from '../../../../design/code/supervision';
import { withLineBreaks } from '../../../../design/code/syntax';
import { type Files, factsOf, needsOf, offersOf, withClusterSnippets, withNeeds, withSnippet } from '../../../support/snippet-needs';
import { expand, filesOf, snippet, snippets } from '../../../support/snippets';

const [application, runtime, raft] = ['lib/shop/application.ex', 'config/runtime.exs', 'lib/shop/raft.ex'];
const mix = `defmodule Shop.MixProject do
  def project, do: [app: :shop, deps: deps()]
  def application, do: [mod: {Shop.Application, []}]
  defp deps, do: []
end
`;
const fresh: Files = { 'mix.exs': mix, [application]: applicationModule('Shop') };
const accept = async (prefix: string, path: string, files = fresh) => withNeeds(await withSnippet(files, prefix, path), path);
const count = (text = '', part: string) => text.split(part).length - 1;

test('every snippet is recognized, gets its packages without a sample name, and then needs nothing', async () => {
  const faults: string[] = [];
  for (const one of snippets)
    for (const { path, text } of filesOf(one, 'shop')) {
      const found = snippetsInDocument(snippets, { path, text }).map((match) => match.snippet);
      if (found.length !== 1 || found[0]?.body.join() !== one.body.join())
        faults.push(`${one.prefix}: taken for ${found.map(({ prefix }) => prefix)}`);
      const files = await withNeeds({ ...fresh, [path]: text }, path);
      for (const name of one.setup?.packages ?? [])
        if (!new RegExp(`\\{:${name}, "(?!>= 0.0.0)`).test(files['mix.exs'] ?? '')) faults.push(`${one.prefix}: lacks ${name}`);
      // A tab stop that still says `Shop.Thing` names that module.
      const sampleName = text.includes('Shop.Thing') ? /MyApp|my_app/ : /MyApp|my_app|\.Thing\b/;
      for (const [other, written] of Object.entries(files))
        if (other !== path && sampleName.test(other + written)) faults.push(`${one.prefix}: sample name in ${other}`);
      for (const again of (await needsOf(files, path)).files) faults.push(`${one.prefix}: ${again.path} again`);
    }
  assert.deepEqual(faults, []);
});

test('crdt-map pins delta_crdt, and leaves another locked version with a step', async () => {
  const path = 'lib/shop/shared.ex';
  assert.match((await accept('crdt-map', path))['mix.exs'] ?? '', /\{:delta_crdt, "== 0\.6\.4"\}/);
  const locked = {
    ...fresh,
    'mix.exs': mix.replace('do: []', 'do: [{:delta_crdt, "~> 0.6"}]'),
    'mix.lock': '%{"delta_crdt": {:hex, :delta_crdt, "0.6.5", "a"}}',
  };
  const { files, notes } = await needsOf(await withSnippet(locked, 'crdt-map', path), path);
  assert.deepEqual(
    files.map((file) => file.path),
    [application],
  );
  assert.match(notes.join(), /has 0\.6\.5\. Pin .*, or test/);
});

test('handwritten modules are not taken for snippets', () => {
  const paths = readdirSync('examples', { recursive: true, encoding: 'utf8' }).filter((path) => /(?<!application)\.ex$/.test(path));
  assert.ok(paths.length > 20);
  const isTaken = (path: string) => snippetsInDocument(snippets, { path, text: readFileSync(`examples/${path}`, 'utf8') }).length > 0;
  assert.deepEqual(paths.filter(isTaken), []);
});

test('ra-cluster brings libcluster-topology, and both get their packages, settings and children', async () => {
  const files = await withClusterSnippets(fresh);
  assert.match(files['mix.exs'] ?? '', /\{:ra, .*\{:libcluster, /s);
  assert.match(files[runtime] ?? '', /^import Config\n.*config :ra, data_dir.*config :shop, Shop\.Raft,/s);
  for (const child of ['Shop.Raft', 'Cluster.Supervisor']) assert.equal(count(files[application], child), 1);
  assert.equal(count(files[runtime], 'To start three nodes'), 1);
  for (const text of [files[runtime], files[runtime]?.replace(/^ *#.*\n/gm, '')]) {
    const again = await placeOfStarter(snippet('libcluster-topology'), snippets, await factsOf(files), async () => text);
    assert.ok('line' in again, 'Insert a Snippet adds no second topology, with or without the comments.');
  }
});

test('ra-cluster brings no second topology, and none to a project that has :ra already', async () => {
  const withGossip = await accept('libcluster-gossip', runtime);
  assert.equal(count((await accept('ra-cluster', raft, withGossip))[runtime], 'config :libcluster'), 1);
  for (const name of ['ra', 'peerage']) {
    const files = await accept('ra-cluster', raft, { ...fresh, 'mix.exs': mix.replace('do: []', `do: [{:${name}, "~> 2.16"}]`) });
    assert.doesNotMatch(Object.values(files).join(), /:libcluster|Cluster\.Supervisor/, name);
  }
  assert.match((await accept('ra-cluster', raft, withDnsCluster))[runtime] ?? '', /Cluster\.Strategy\.Epmd/);
});

test('ra-cluster asks for a topology for production where the cart has one only for development', async () => {
  const cart = codeForOption('delta-crdt', 'cart', 'cart', await factsOf(withDnsCluster)).files;
  const before = { ...withDnsCluster, ...Object.fromEntries(cart.map(({ path, text }) => [path, text])) };
  const { notes } = await needsOf(await withSnippet(before, 'ra-cluster', raft), raft);
  assert.match(notes.join(), /nothing connects the members in production/);
  assert.doesNotMatch(notes.join(), /remove that child/);
});

test('only a snippet for connected nodes leads to a local cluster', async () => {
  const needsMesh = async (prefix: string, path = raft) => (await needsOf(await withSnippet(fresh, prefix, path), path)).needsMesh === true;
  for (const prefix of ['ra-cluster', 'crdt-map', 'mnesia-partition']) assert.ok(await needsMesh(prefix), prefix);
  assert.ok(await needsMesh('libcluster-gossip', runtime));
  assert.equal(await needsMesh('oban-worker'), false);
});

const keeper = 'lib/shop/cluster_keeper.ex';
const starting = (child: string): Files => ({
  ...fresh,
  [application]: applicationModule('Shop').replace('[]', `[\n      ${child}\n    ]`),
});

test('only the Postgres topology gets the keeper', async () => {
  for (const { prefix } of snippets.filter(({ body }) => body.join().includes('config :libcluster'))) {
    const files = await accept(prefix, runtime);
    const isKept = prefix === 'libcluster-postgres';
    assert.deepEqual([keeper in files, files[application]?.includes('Keeper')], [isKept, isKept], prefix);
    assert.equal(count(files[application], '{Cluster.Supervisor,'), 1, prefix);
  }
});

test('a plain supervisor moves under the keeper once, with its arguments', async () => {
  for (const [plain, kept] of [
    ['{Cluster.Supervisor, [all()]}', '{Shop.ClusterKeeper, child: {Cluster.Supervisor, [all()]}}'],
    [
      '{Cluster.Supervisor,\n       # Ours\n       [all()]}',
      '{Shop.ClusterKeeper,\n       child:\n         {Cluster.Supervisor,\n          # Ours\n          [all()]}}',
    ],
  ] as const)
    for (const [prefix, path] of [
      ['libcluster-postgres', runtime],
      ['libcluster-keeper', keeper],
    ] as const) {
      const files = await accept(prefix, path, starting(plain));
      assert.equal(files[application], starting(kept)[application]);
      assert.match(files[keeper] ?? '', /^defmodule Shop\.ClusterKeeper do/);
      assert.deepEqual((await needsOf(files, path)).files, []);
    }
});

test('a supervisor that is started in another way is not edited', async () => {
  for (const [child, hasNote] of [
    ['{Shop.Discovery, child: {Cluster.Supervisor, [all()]}}', false],
    ['%{id: :cluster, start: {Cluster.Supervisor, :start_link, [[all()]]}}', true],
  ] as const) {
    const { files, notes } = await needsOf(await withSnippet(starting(child), 'libcluster-postgres', runtime), runtime);
    assert.deepEqual(
      files.map(({ path }) => path),
      [runtime, 'mix.exs'],
    );
    assert.equal(notes.join().includes('libcluster-keeper'), hasNote);
  }
});

test('the wizard adds the keeper only to a project with the Postgres topology', async () => {
  for (const before of [fresh, starting('{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}')])
    for (const [prefix, expected] of [
      ['libcluster-postgres', [application, keeper]],
      ['libcluster-gossip', []],
    ] as const) {
      const { files } = codeForOption('libcluster', 'cluster', 'nodes', await factsOf(await withSnippet(before, prefix, runtime)));
      assert.deepEqual(files.flatMap(({ path, text }) => (text.includes('Shop.ClusterKeeper') ? path : [])).sort(), expected);
    }
});

test('the names in the tab stops are used, also in an edited snippet with CRLF below another module', async () => {
  for (const [prefix, child] of [
    ['ra-cluster', 'Bank.Ledger'],
    ['ra-store', 'Bank.Ledger.Raft'],
  ] as const) {
    const code = expand(snippet(prefix), 'lib/bank/ledger.ex', { my_app: 'bank', get: 'lookup' }).replace(/^ *(?:#|@doc "\w).*\n/gm, '');
    const files = await withNeeds({ ...fresh, [raft]: `defmodule Other do\nend\n\n${code}`.replaceAll('\n', '\r\n') }, raft);
    assert.ok(files[runtime]?.includes(`config :bank, ${child},`), files[runtime]);
    assert.match(files[runtime] ?? '', /NETSPLIT_NODES/);
    assert.equal(count(files[application], `${child}\n`), 1);
  }
});

test('a module without a valid name gets only its package', async () => {
  for (const name of ['', 'Shop.', 'Untitled1']) {
    const text = expand(snippet('ra-cluster'), raft).replaceAll('Shop.Raft', name);
    assert.deepEqual(
      (await needsOf({ ...fresh, [raft]: text }, raft)).files.map(({ path }) => path),
      ['mix.exs'],
      name,
    );
  }
});

test('ra-cluster gets no DNS branch, which its release cannot reach, but still connects in development', async () => {
  const settings = (await accept('ra-cluster', raft, fresh))[runtime] ?? '';
  assert.deepEqual(settings.match(/(?<=Cluster\.Strategy\.)\w+/g), ['Epmd', 'LocalEpmd']);
});

test('settings and children that the project has are kept', async () => {
  const own = 'import Config\n\nconfig :ra, data_dir: ~c"/ra"\n';
  const partly = await accept('ra-cluster', raft, { ...fresh, 'config/config.exs': own });
  assert.doesNotMatch(partly[runtime] ?? '', /ra_dir/);
  assert.match(partly[runtime] ?? '', /config :shop, Shop\.Raft,/);
  const whole = await accept('ra-cluster', raft, { ...fresh, 'config/config.exs': `${own}config :shop, Shop.Raft, nodes: []\n` });
  assert.doesNotMatch(whole[runtime] ?? '', /config :ra|Shop\.Raft/);
  const started = { ...fresh, [application]: applicationModule('Shop').replace('[]', '[{Cluster.Supervisor, [topologies()]}]') };
  const { files } = await needsOf(await withSnippet(started, 'libcluster-gossip', runtime), runtime);
  assert.deepEqual(
    files.map(({ path }) => path),
    [runtime, 'mix.exs'],
  );
});

test('one action serves all snippets of a file, and imports Config once', async () => {
  const files = await accept('libcluster-postgres', runtime, await withSnippet(fresh, 'ra-config', runtime));
  assert.equal(count(files[runtime], 'import Config'), 1);
  assert.match(files['mix.exs'] ?? '', /:ra, .*:libcluster_postgres, /s);
});

test('an empty configuration file gets its import, and a project without a supervisor gets one', async () => {
  const files = await accept('ra-cluster', raft, { 'mix.exs': mix.replace('mod: {Shop.Application, []}', ''), [runtime]: '' });
  assert.match(files[runtime] ?? '', /^import Config\n/);
  assert.match(files['mix.exs'] ?? '', /mod: \{Shop\.Application/);
  assert.match(files[application] ?? '', /Shop\.Raft/);
});

test('the root of an umbrella gets no package', async () => {
  const root = { 'mix.exs': mix.replace('app: :shop', 'apps_path: "apps"') };
  const files = await accept('libcluster-topology', runtime, root);
  assert.equal(files['mix.exs'], root['mix.exs']);
  assert.match(files[runtime] ?? '', /^import Config\n/);
});

const withDnsCluster = {
  ...fresh,
  [application]: applicationModule('Shop').replace('children = [', 'children = [{DNSCluster, query: "a"}'),
};

test('each application of an umbrella can start a topology, until one does', async () => {
  const shared = `../../${runtime}`;
  const text = `import Config\n\n${expand(snippet('libcluster-topology'), runtime)}`;
  const member = { 'mix.exs': mix.replace('app: :shop', 'app: :shop, config_path: "../../config/config.exs"'), [shared]: text };
  const offersWith = async (added: Files) =>
    offersOf({ path: runtime, text }, await factsOf({ 'mix.exs': mix.replace('app: :shop', 'apps_path: "apps"') }), [
      { folder: 'apps/a', project: await factsOf({ ...withDnsCluster, ...member }) },
      { folder: 'apps/b', project: await factsOf({ ...fresh, ...member, ...added }) },
    ]);
  const [first, second] = await offersWith({});
  assert.ok(first && second);
  assert.deepEqual([second.folder, ...second.files.map(({ path }) => path).sort()], ['apps/b', application, 'mix.exs']);
  assert.match(second.notes.join(), /already has discovery/);
  const later = await offersWith(Object.fromEntries(second.files.map((file) => [file.path, file.text])));
  assert.deepEqual(
    later.flatMap(({ files }) => files),
    [],
  );
});

test('a topology mentions other discovery only beside DNSCluster', async () => {
  for (const files of [fresh, withDnsCluster]) {
    const { notes } = await needsOf(await withSnippet(files, 'libcluster-gossip', runtime), runtime);
    assert.equal(notes.join().includes('already has discovery'), files === withDnsCluster);
  }
});

test('the topology for development is the wizard’s, and is offered first only beside discovery', async () => {
  assert.equal(sampleOf(snippet('libcluster-dev')).trim(), withLineBreaks(developmentSettings('my_app')).trim());
  const offeredIn = async (files: Files) =>
    withDevelopmentFirst(starterSnippets(snippets), await factsOf(files)).map((one) => one.snippet.prefix + (one.reason ? '!' : ''));
  assert.deepEqual((await offeredIn(fresh)).slice(0, 2), ['ra-cluster', 'libcluster-topology']);
  for (const files of [withDnsCluster, await accept('libcluster-kubernetes', runtime)])
    assert.deepEqual((await offeredIn(files)).slice(0, 3), ['ra-cluster', 'libcluster-dev!', 'libcluster-topology']);
  const { notes } = await needsOf(await withSnippet(withDnsCluster, 'libcluster-dev', runtime), runtime);
  assert.match(notes.join(), /Production keeps `DNSCluster`/);
  assert.doesNotMatch(notes.join(), /remove|next deploy|takes effect/);
  const own = { ...fresh, [application]: applicationModule('Shop').replace('children = [', 'children = [{Cluster.Supervisor, [own()]}') };
  assert.match((await needsOf(await withSnippet(own, 'libcluster-dev', runtime), runtime)).notes.join(), /takes effect only if/);
});

test('the first step names the variables of the next deploy, as they were typed', async () => {
  const files = await accept('libcluster-topology', runtime);
  const renamed = { ...files, [runtime]: files[runtime]?.replace('"CLUSTER_DNS"', '"PEERS"') ?? '' };
  assert.deepEqual((await needsOf(renamed, runtime)).notes, ['The next deploy needs `PEERS`, or the release does not boot.']);
  const { notes } = await needsOf(await withSnippet(withDnsCluster, 'ra-cluster', raft), raft);
  assert.match(notes[0] ?? '', /^The next deploy needs `RA_DATA_DIR` and `CLUSTER_NODES`,/);
});

test('Gossip names its secret first, and the topology for this machine warns of nothing in production', async () => {
  const { notes } = await needsOf(await withSnippet(fresh, 'libcluster-gossip', runtime), runtime);
  assert.equal(notes[0], 'The next deploy needs `CLUSTER_SECRET`, or the release does not boot.');
  const both = await withSnippet(await accept('libcluster-kubernetes', runtime), 'libcluster-local-epmd', runtime);
  assert.deepEqual((await needsOf(both, runtime)).notes, []);
});

test('a snippet that was pasted where it reads the environment of the build must move', async () => {
  for (const path of ['config/config.exs', 'config/prod.exs', 'config/dev.exs']) {
    const { notes } = await needsOf(await withSnippet(fresh, 'libcluster-dns-poll', path), path);
    assert.equal(notes[0]?.startsWith('Move `libcluster-dns-poll` to `config/runtime.exs`.'), path !== 'config/dev.exs', path);
  }
});

test('the file that `runtime_config_path` names is read at the start, and a snippet there gets its own warnings', async () => {
  const path = 'config/shop.exs';
  const release = `deps: deps(), releases: [shop: [runtime_config_path: "${path}"]]`;
  const files = { ...fresh, 'mix.exs': mix.replace('deps: deps()', release), [path]: 'import Config\n' };
  const firstNoteIn = async (file: string) => (await needsOf(await withSnippet(files, 'libcluster-gossip', file), file)).notes[0] ?? '';
  assert.match(await firstNoteIn(path), /^The next deploy needs `CLUSTER_SECRET`/);
  assert.match(await firstNoteIn('config/myshop.exs'), /^Move `libcluster-gossip` to `config\/shop.exs`/);
});

test('a step is offered even if no file changes', async () => {
  const path = 'lib/shop/ring.ex';
  const { matches, files, notes } = await needsOf(await accept('hash-ring-keeper', path), path);
  assert.deepEqual([matches.length, files], [1, []]);
  assert.match(notes.join(), /Start it yourself/);
});

test('the steps after ra-cluster lead to the first write', async () => {
  const { notes } = await needsOf(await withSnippet(fresh, 'ra-cluster', raft), raft);
  assert.match(notes.join(), /mix deps\.get.*three nodes.*config\/runtime\.exs.*Shop\.Raft\.form\(\)/);
});

test('Insert a Snippet starts a missing configuration, avoids a file with other code, and inserts nothing twice', async () => {
  const placeOf = async (prefix: string, files: Files) =>
    placeOfStarter(snippet(prefix), snippets, await factsOf(files), async (path) => files[path]);
  const offered = starterSnippets(snippets).map(({ prefix }) => prefix);
  assert.deepEqual(offered.slice(0, 2), ['ra-cluster', 'libcluster-topology']);
  assert.deepEqual(
    snippets.filter(({ prefix }) => prefix.startsWith('ra-') && !offered.includes(prefix)),
    [],
  );
  // One preview writes what the typed snippet and its action write.
  for (const { prefix } of starterSnippets(snippets).filter((one) => !needsModule(one))) {
    const place = await placeOf(prefix, fresh);
    assert.ok('text' in place, prefix);
    const [offer] = starterOffers(place, offersOf(place, await factsOf(fresh)));
    const written = { ...fresh, ...Object.fromEntries(offer?.files.map(({ path, text }) => [path, text]) ?? []) };
    const trimmed = (files: Files) => Object.fromEntries(Object.entries(files).map(([path, text]) => [path, text.trimEnd()]));
    assert.deepEqual(trimmed(written), trimmed(await accept(prefix, place.path)), prefix);
  }
  assert.equal((await placeOf('ra-stock-test', fresh)).path, 'test/shop/stock_test.exs');
  assert.equal((await placeOf('ra-cluster', { ...fresh, [raft]: '# Mine.' })).path, 'lib/shop/raft2.ex');
  assert.deepEqual(await placeOf('ra-cluster', await accept('ra-cluster', raft)), { path: raft, line: 0 });
});

test('a snippet asks for the version of a package that its code needs', async () => {
  const requirementAfter = async (prefix: string, files: Files) =>
    /\{:libcluster, "(.*?)"/.exec((await withNeeds(await withSnippet(files, prefix, runtime), runtime))['mix.exs'] ?? '')?.[1];
  const older = {
    ...fresh,
    'mix.exs': mix.replace('do: []', 'do: [{:libcluster, "~> 3.3"}]'),
    'mix.lock': '%{\n  "libcluster": {:hex, :libcluster, "3.5.0", "a", [:mix], [], "hexpm", "b"},\n}\n',
  };
  for (const files of [fresh, older]) {
    assert.equal(await requirementAfter('libcluster-gossip', files), '~> 3.6 and >= 3.6.1');
    assert.equal(await requirementAfter('libcluster-epmd', files), '~> 3.3');
  }
});
