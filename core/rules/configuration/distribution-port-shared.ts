import type { Rule } from '../../lint/rule';
import { release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'distribution-port-shared';

export default {
  id,
  summary: '`bin/app rpc` gets the same fixed distribution port as the server.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`rpc\`, \`pid\`, \`stop\` and \`restart\` start a second VM beside the server. If a variable such as \`ERL_AFLAGS\` fixes the distribution port for every VM,
    the second one fails with \`register/listen error: eaddrinuse\`. The cluster works, but health checks and scripts that use these commands do not.

    Put the flags in \`rel/vm.args.eex\`, which only the server reads, or set them in \`env.sh.eex\` only if \`RELEASE_COMMAND\` starts the server. A range
    of ports works too: the server starts first and takes the lowest.`,
  references: ['https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables', 'https://github.com/erlware/relx/issues/681'],
  examples: [
    {
      title: 'One port for every command',
      path: 'rel/env.sh.eex',
      project: release,
      bad: `
        export ERL_AFLAGS="-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9100"
        #                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        case $RELEASE_COMMAND in
          start* | daemon*)
            export ERL_AFLAGS="-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9100"
            ;;
        esac`,
      suggested: [
        `
          export ERL_AFLAGS="-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9110"`,
      ],
    },
  ],
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['inet_dist_listen_min'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
