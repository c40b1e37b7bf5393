/** The recipes of the option `ra`. */

import { drillNodesExpression, withDrill } from '../drill/recipes';
import { withCandidate } from '../leader/recipes';
import { expiringLock } from '../lock/recipes';
import { mainModulePath, noRenewableLockMessage, type Recipe, type Recipes } from '../recipe';
import raftConfig from './config.exs';
import raftGroup from './group.ex';
import leaderDrill from './leader.drill.exs';
import raftLeader from './leader.ex';
import lockDrill from './lock.drill.exs';
import raftLock from './lock.ex';
import raftMachine from './machine.ex';
import raft from './raft.ex';
import revoked from './revoked.ex';
import stockDrill from './stock.drill.exs';
import raftStock from './stock.ex';
import storeDrill from './store.drill.exs';
import raftStore from './store.ex';

/** All nodes of the drill are members, and a node that restarts finds its log again. */
const drillSettings = `config :ra, data_dir: ~c"drill-ra"
members = ${drillNodesExpression}
config :my_app, MyApp.Thing.Raft, nodes: members`;

export function raftRecipe(template: string, drill: string | undefined, what: string, group = raft): Recipe {
  const recipe: Recipe = {
    pieces: [
      [mainModulePath, template, what],
      ['lib/my_app/thing/raft.ex', group, 'Runs the Raft group, independently of its state machine.'],
      ['lib/my_app/thing/group.ex', raftGroup, 'Calls the leader and changes members, with deadlines.'],
      ['lib/my_app/thing/machine.ex', raftMachine, 'Applies each command once.'],
      ['config/runtime.exs', raftConfig, 'Sets the Raft members and their data directory.'],
    ],
    children: ['MyApp.Thing.Raft'],
    needs: ['ra'],
    notes: [{ kind: 'running', text: 'With several members, call `MyApp.Thing.Raft.form()` once when all of them run.' }],
  };
  return drill === undefined ? recipe : withDrill(recipe, drill, drillSettings);
}

const leaderRecipe: Recipe = {
  ...withCandidate(raftRecipe(raftLeader, leaderDrill, 'Runs a child on the elected node.')),
  children: ['MyApp.Thing.Raft', '{MyApp.Thing, {Agent, fn -> :the_work end}}'],
};

export const recipes: Recipes = {
  renewed: noRenewableLockMessage,
  revocation: raftRecipe(revoked, undefined, 'Revokes tokens, and checks them.'),
  inventory: { ...raftRecipe(raftStock, stockDrill, 'Stock whose changes a majority of the nodes commits.'), drillsAllMembers: true },
  lock: expiringLock(raftRecipe(raftLock, lockDrill, 'A per-key lock.')),
  leader: leaderRecipe,
  job: leaderRecipe,
  other: raftRecipe(raftStore, storeDrill, 'Values with versions, which a majority writes.'),
};
