import assert from 'node:assert/strict';
import test from 'node:test';
import { directory, mix, netsplit } from './netsplit';

const inModule = (body: string): string => `defmodule Shop do\n  def run(id) do\n    ${body}\n  end\nend\n`;
const effect = inModule('Shop.Repo.transaction(fn ->\n Shop.Repo.insert!(id)\n Req.post!("/pay")\n end)');

const cases: readonly [title: string, files: Record<string, string>, line: string, reason: RegExp][] = [
  [
    'the option that satisfies a rule',
    { 'lib/a.ex': inModule('Horde.Registry.start_link(name: id, keys: :unique, members: :auto)') },
    'lib/a.ex:3',
    /horde-members-missing: not reported\. .*\n {2}lib\/a\.ex:3: It would be reported without `members: :auto`/,
  ],
  [
    'a rule that is turned off',
    { 'lib/a.ex': effect, '.netsplit.json': '{"rules": {"effect-in-transaction": "off"}}' },
    'lib/a.ex:5',
    /effect-in-transaction: not reported\. .*\n {2}The configuration turns the rule off/,
  ],
  [
    'the line that has the finding',
    { 'lib/a.ex': effect },
    'lib/a.ex:3',
    /effect-in-transaction: .*\n {2}lib\/a\.ex:5: Its finding is here/,
  ],
  [
    'the role of the file',
    { 'test/a_test.exs': effect },
    'test/a_test.exs:5',
    /effect-in-transaction: .*\n {2}By its path this file is a test/,
  ],
  [
    'an unmet trigger',
    { 'lib/a.ex': effect.replace('Req.post!', 'inspect') },
    'lib/a.ex:5',
    /effect-in-transaction: .*\n {2}No function of this file reaches/,
  ],
  [
    'an operand',
    { 'lib/a.ex': inModule('quorum = div(length(id.members), 2) + 1\n length(id.votes) >= quorum') },
    'lib/a.ex:3',
    /quorum-half-is-not-majority: .*\n.* without `\+ 1`/,
  ],
  [
    'a strict comparison',
    { 'lib/a.ex': 'defmodule Shop do\n def quorum?(votes, members), do: length(votes) > div(length(members), 2)\nend\n' },
    'lib/a.ex:2',
    /quorum-half-is-not-majority: .*\n.* with `>=` in place of `>`/,
  ],
  [
    'the monotonic clock',
    { 'lib/a.ex': 'defmodule Lease do\n def lease_valid?(lease), do: System.monotonic_time(:second) < lease.expires_at\nend\n' },
    'lib/a.ex:2',
    /clock-wall-.*\n.* with `system_time` in place of `monotonic_time`/,
  ],
  [
    'a condition',
    { 'lib/a.ex': inModule('pid = :global.whereis_name(id)\n if node(pid) == node() do\n :pg.join(id, id, pid)\n end') },
    'lib/a.ex:5',
    /pg-misuse: .*\n.*:4: .* without the condition `node\(pid\) == node\(\)`/,
  ],
  [
    'a word of a script',
    {
      Dockerfile: 'FROM elixir\nRUN mix release\nCOPY entrypoint.sh /app/\nCMD ["/app/entrypoint.sh"]\n',
      'entrypoint.sh': '#!/bin/sh\n/app/bin/migrate\nexec /app/bin/shop start\n',
    },
    'entrypoint.sh:3',
    /shutdown-signal-lost: .*\n.* without `exec`/,
  ],
  [
    'the more specific rule',
    { 'lib/a.ex': inModule('for n <- Node.list(), do: :rpc.call(n, Shop, :go, [id])'), '.netsplit.json': '{"profile": "strict"}' },
    'lib/a.ex:3',
    /rpc-infinite-timeout: not reported.*\n.*:3: It yields to rpc-in-loop/,
  ],
  [
    'what would keep the strict profile from reporting it',
    {
      'lib/a.ex':
        'defmodule Page do\n use Phoenix.LiveView\n def handle_event(id, from, _), do: File.cp!(from, Path.join(~s(static), id))\nend\n',
      '.netsplit.json': '{"cluster": true}',
    },
    'lib/a.ex:3',
    /upload-on-one-node: not reported.*\n.*`--strict` would not report it either\. The file lacks the keywords/,
  ],
  [
    'the other line that the strict profile reports',
    { 'lib/a.ex': inModule('Node.spawn(id, Shop, :go, [])\n :ok') },
    'lib/a.ex:4',
    /lib\/a\.ex:3: Only the strict profile reports it, and at this place/,
  ],
  [
    'the miss that a fill of a cache follows',
    {
      'lib/a.ex': inModule('with nil <- :persistent_term.get(:shop, nil) do\n :persistent_term.put(:shop, Shop.Repo.get(Plan, id))\n end'),
    },
    'lib/a.ex:4',
    /cache-cleared-on-one-node: not reported.*\n {2}It fills the cache after a lookup/,
  ],
  ['the profile', { 'lib/a.ex': inModule('Node.spawn(id, Shop, :go, [])\n :ok') }, 'lib/a.ex:3', /Only the strict profile reports it/],
];

for (const [title, files, line, reason] of cases) {
  test(`--why names ${title}`, async (t) => {
    const { stdout } = await netsplit(['check', '--why', line], { cwd: directory(t, { 'mix.exs': mix, ...files }) });
    assert.match(stdout, reason);
  });
}
