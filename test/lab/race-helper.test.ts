/** Written races on a project whose test helper sets the application environment, and whose module has `@on_load`. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

test('a call is stopped when it reads a setting of the test helper that its node lacks', async () => {
  const charged = path.join(temporaryDirectory(), 'charged');
  const race = (name: string, key: string, setup = ':ok') =>
    `race "${name}" do\nsetup do\n${setup}\nend\na Shop.pay(${key})\nb Shop.pay(${key})\nend\n`;
  const root = writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'config/config.exs': 'import Config\nconfig :shop, same: Shop.Fake',
    'lib/shop.ex': `defmodule Shop do
      @on_load :check
      def check, do: :ok
      def start(_, _), do: :ets.new(:paid, [:named_table, :public]) && Supervisor.start_link([], strategy: :one_for_one)
      def pay(key) do
        if Application.get_env(:shop, key) != Shop.Fake, do: System.cmd("touch", ["${charged}"])
        :ets.insert(:paid, {key})
      end
    end`,
    'test/test_helper.exs': `alias Shop.Fake
      {app, keys} = {:shop, [:sms]}
      Application.put_env(app, :bank, Fake)
      for key <- keys, do: :shop |> Application.put_env(key, Fake)
      Application.put_all_env(shop: [post: Fake])
      Application.put_env(:shop, :same, Fake)
      limit = Application.get_env(:shop, :limit)`,
    'test/netsplit/pay.race.exs': [
      race('variable', ':bank'),
      race('loop', ':sms'),
      race('one node', ':post', 'Application.put_env(:shop, :post, Shop.Fake)'),
      race('configured', ':same'),
      'race "only writes it" do\na Application.put_env(:shop, :sms, Application.get_env(:shop, :limit))\nnodes 1\nend\n',
      race('both nodes', ':bank', ':erpc.multicall([node() | Node.list()], Application, :put_env, [:shop, :bank, Shop.Fake])'),
    ].join(''),
  });
  const { status, stdout, stderr } = await netsplit(root, ['race', '--format', 'json', '--allow-program', 'touch']);
  const { scenarios }: { scenarios: { status: string; reason?: string }[] } = JSON.parse(stdout || assert.fail(stderr));
  assert.deepEqual(
    scenarios.map(({ status, reason = '' }) => /skips test\/test_helper\.exs:(\d)/.exec(reason)?.[1] ?? status),
    ['3', '4', '5', 'passed', 'passed', 'passed'],
    stdout,
  );
  // Like every notice of the lab, each is printed when it arises, and is part of the closing report.
  assert.deepEqual(stderr.match(/(?<=The lab skips test\/test_helper\.exs:)\d/g), ['3', '4', '5', '3', '4', '5']);
  assert.equal(status, 2);
  assert.equal(existsSync(charged), false);
});
