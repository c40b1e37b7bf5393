import type { Rule } from '../../lint/rule';
import { release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'mnesia-node-name-changes';

export default {
  id,
  summary: 'Mnesia keeps its data on a volume, but the node name changes with each deploy.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Mnesia records the node's name in its schema on disk. Under another name it does not load its tables: \`wait_for_tables\` times out, and changes to the
    schema abort with \`{:badarg, :schema, :unknown}\`. The first deploy works, and the second does not.

    Reported when Mnesia's \`dir\` is on a persistent volume and the name contains a version, an image reference, a pod's address, or the host name of a
    container that is replaced at each deploy. Use a StatefulSet with the pod's DNS name, or a fixed name for a single node.`,
  references: ['https://github.com/pow-auth/pow/issues/690', 'https://www.erlang.org/doc/apps/mnesia/mnesia_chap7.html'],
  examples: [
    {
      title: 'The version is in the name',
      path: 'config/runtime.exs',
      project: {
        ...release,
        'fly.toml': 'app = "shop"\n\n[mounts]\nsource = "data"\ndestination = "/data"\n',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="shop-$FLY_MACHINE_VERSION@127.0.0.1"\n',
      },
      bad: `
        import Config

        config :mnesia, dir: ~c"/data/mnesia"
        #               ^^^^^^^^^^^^^^^^^^^^^`,
      suggested: [
        {
          'rel/env.sh.eex': `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="shop@127.0.0.1"`,
        },
      ],
    },
    {
      title: 'A fixed name',
      path: 'config/runtime.exs',
      project: {
        ...release,
        'fly.toml': 'app = "shop"\n\n[mounts]\nsource = "data"\ndestination = "/data"\n',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="shop@127.0.0.1"\n',
      },
      good: `
        import Config

        config :mnesia, dir: ~c"/data/mnesia"`,
    },
  ],
  triggers: { words: ['mnesia'], manifestWords: ['mnesia'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
