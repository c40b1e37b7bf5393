/** Pow's Mnesia cache reads `extra_db_nodes` only at startup. The option may be `{module, function, arguments}`. */
export const mnesiaCache = { child: 'Pow.Store.Backend.MnesiaCache', option: 'extra_db_nodes' };

export const sessions = {
  'Pow.Plug.Session': { unless: ['cache_store_backend', 'session_store'], advice: 'set `cache_store_backend:` to a shared store' },
  [mnesiaCache.child]: {
    peers: { chosenBy: 'cache_store_backend', option: mnesiaCache.option },
    advice: 'give it `extra_db_nodes: {Node, :list, []}`',
  },
};
