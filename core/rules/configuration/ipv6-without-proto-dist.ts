import type { Rule } from '../../lint/rule';
import { fly, release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'ipv6-without-proto-dist';

export default {
  id,
  summary: 'The node is named after an IPv6 address, but distribution runs over IPv4.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Erlang distribution listens and connects over IPv4 unless the VM gets \`-proto_dist inet6_tcp\`. A node named after an IPv6 address, such as
    \`FLY_PRIVATE_IP\` on Fly.io, boots normally, but neither its peers nor \`bin/app remote\` can reach it.

    Set the flag in \`ERL_AFLAGS\`, which every VM reads. In \`vm.args.eex\` it reaches only the server: \`rpc\` and \`remote\` read \`remote.vm.args.eex\`.

    Not reported if the platform's file is not in the repository, or if a script may set the flag.`,
  references: ['https://www.erlang.org/doc/apps/erts/erl_cmd.html', 'https://github.com/superfly/docs/pull/176'],
  examples: [
    {
      title: 'Fly.io',
      path: 'rel/env.sh.eex',
      project: { ...release, ...fly },
      bad: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="\${FLY_APP_NAME}@\${FLY_PRIVATE_IP}"
        #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      suggested: [
        `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="\${FLY_APP_NAME}@\${FLY_PRIVATE_IP}"
          export ERL_AFLAGS="\${ERL_AFLAGS} -proto_dist inet6_tcp"`,
      ],
    },
    {
      title: 'The flag is set',
      path: 'rel/env.sh.eex',
      project: { ...release, ...fly },
      good: `
        export ERL_AFLAGS="-proto_dist inet6_tcp"
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="\${FLY_APP_NAME}@\${FLY_PRIVATE_IP}"`,
    },
  ],
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'proto_dist'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
