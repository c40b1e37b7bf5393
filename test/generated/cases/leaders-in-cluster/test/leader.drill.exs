version(5)

drill "a holder whose links are full stops its child" do
  steps timeout: "4m" do
    on(:a, Shop.Leader.Raft.form())
    holder = wait_until(Enum.find(nodes(), &on(&1, Shop.Leader.fence())), timeout: "90s")

    # A follower has to send each renewal over a link.
    wait_until(on(holder, follows?()), timeout: "60s")
    cut(holder, traffic: true)
    wait_until(on(holder, Shop.Leader.fence() == nil), timeout: "29s")
  end
end

def follows? do
  own = {:leader, node()}
  {:ok, members, leader} = :ra.members(own)
  if leader == own, do: :ra.transfer_leadership(own, hd(members -- [own]))
  leader != own
end
