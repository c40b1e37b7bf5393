defmodule Netsplit.LocalNode.Report do
  @moduledoc "Says after a heal what ran on both sides, in each terminal and to the extension."

  import Netsplit.LocalNode.Owner, only: [tell: 2]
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
      publish([], nodes, "#{scope}: none was in use on both sides at the heal.#{missed}")
    else
      say(nodes, "Waiting for the registries to settle…")
      spawn(fn -> publish(Names.settle(twice, nodes), nodes, "#{scope}.#{missed}") end)
    end
  end

  # The extension's `HealReport` has the fields of the message.
  defp publish(outcomes, nodes, scope) do
    by_registry = Enum.chunk_by(outcomes, &elem(&1.key, 0))
    lines = Enum.flat_map(by_registry, &lines/1) ++ [scope]
    Enum.each(lines, &say(nodes, &1))

    sources =
      for module <- modules(outcomes),
          source = module.module_info(:compile)[:source],
          do: %{module: inspect(module), file: to_string(source)}

    tell("healed", %{lines: lines, hasDuplicates: outcomes != [], sources: sources})
  end

  defp lines(outcomes) when length(outcomes) <= @named do
    for %{key: {registry, name}, modules: modules, holder: holder, copies: copies} <- outcomes do
      subject = "#{text(name)} in #{inspect(registry)}#{of(modules -- [name])}"

      paragraph([
        "#{subject} ran on #{join(Keyword.keys(copies))} at once.",
        holder(holder) | fate(copies)
      ])
    end
  end

  defp lines([%{key: {registry, _name}} | _] = outcomes) do
    examples = Enum.take(Enum.uniq(Enum.uniq_by(outcomes, & &1.modules) ++ outcomes), @named)
    copies = Enum.flat_map(outcomes, & &1.copies)
    holders = Enum.sort(Enum.frequencies_by(outcomes, &kind(&1.holder)))
    {ended, nameless} = {counts(copies, :ended), counts(copies, :nameless)}

    sentences = [
      "#{length(outcomes)} names in #{inspect(registry)}#{of(modules(outcomes))} ran on several " <>
        "nodes at once, such as #{join(Enum.map(examples, &text(elem(&1.key, 1))))}.",
      "Who has them now: #{join(for {kind, count} <- holders, do: "#{kind} (#{count})")}.",
      ended != [] && "Copies that ended, with their state: #{join(ended)}.",
      nameless != [] && "Copies that run on without their name: #{join(nameless)}.",
      unknown(copies)
    ]

    [paragraph(sentences)]
  end

  defp holder({:copy, node}), do: "The copy on #{node} has the name now."
  defp holder({:new, node}), do: "A new process on #{node} has the name now."
  defp holder(:nobody), do: "Nobody has the name now."
  defp holder(:disputed), do: "The nodes still disagree on who has the name."

  defp kind({:copy, _node}), do: "one of the copies"
  defp kind({:new, _node}), do: "a new process"
  defp kind(:nobody), do: "nobody"
  defp kind(:disputed), do: "the nodes disagree"

  defp fate(copies) do
    {ended, nameless} = {nodes_in(copies, :ended), nodes_in(copies, :nameless)}

    [
      match?([_], ended) && "The copy on #{join(ended)} ended, with its state.",
      match?([_, _ | _], ended) && "The copies on #{join(ended)} ended, with their state.",
      match?([_], nameless) && "The copy on #{join(nameless)} runs on without the name.",
      match?([_, _ | _], nameless) && "The copies on #{join(nameless)} run on without the name.",
      unknown(copies)
    ]
  end

  defp counts(copies, state) do
    for {node, count} <- Enum.sort(Enum.frequencies(nodes_in(copies, state))),
        do: "#{count} on #{node}"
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

  defp say(nodes, line),
    do: Enum.each(nodes, &Process.send({Netsplit.LocalNode, &1}, {:say, line}, [:noconnect]))
end
