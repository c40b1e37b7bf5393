/** The recipes of the option `partisan`. */

import { notesOf } from '../draft';
import { mainModulePath, type Recipe, type Recipes } from '../recipe';
import partisan from './hyparview.exs';
import partisanMessages from './messages.ex';
import peers from './peers.ex';
import tls from './tls.exs';

const settingsNote =
  'In production, set `NODE_IP` to the node’s IPv4 address and `CLUSTER_DNS` to a name that resolves to all of them, and open port 10200 between the nodes.';

function partisanRecipe(config: string, ...notes: readonly string[]): Recipe {
  return {
    pieces: [
      [mainModulePath, partisanMessages, 'Broadcasts to every node.'],
      ['config/runtime.exs', config, 'Configures node discovery.'],
      ['lib/my_app/thing/peers.ex', peers, 'Joins the cluster, and joins it again after a partition.'],
    ],
    children: ['MyApp.Thing', 'MyApp.Thing.Peers'],
    needs: ['partisan'],
    connectsNodes: true,
    notes: notesOf('boot', settingsNote, ...notes),
  };
}

export const recipes: Recipes = {
  open: partisanRecipe(
    tls,
    'Give each node a certificate from your CA, and set `CLUSTER_CERTFILE`, `CLUSTER_KEYFILE` and `CLUSTER_CACERTFILE`.',
    'Set `RELEASE_DISTRIBUTION=none`: Partisan’s TLS does not protect distributed Erlang. `bin/… remote`, `rpc` and `stop` then no longer work.',
  ),
  other: partisanRecipe(partisan, 'Set `RELEASE_DISTRIBUTION=name`, and `RELEASE_NODE` to the application’s name, `@` and `NODE_IP`.'),
};
