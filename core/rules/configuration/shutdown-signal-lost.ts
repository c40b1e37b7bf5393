import { editIn, suggestionOf } from '../../lint/edits/lists';
import { insertAt } from '../../lint/fix';
import type { Rule } from '../../lint/rule';
import type { Range, TextEdit } from '../../text/positions';

export default {
  id: 'shutdown-signal-lost',
  summary: 'A container is started through a shell, which does not tell the node that it has to stop.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A deploy sends SIGTERM to the first process of the container, and kills everything in it some seconds later. Where the first process is a shell that waits for the release,
    the signal ends there: the node does not shut down, it is killed. Requests are cut off, jobs stay \`executing\`, singletons and leases are not handed over, and other nodes may
    wait up to a minute before they know.

    Put \`exec\` before the command that starts the node: it then takes the place of the shell, and gets the signal.

    Reported for \`sh -c "… && …"\` and for scripts that an image starts. Silent where the script sets a \`trap\`.`,
  references: [
    'https://docs.docker.com/reference/dockerfile/#entrypoint',
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-daemon-mode-unix-like',
  ],
  examples: [
    {
      title: 'Migrations first',
      path: 'Dockerfile',
      bad: `
        FROM debian:bookworm-slim
        COPY --from=build /app ./
        CMD ["sh", "-c", "bin/shop eval Shop.Release.migrate && bin/shop start"]
        #   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        FROM debian:bookworm-slim
        COPY --from=build /app ./
        CMD ["sh", "-c", "bin/shop eval Shop.Release.migrate && exec bin/shop start"]`,
      suggested: [
        `
          FROM debian:bookworm-slim
          COPY --from=build /app ./
          CMD ["sh", "-c", "bin/shop eval Shop.Release.migrate && exec bin/shop start"]`,
      ],
    },
    {
      title: 'A script',
      path: 'Dockerfile',
      project: { 'deploy/start.sh': '#!/bin/sh\nset -e\nbin/shop eval Shop.Release.migrate\nbin/shop start\n' },
      bad: `
        FROM debian:bookworm-slim
        ENTRYPOINT ["/app/start.sh"]
        #          ^^^^^^^^^^^^^^^^^`,
      suggested: [
        {
          'deploy/start.sh': `
          #!/bin/sh
          set -e
          bin/shop eval Shop.Release.migrate
          exec bin/shop start`,
        },
      ],
    },
    {
      title: 'A script that becomes the node, and an image that starts it at once',
      path: 'Dockerfile',
      project: { 'deploy/start.sh': '#!/bin/sh\nset -e\nbin/shop eval Shop.Release.migrate\nexec bin/shop start\n' },
      good: `
        FROM debian:bookworm-slim AS web
        ENTRYPOINT ["/app/start.sh"]

        FROM debian:bookworm-slim
        CMD bin/shop start`,
    },
  ],
  triggers: { manifestWords: ['CMD', 'ENTRYPOINT'] },

  *check() {},

  *checkProject(project) {
    for (const { path, range, script } of project.lostSignals) {
      const start = script ?? { path, range };
      const edit = editIn(project, start.path, (text) => withExec(text, start.range));
      yield {
        path,
        range,
        message: 'SIGTERM stops at the shell: each deploy kills the node instead of shutting it down. Start it with `exec`.',
        ...(script && { related: [{ message: 'The shell waits here.', path: script.path, range: script.range }] }),
        suggestions: () => suggestionOf('Start the node with `exec`', [edit], path),
      };
    }
  },
} satisfies Rule;

/** `exec` goes before the last command, behind the variables that are set for it. */
function withExec(text: string, { start, end }: Range): TextEdit | undefined {
  const command = [...text.slice(start, end).matchAll(/(?<=^|[\s;&])[^\s;&]*bin\/\S+ +(?:start|foreground)\b/g)].at(-1);
  return command && insertAt(start + command.index, 'exec ');
}
