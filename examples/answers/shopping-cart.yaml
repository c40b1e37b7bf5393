# Carts where no database is: customers fill them on the train, and a cart that is merged late is still a cart.
#   netsplit decide --answers examples/answers/shopping-cart.yaml
kind: cart
runs: none
offline: true
