/** Tests which part of a program's output a lab error shows. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { excerpt } from '../../../lab/error';
import { AgentError } from '../../../lab/nodes/vm';

const lines = (text: string, count: number) => Array.from({ length: count }, (_, index) => `${text} ${index}`);

test('an output excerpt keeps a long exception whole, and only the tail of other output', () => {
  const exception = ['** (KeyError) key :url not found', 'lib/shop/feed.ex:7: Shop.Feed.init/1', ...lines('frame', 60)];
  const shown = (all: readonly string[]) => excerpt(all.join('\n')).trim().split(/\n */);
  assert.deepEqual(shown([...lines('log', 50), ...exception]), exception);
  assert.deepEqual(shown(lines('log', 50)), lines('log', 50).slice(20));
});

test("an error in the user's code has its frames, and not those of the agent or the runtime", () => {
  const own = '    /shop/config/runtime.exs:3: (file)';
  const others = ['    (elixir 1.19.5) lib/config.ex:288: Config.__eval__!/3', '    lib/netsplit/node.ex:140: Netsplit.Node.configure/1'];
  assert.equal(new AgentError('no URL', `${[own, ...others].join('\n')}\n`).withFrames, `no URL\n${own}`);
});
