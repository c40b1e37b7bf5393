/** Symptom: the node exits at boot because the distribution does not start. */
import { rejectedName, shellCommand } from '../log/context';
import { certain, type Log, likely, near, possible, type Sighting, type Suspicion } from '../log/log-line';
import { baseOf, hostOf } from '../log/node-names';
import type { Symptom } from '../symptom';

const listenError = (...reasons: readonly string[]) => reasons.map((reason) => `register/listen error: :${reason}`);

/** The report that follows the error has the name, unless the log ends before it. */
function causesOfName(seen: Sighting, log: Log, otherwise: readonly Suspicion[]): readonly Suspicion[] {
  const report = log.all(rejectedName).find(({ source, lastLine }) => source === seen.source && lastLine >= seen.line);
  const name = report?.values.name;
  if (name === undefined) return otherwise;
  const host = hostOf(name);
  if (baseOf(name) === '' || host === '') return [certain('name-variable-empty', report)];
  if (/[^\w-]/.test(baseOf(name)) || /\s/.test(name)) return [certain('name-has-invalid-character', report)];
  return [certain(host === undefined ? 'host-has-no-domain' : 'short-name-with-dots', report)];
}

export const distributionDoesNotStart: Symptom = {
  id: 'distribution-does-not-start',
  title: 'The distribution does not start',
  looksLike: 'The VM exits at boot with `nodistribution`, an invalid node name, or `register/listen error`.',
  hypotheses: [
    {
      id: 'name-variable-empty',
      cause: 'A variable in the node name is empty',
      why: 'A variable that is not set expands to nothing, which leaves a name such as `@10.0.0.5` or `app@`.',
      rules: [],
      look: 'grep -n RELEASE_NODE releases/*/env.sh',
      shell: true,
      shows: 'In the directory of the release: a variable in the name that `printenv` does not show there.',
      // biome-ignore lint/suspicious/noTemplateCurlyInString: shell syntax
      fix: 'Set the variable in the deployment, such as `POD_IP` from `status.podIP`. Write it as `${POD_IP:?}`, so that the script fails with its name if it is missing.',
    },
    {
      id: 'name-has-invalid-character',
      cause: 'The node name has an invalid character',
      why: 'Only letters, digits, `_` and `-` may come before the `@`, and no space may follow it. An image reference brings `/`, `:` or `.` into the name, as on Fly with an image label that has no dash.',
      rules: [],
      look: 'grep -n RELEASE_NODE releases/*/env.sh',
      shell: true,
      shows: 'In the directory of the release: a name that is built from a value with such a character.',
      fix: 'Use a fixed base name, or replace the other characters with `tr -c "A-Za-z0-9_\\n-" -`.',
    },
    {
      id: 'host-has-no-domain',
      cause: 'A long name has no host, and the machine has no domain',
      why: 'For `--name app` without `@host`, the VM appends the fully qualified name of the machine, and fails if there is none.',
      rules: [],
      look: 'hostname -f',
      shell: true,
      shows: 'A name without a dot.',
      fix: 'Give the whole name, such as `app@127.0.0.1`, or use `--sname`.',
    },
    {
      id: 'short-name-with-dots',
      cause: 'A short name has a host with dots',
      why: 'A release uses short names unless it is told otherwise, and a short name cannot have an IP address or a fully qualified host.',
      rules: ['release-with-short-names'],
      look: 'grep -n RELEASE_DISTRIBUTION releases/*/env.sh',
      shell: true,
      shows: 'In the directory of the release: `sname`, or only comments.',
      fix: 'Export `RELEASE_DISTRIBUTION=name`, or pass `--name` instead of `--sname`.',
    },
    {
      id: 'name-in-use',
      cause: 'Another node on this host already has the name',
      why: 'epmd registers each name once for a host. An earlier instance is still running, or two nodes were given the same name.',
      rules: [],
      look: 'epmd -names',
      shell: true,
      shows: 'The name, although this node is not running.',
      fix: 'Stop the other node, or give each node its own `RELEASE_NODE`. To attach to the running one, use `bin/app remote` and not `start`.',
    },
    {
      id: 'distribution-port-in-use',
      cause: 'The fixed distribution port is already in use',
      why: 'Another program or node on the host holds it. Often that is the server itself: `bin/app remote` and `rpc` start a VM of their own, and `inet_dist_listen_min` or `ERL_DIST_PORT` may apply to it too.',
      rules: [],
      look: 'ss -ltnp',
      shell: true,
      shows: 'The program that listens on the fixed port; a node is `beam.smp`.',
      fix: 'Give each program and node on the host its own port. If `remote` or `rpc` fails, fix the port for the server only: in `rel/vm.args.eex`, not in `ERL_AFLAGS` or `ELIXIR_ERL_OPTIONS`.',
    },
    {
      id: 'epmd-not-running',
      cause: 'epmd is not running',
      why: 'A node registers its name with epmd on its own host. `--name` and `--sname` start epmd, but `Node.start/2` does not, nor does a VM with `-start_epmd false`.',
      rules: [],
      look: 'epmd -names',
      shell: true,
      shows: '`Cannot connect to local epmd`.',
      fix: 'Run `epmd -daemon` first, or name the node on the command line. Check that `ERL_EPMD_PORT` is the port that epmd listens on.',
    },
    {
      id: 'epmd-blocked-locally',
      cause: 'A local firewall blocks epmd',
      why: 'The node registers with epmd over the loopback interface on port 4369, and that connection timed out.',
      rules: [],
      look: 'epmd -names',
      shell: true,
      shows: 'It hangs too.',
      fix: 'Allow TCP on the loopback interface in the firewall of the host.',
    },
    {
      id: 'listen-address-unavailable',
      cause: 'The node cannot listen on its address',
      why: '`inet_dist_use_interface` names an address that the host does not have, or `-proto_dist inet6_tcp` is used on a host without IPv6.',
      rules: [],
      look: 'ip address',
      shell: true,
      shows: 'No interface with that address, or none with `inet6`.',
      fix: 'Remove the setting, or apply it only where the host has such an address.',
    },
    {
      id: 'cookie-file-unusable',
      cause: 'The cookie file cannot be used',
      why: 'Without a cookie on the command line, the VM reads or creates `~/.erlang.cookie`, which only its owner may be able to read.',
      rules: [],
      look: 'ls -ld ~ ~/.erlang.cookie',
      shell: true,
      shows: 'Permissions for the group or others, an empty file, or a home directory that is not writable.',
      fix: 'Set `RELEASE_COOKIE`, or run `chmod 400 ~/.erlang.cookie`.',
    },
  ],
  lines: [
    {
      forms: ['Invalid node name!'],
      suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('name-has-invalid-character')]),
    },
    {
      forms: ["Can't set long node name"],
      suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('host-has-no-domain')]),
    },
    { forms: ["Can't set short node name"], suggests: (seen, log) => [certain('short-name-with-dots', near(seen, rejectedName, log))] },
    {
      forms: ['the name <peer> seems to be in use by another Erlang node', 'seems to be in use by another Erlang node'],
      suggests: () => [certain('name-in-use')],
    },
    { forms: listenError('eaddrinuse'), suggests: (seen, log) => [certain('distribution-port-in-use', near(seen, shellCommand, log, 5))] },
    { forms: listenError('econnrefused', 'epmd_close', 'no_reg_reply_from_epmd'), suggests: () => [certain('epmd-not-running')] },
    { forms: listenError('etimedout', 'timeout'), suggests: () => [likely('epmd-blocked-locally')] },
    { forms: listenError('eaddrnotavail', 'eafnosupport'), suggests: () => [certain('listen-address-unavailable')] },
    {
      forms: [
        'erlang.cookie must be accessible by owner only',
        'Failed to create cookie file',
        'Too short cookie string',
        'No home for cookie file',
      ],
      suggests: () => [certain('cookie-file-unusable')],
    },
    {
      forms: ['nodistribution'],
      isVague: true,
      suggests: (seen, log) =>
        causesOfName(seen, log, [possible('epmd-not-running'), possible('name-variable-empty'), possible('name-in-use')]),
      leavesOpen:
        '`nodistribution` ends every failure to start the distribution. The reason is in the lines before it, at the info or notice level.',
    },
  ],
  steps: {
    reproduce: 'Start the release in the foreground with `bin/app start`, with the environment of the deployment.',
    logs: 'Read the first lines of the output: they have the reason, and the supervisor report below them has the node name.',
  },
  verify: 'The node boots, and `bin/app rpc "IO.inspect(node())"` prints the intended name.',
  prevent: 'Boot the image in CI with the variables of the deployment.',
};
