version 1

defp runs_once?(module) do
  runs? = &(:proc_lib.translate_initial_call(&1) == {module, :init, 1})
  local = Enum.filter(Process.list(), runs?)
  holder = module.whereis()
  is_pid(holder) and local -- [holder] == []
end

drill "what both nodes took for themselves before they met" do
  nodes 2
  scenarios [:meet]
  settle "15s"

  eventually "horde-name-conflict-swallowed", runs_once?(Proofs.Room)
  eventually "syn-wall-clock-conflict", runs_once?(Proofs.Pool)
end
