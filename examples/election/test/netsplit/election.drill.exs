version 1

drill "one leader in a 3 | 2 split" do
  nodes 5
  split [3, 2]
  scenarios [:cut, :kill_in_cut]
  at_most_one "leader", Election.leader?()
end
