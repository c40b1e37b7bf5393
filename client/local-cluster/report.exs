defmodule Netsplit.LocalNode.Report do
  @moduledoc "Says after a heal what ran on both sides, in each terminal and to the extension."

  import Netsplit.LocalNode.Owner, only: [tell: 1]
  alias Netsplit.LocalNode.Names

  # A registry with more names than this gets one line for all.
  @named 3

  @doc "Call it on one node. The wait for the registries does not block the caller."
  @spec after_heal([node]) :: term
  def after_heal(running) do
    {nodes, registries, twice} = Names.compare(running)
    missed = if running -- nodes != [], do: " No reply from #{join(running -- nodes)}."
    scope = "Compared only the names in #{join(Enum.map(registries, &inspect/1))}"

    if twice == [] do
      publish(nodes, "compared", ["#{scope}: none was in use on both sides at the heal.#{missed}"])
    else
      say(nodes, "Waiting for the registries to settle…")
      spawn(fn -> report(Names.settle(twice, nodes), nodes, "#{scope}.#{missed}") end)
    end
  end

  defp report(outcomes, nodes, scope) do
    for module <- modules(outcomes),
        source = module.module_info(:compile)[:source],
        do: tell("source #{inspect(module)} #{source}")

    by_registry = Enum.chunk_by(outcomes, &elem(&1.key, 0))
    publish(nodes, "twice", Enum.flat_map(by_registry, &lines/1) ++ [scope])
  end

  defp lines(outcomes) when length(outcomes) <= @named do
    for %{key: {registry, name}, modules: modules, copies: copies} <- outcomes do
      "#{text(name)} in #{inspect(registry)}#{of(modules -- [name])} " <>
        "ran on #{join(Keyword.keys(copies))} at once. #{fate(copies)}"
    end
  end

  defp lines([%{key: {registry, _name}} | _] = outcomes) do
    examples = Enum.take(Enum.uniq(Enum.uniq_by(outcomes, & &1.modules) ++ outcomes), @named)
    copies = Enum.flat_map(outcomes, & &1.copies)
    doubled = Enum.count(outcomes, &match?([_, _ | _], nodes_in(&1.copies, :runs)))
    ended = Enum.sort(Enum.frequencies(nodes_in(copies, :ended)))
    counts = join(for {node, count} <- ended, do: "#{count} on #{node}")

    sentences = [
      "#{length(outcomes)} names in #{inspect(registry)}#{of(modules(outcomes))} ran on several " <>
        "nodes at once, such as #{join(Enum.map(examples, &text(elem(&1.key, 1))))}.",
      ended != [] && "Copies that ended, with their state: #{counts}.",
      doubled > 0 && "Names with several copies that still run: #{doubled}.",
      unknown(copies)
    ]

    [paragraph(sentences)]
  end

  defp fate(copies) do
    {ended, runs} = {nodes_in(copies, :ended), nodes_in(copies, :runs)}

    paragraph([
      match?([_], ended) && "The copy on #{join(ended)} ended, with its state.",
      match?([_, _ | _], ended) && "The copies on #{join(ended)} ended, with their state.",
      match?([_, _ | _], runs) && "The copies on #{join(runs)} still run.",
      unknown(copies)
    ])
  end

  defp unknown(copies) do
    nodes = Enum.uniq(nodes_in(copies, :unknown))
    nodes != [] && "What still runs on #{join(nodes)} is unknown: no reply."
  end

  defp nodes_in(copies, state), do: for({node, ^state} <- copies, do: node)
  defp modules(outcomes), do: Enum.uniq(Enum.flat_map(outcomes, & &1.modules))

  defp of([]), do: ""
  defp of(modules), do: " (#{Enum.map_join(modules, ", ", &inspect/1)})"

  defp text(name), do: inspect(name, limit: 8, printable_limit: 60)
  defp paragraph(sentences), do: sentences |> Enum.filter(& &1) |> Enum.join(" ")

  defp join([_, _, _ | _] = items), do: "#{hd(items)}, #{join(tl(items))}"
  defp join(items), do: Enum.join(items, " and ")

  defp publish(nodes, word, lines) do
    Enum.each(lines, &say(nodes, &1))
    tell(Enum.join([word | lines], " "))
  end

  defp say(nodes, line),
    do: Enum.each(nodes, &Process.send({Netsplit.LocalNode, &1}, {:say, line}, [:noconnect]))
end
