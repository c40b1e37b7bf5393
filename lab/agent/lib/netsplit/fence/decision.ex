defmodule Netsplit.Fence.Decision do
  @moduledoc "The strict fence's rules, as a pure function. They apply only to what is allowed."

  @typedoc """
  `:open` is a connection, a look-up or the start of a program. `:send` is data for a socket or a
  program that a boot opened. `:write` changes a file in an allowed folder.
  """
  @type access :: :open | :send | :write

  @typedoc """
  What `--explore` is trying: nothing yet, the `:idle` application before any call, the `:resting`
  one after some, a `:fenced` call, or a `:passing` one that `--explore-with` names.
  """
  @type trial :: :none | :idle | :resting | :fenced | :passing

  @typedoc """
  `needed` counts the first boot's accesses to the target, and `used` this boot's, including this
  one. `passed?` means that the target is open for good, `busy?` that the idle application sends to
  it, and `made_up?` that `--explore` generates all calls.
  """
  @type facts :: %{
          phase: Netsplit.Fence.Phase.t(),
          trial: trial,
          needed: non_neg_integer,
          used: pos_integer,
          passed?: boolean,
          busy?: boolean,
          made_up?: boolean
        }

  @typedoc """
  All but `:refuse` go ahead. `:need` is counted for later boots, and `:repeat` is such a later
  access. `:pass` opens the target on later nodes, and `:busy` makes it busy.
  """
  @type t :: :permit | :need | :repeat | :pass | :busy | :refuse

  @boots [:boot, :settling]

  @spec decide(access, facts) :: t
  def decide(:send, %{made_up?: false}), do: :permit
  def decide(:send, %{phase: :first_boot, used: 1}), do: :need
  def decide(:send, %{phase: :first_boot}), do: :permit
  def decide(:send, %{trial: :idle}), do: :busy
  def decide(:send, %{busy?: true}), do: :permit

  def decide(:send, %{needed: needed, phase: phase, trial: trial})
      when needed > 0 and (phase in @boots or trial == :none),
      do: :repeat

  def decide(:write, %{phase: phase}) when phase in [:first_boot, :boot], do: :permit
  def decide(_access, %{phase: :running, trial: :passing}), do: :pass
  def decide(_access, %{passed?: true}), do: :permit
  def decide(:open, %{phase: :first_boot}), do: :need

  def decide(:open, %{phase: phase, used: used, needed: needed})
      when phase in @boots and used <= needed,
      do: :repeat

  def decide(_access, _facts), do: :refuse
end
