version(6)

alias MyApp.Thing

# Not promised: the last changes after a Redis failover, or a reply on another node than the owner.
# A drill cuts the links between nodes, not those to Redis, and writes to your local Redis.
drill "no acknowledged change is lost when a process moves" do
  scenarios([:cut, :kill, :freeze, :rolling])

  # New ids, because Redis keeps those of earlier runs.
  setup do
    ids = for n <- 1..8, do: "drill-#{System.os_time()}-#{n}"
  end

  write do
    Thing.call(Enum.random(ids), {:put, i, true})
  end

  # What the next owner would load.
  observe do
    keys = for id <- ids, do: "thing:{#{id}}:state"
    saved = Redix.command!(MyApp.Redix, ["MGET" | keys])
    for data <- saved, data, {i, true} <- :erlang.binary_to_term(data), do: i
  end
end
