/** The headline of a review, and the places that its first actions link. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { directory, netsplit } from './netsplit';

const cluster = {
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:libcluster, "~> 3.5"}]]\nend\n',
  'lib/prices.ex': `defmodule Shop.Prices do
  def changed(id), do: :erpc.multicast(Node.list(), Shop.Cache, :forget, [id])
end
`,
  'lib/cache.ex': `defmodule Shop.Cache do
  def get(id), do: Cachex.get(:prices, id)
  def forget(id), do: Cachex.del(:prices, id)
end
`,
};

test('an action links the line to edit and the store that it names, and the headline has one fault', async (t) => {
  const cwd = directory(t, {
    ...cluster,
    Dockerfile: 'FROM debian\nCOPY run.sh .\nCMD ["sh", "run.sh"]\n',
    'run.sh': '#!/bin/sh\nset -e\n/app/bin/shop start\n',
  });
  const { stdout } = await netsplit(['review'], { cwd });
  assert.match(stdout, /^\*\*Fix first: The shell does not forward SIGTERM[^.]*\. To run on several nodes/m);
  assert.match(stdout, /^1\. .*SIGTERM.*\(`run\.sh:3`\)/m);
  assert.match(stdout, /^2\. .*stale.*\(`lib\/cache\.ex:3`\)/m);
});
