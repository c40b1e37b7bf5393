defmodule Netsplit.Explore do
  @moduledoc """
  Handles the CLI's requests during `netsplit drill --explore`. They are documented in
  `lab/drill/calls/explore.ts`.
  """

  alias Netsplit.Explore.{Candidates, Rehearsal}

  @spec survey(Candidates.options()) :: map
  def survey(options) do
    {candidates, survey} = Candidates.find(options)
    :persistent_term.put(__MODULE__, {candidates, options.changed != nil})
    survey
  end

  @spec rehearse(%{functions: [String.t()], preferred: [map]}) :: map
  def rehearse(%{functions: allowed, preferred: preferred}) do
    {candidates, deploy?} = :persistent_term.get(__MODULE__)
    Rehearsal.run(Enum.filter(candidates, &(&1.name in allowed)), preferred, deploy?)
  end
end
