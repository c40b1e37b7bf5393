import { spotOf } from '../../analysis/calls/call-graph';
import { entriesOf, lifetimeOf } from '../../analysis/processes/entry-points';
import { definitionOf, dependenciesOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { evidenceOf, runsSeveral } from '../../project/evidence';

const copying = ['cp', 'copy', 'rename'].flatMap((name) => [`File.${name}`, `File.${name}!`]);

const project = { 'fly.toml': '[http_service]\nmin_machines_running = 2\n' };

export default {
  id: 'upload-on-one-node',
  summary: "An upload is stored in one node's static files.",
  category: 'availability',
  severity: 'info',
  strict: true,
  rationale: `
    \`priv/static\` is a directory inside the release on one machine. A file copied there is missing on the other nodes, and is lost when a
    deploy replaces the release or its container. Store uploads in object storage, in the database, or on a volume that all nodes share.

    Reported when a request, LiveView or job copies the file, and the project shows signs of a cluster or has several replicas. It is
    information, because a shared volume may be mounted at that path. Not reported if the directory is configurable.`,
  references: ['https://hexdocs.pm/phoenix_live_view/uploads.html#consume-uploaded-entries'],
  examples: [
    {
      title: 'An image stored with the assets',
      project,
      bad: `
        defmodule ShopWeb.PictureController do
          def create(conn, %{"picture" => upload}) do
            name = Ecto.UUID.generate()
            File.cp!(upload.path, Path.join("priv/static/pictures", name))
          # ^^^^^^^^
            json(conn, name)
          end
        end`,
      good: `
        defmodule ShopWeb.PictureController do
          def create(conn, %{"picture" => upload}) do
            name = Ecto.UUID.generate()
            volume = System.get_env("PICTURES") || "priv/static/pictures"
            File.cp!(upload.path, Path.join(volume, name))
            json(conn, name)
          end
        end`,
    },
    {
      title: 'Each node copies the file when it starts',
      project,
      good: `
        defmodule Shop.Theme do
          use GenServer
          def init(theme), do: {File.cp!(theme, "priv/static/theme.css"), theme}
        end`,
    },
  ],
  triggers: { calls: copying, pattern: /["/]static["/]/ },

  *check(file, { project }) {
    if (!project || !(evidenceOf(project) === 'signs' || runsSeveral(project))) return;
    for (const call of callsTo(file, copying)) {
      const [, target] = call.args;
      if (!target || !isStatic(file, target) || !entriesOf(project.code, spotOf(file, call)).some(lifetimeOf)) continue;
      yield {
        range: call.callee,
        message:
          'Upload stored on local disk: other nodes cannot serve the file, and the next deploy loses it. Use object storage, or a volume that all nodes share.',
      };
    }
  },
} satisfies Rule;

/** Whether a path always leads into `static`. */
function isStatic(file: FileFacts, path: Expr): boolean {
  const parts = [...dependenciesOf(file, path)].flatMap((part) => [...dependenciesOf(file, definitionOf(file, part))]);
  const values = parts.map((part) => evaluate(file, part));
  if (values.some((value) => value.kind === 'either' || (value.kind === 'unknown' && (value.source || value.fallback)))) return false;
  return values.some(
    (value) => value.kind === 'text' && value.parts.some((part) => typeof part === 'string' && /(?:^|\/)static(?:\/|$)/.test(part)),
  );
}
