import { suggestFix } from '../../lint/edits/code';
import { withoutOwnPath } from '../../lint/edits/lists';
import type { Rule } from '../../lint/rule';
import { launchesOf } from '../../project/formation/launch';
import { lostSignals } from '../../project/shutdown';
import { execEdits } from './edits/grace-period';

export default {
  id: 'shutdown-signal-lost',
  summary: 'The container starts the release through a shell, which does not forward SIGTERM.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds only `exec`, and that would not bring the signal to the node with this way of starting it.',
  triggers: { manifestWords: ['CMD', 'ENTRYPOINT', 'cmd', 'entrypoint', 'Cmd', 'Entrypoint', 'command', 'args', 'processes', 'exec'] },

  *check() {},

  *checkProject(project) {
    for (const lost of lostSignals(project.deploymentFiles, launchesOf(project))) {
      const { path, range, script } = lost;
      yield {
        path,
        range,
        message:
          'The shell does not forward SIGTERM, so every deploy kills the node without a graceful shutdown. Start the release with `exec`.',
        ...(script && {
          related: [{ message: 'The script starts the release without `exec`.', path: script.path, range: script.range, isToEdit: true }],
        }),
        // A command whose own shell needs `exec` too has other programs, and stays a finding of its own.
        ...(script && { sharedFault: JSON.stringify([script, lost.programs]) }),
        suggestions: () => suggestFix('Start the node with exec', ...withoutOwnPath(path, execEdits(project, lost))),
      };
    }
  },
} satisfies Rule;
