/** Tests which part of a program's output a lab error shows. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { excerpt } from '../../../lab/error';
import { isAgentCrash } from '../../../lab/nodes/agent-crash';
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

test("a crash is the agent's only if it began there", () => {
  const agent = 'lib/netsplit/steps/disk.ex:93: anonymous fn/2 in Netsplit.Steps.Disk.call/3';
  const user = '(shop 0.1.0) lib/shop.ex:3: Shop.start/2';
  const map = '(elixir 1.19.5) lib/map.ex:300: Map.fetch!/2';
  const isOurs = (...report: string[]) => isAgentCrash(['Could not start application shop:', ...report].join('\n    '));
  assert.ok(isOurs('** (KeyError) key :a not found', map, agent, user));
  assert.ok(isOurs('** (BadFunctionError) function #Function<3.1/0 in Netsplit.Steps.Disk> is invalid', user));
  assert.ok(!isOurs('** (KeyError) key :a not found', map, user, agent));
  assert.ok(!isOurs('** (UndefinedFunctionError) function Shop.gone/0 is undefined', 'Shop.gone()', agent));
  assert.ok(!isOurs('** (MatchError) no match', '(stdlib 7.1) erl_eval.erl:672: :erl_eval.expr/6', agent));
  assert.ok(!isOurs('** (RuntimeError) Netsplit refused a connection', agent, user));
});
