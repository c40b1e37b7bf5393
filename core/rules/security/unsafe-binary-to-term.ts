import { originsOf } from '../../analysis/values/origins';
import { callsTo, collect, type FileFacts, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { decoder } from '../../libraries/phoenix';
import { insertAt, replace } from '../../lint/fix';
import type { Context, Fix, Rule } from '../../lint/rule';
import { signedSource, type Untrusted, untrustedSource } from './analysis/untrusted';
import { withSafeDecoder } from './edits/decoder';

export default {
  id: 'unsafe-binary-to-term',
  summary: 'Unsafe deserialization: untrusted data is decoded with `binary_to_term`, which can create atoms and functions.',
  category: 'security',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    \`:erlang.binary_to_term/1\` decodes any term. An attacker who controls the input can create atoms until the VM crashes, or send a
    function that runs when the term is enumerated or called. \`[:safe]\` rejects new atoms but still decodes functions. In a cluster, one
    such datagram on the port of a custom protocol can take down every node.

    Reported when the data comes from a socket (\`:gen_tcp\`, \`:gen_udp\`, \`:ssl\`, a WebSocket, a channel) or a request (\`conn.params\`,
    cookies, headers, the body). With \`[:safe]\`, it is a warning if the file enumerates or calls the term, and information otherwise. Data
    from a queue, which has few writers, is information. So is signed data, such as a signed cookie: anyone who obtains the key, for example
    a leaked \`secret_key_base\`, can run code on the node. \`Plug.Session.COOKIE\` was fixed for this in 2017. Not reported for data of
    unknown origin, for files and database columns that the application writes itself, or in tests.

    The fix decodes with \`${decoder}/2\` if the project has \`plug_crypto\`. It is unsafe because it rejects messages from a peer that
    sends functions, or atoms that this node does not know yet.

    Without \`plug_crypto\` the same edit is a suggestion, which also adds the dependency.`,
  references: [
    'https://hexdocs.pm/plug_crypto/Plug.Crypto.html#non_executable_binary_to_term/2',
    'https://www.erlang.org/doc/apps/erts/erlang.html#binary_to_term/2',
    'https://nvd.nist.gov/vuln/detail/CVE-2020-15150',
  ],
  examples: [
    {
      title: 'A datagram',
      project: { 'mix.lock': '%{"plug_crypto": {:hex, :plug_crypto, "2.1.0", "", [:mix], [], "hexpm", ""}}' },
      bad: `
        defmodule Gossip do
          use GenServer

          def init(socket), do: {:ok, socket}

          def handle_info({:udp, _socket, _ip, _port, packet}, state) do
            handle(:erlang.binary_to_term(packet), state)
            #      ^^^^^^^^^^^^^^^^^^^^^^
          end

          defp handle(_message, state), do: {:noreply, state}
        end`,
      good: `
        defmodule Gossip do
          use GenServer

          def init(socket), do: {:ok, socket}

          def handle_info({:udp, _socket, _ip, _port, packet}, state) do
            handle(Plug.Crypto.non_executable_binary_to_term(packet, [:safe]), state)
          end

          defp handle(_message, state), do: {:noreply, state}
        end`,
    },
    {
      title: 'A cookie, with an option that does not help',
      severity: 'info',
      bad: `
        def cart(conn) do
          conn.cookies["cart"]
          |> Base.url_decode64!()
          |> :erlang.binary_to_term([:safe])
          #  ^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def cart(conn) do
            conn.cookies["cart"]
            |> Base.url_decode64!()
            |> Plug.Crypto.non_executable_binary_to_term([:safe])
          end`,
      ],
    },
    {
      title: 'A parameter, decoded elsewhere',
      bad: `
        defmodule ShopWeb.PageController do
          use ShopWeb, :controller

          def index(conn, %{"after" => cursor}) do
            render(conn, :index, page: Shop.list(decode(cursor)))
          end

          defp decode(cursor) do
            {:ok, binary} = Base.url_decode64(cursor)
            :erlang.binary_to_term(binary)
          # ^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'A reply from a socket',
      bad: `
        def receive_one(socket) do
          with {:ok, data} <- :gen_tcp.recv(socket, 0, 5_000) do
            {:ok, :erlang.binary_to_term(data)}
            #     ^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'A signed cookie that the application verifies itself',
      bad: `
        defmodule ShopWeb.Basket do
          alias Plug.Crypto.MessageVerifier

          def read(conn, secret) do
            decode(MessageVerifier.verify(conn.cookies["basket"], secret))
          end

          defp decode({:ok, binary}), do: :erlang.binary_to_term(binary)
          #                               ^^^^^^^^^^^^^^^^^^^^^^
          defp decode(:error), do: %{}
        end`,
      severity: 'info',
    },
    {
      title: 'Verified first',
      good: `
        def cart(conn) do
          {:ok, binary} = Plug.Crypto.verify(conn.secret_key_base, "cart", conn.cookies["cart"])
          :erlang.binary_to_term(binary)
        end`,
    },
    {
      title: 'A signed cookie',
      good: `
        def cart(conn) do
          conn = Plug.Conn.fetch_cookies(conn, signed: ["cart"])
          :erlang.binary_to_term(conn.cookies["cart"], [:safe])
        end`,
    },
    {
      title: "The application's own file, and data of unknown origin",
      good: `
        def load(path, bytes) do
          {path |> File.read!() |> :erlang.binary_to_term(), :erlang.binary_to_term(bytes)}
        end`,
    },
    {
      title: 'A message from another process',
      good: `
        def handle_info({:snapshot, binary}, state) do
          {:noreply, Map.merge(state, :erlang.binary_to_term(binary))}
        end`,
    },
    {
      title: 'Replies from a server that this client chose',
      good: `
        defmodule Shop.Remote do
          def ask(host, port, request) do
            {:ok, socket} = :gen_tcp.connect(host, port, [:binary, packet: 4, active: false])
            :ok = :gen_tcp.send(socket, :erlang.term_to_binary(request))
            {:ok, answer} = :gen_tcp.recv(socket, 0, 5_000)
            :erlang.binary_to_term(answer)
          end
        end`,
    },
    {
      title: 'From a queue',
      severity: 'info',
      bad: `
        def handle_info({:basic_deliver, payload, _meta}, _state) do
          {:noreply, :erlang.binary_to_term(payload)}
          #          ^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Enumerating the term runs a function',
      severity: 'warning',
      bad: `
        def total(conn) do
          %{prices: prices} = :erlang.binary_to_term(conn.params["cart"], [:safe])
          #                   ^^^^^^^^^^^^^^^^^^^^^^
          Enum.sum(prices)
        end`,
    },
    {
      title: 'A project without `plug_crypto`',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:jason, "~> 1.4"}]]\nend',
      },
      bad: `
        def handle_info({:tcp, _socket, data}, _state) do
          {:noreply, :erlang.binary_to_term(data)}
          #          ^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'lib/example.ex': `
          def handle_info({:tcp, _socket, data}, _state) do
            {:noreply, Plug.Crypto.non_executable_binary_to_term(data, [:safe])}
          end`,
          'mix.exs': `
          defmodule Shop.MixProject do
            use Mix.Project
            def project, do: [app: :shop, deps: [{:jason, "~> 1.4"}, {:plug_crypto, "~> 2.0"}]]
          end`,
        },
      ],
    },
  ],
  triggers: { calls: [':erlang.binary_to_term'] },

  *check(file, context) {
    for (const call of callsTo(file, [':erlang.binary_to_term/1', ':erlang.binary_to_term/2'])) {
      const [bytes, options] = call.args;
      const isSafe = options?.kind === 'list' && options.items.some((item) => item.kind === 'atom' && item.value === 'safe');
      const source = bytes && (untrustedSource(file, bytes) ?? (isSafe ? undefined : signedSource(file, bytes)));
      if (!source || (source.from === 'socket' && isClient(file))) continue;
      const fix = decodeSafely(context, call, isSafe);
      yield {
        range: call.callee,
        message: messageFor(source, isSafe),
        ...(isSafe && { severity: runIn(file).has(call) ? 'warning' : 'info' }),
        ...((source.from === 'signed' || source.from === 'queue') && { severity: 'info' as const }),
        related: [{ message: 'The untrusted data enters here.', range: source.at.range }],
        ...(fix ? { fix } : { suggestions: () => withSafeDecoder(file, context.project, call) }),
      };
    }
  },
} satisfies Rule;

/** Where the values come from that a file calls or enumerates: a function among them runs. */
const runIn = onceFor((file: FileFacts): ReadonlySet<Expr> => {
  const run = collect(file.exprs, (e) => {
    if (e.kind === 'apply') return e.fun;
    if (e.kind === 'for') return e.steps.flatMap((step) => (step.kind === 'arrow' ? step.value : []));
    return e.kind === 'call' && (e.module === 'Enum' || e.module === 'Stream' || e.name === 'apply') ? e.args.slice(0, 1) : [];
  });
  return new Set(run.flatMap((e) => originsOf(file, e).flatMap((origin) => ('at' in origin ? origin.at : []))));
});

/** What a client gets from the server that it has chosen is no stranger's. */
const isClient = (file: FileFacts): boolean =>
  callsTo(file, [':gen_tcp.connect', ':ssl.connect']).length > 0 &&
  callsTo(file, [':gen_tcp.accept', ':ssl.handshake', ':gen_udp.open']).length === 0;

function messageFor({ from }: Untrusted, isSafe: boolean): string {
  if (from === 'signed')
    return `Unsafe deserialization of signed data: anyone who obtains the key can run code here. Use \`${decoder}/2\`.`;
  return isSafe
    ? `Unsafe deserialization: \`[:safe]\` still decodes functions from the ${from}, which can run code. Use \`${decoder}/2\`.`
    : `Unsafe deserialization: ${from} data can exhaust the atom table or carry code. Use \`${decoder}/2\` with \`[:safe]\`.`;
}

function decodeSafely({ project }: Context, call: Call, isSafe: boolean): Fix | undefined {
  if (!project?.dependencies.has('plug_crypto') || call.applied || !call.parens || (call.args.length > 1 && !isSafe)) return undefined;
  const last = call.args.at(-1);
  const edits = [replace(call.callee, decoder)];
  if (call.args.length === 1) {
    const at = call.piped ? call.parens.end : (last?.range.end ?? call.parens.end);
    edits.push(insertAt(at, call.piped ? '[:safe]' : ', [:safe]'));
  }
  return { title: 'Reject new atoms and functions when decoding', edits };
}
