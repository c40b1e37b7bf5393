version 6

drill "the result of Shop.sold survives" do
  nodes 2
  scenarios [:kill]
  settle "2s"
  setup Shop.sell()
  observe Shop.sold()
end
