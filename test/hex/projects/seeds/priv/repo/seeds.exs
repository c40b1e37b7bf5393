2 = Shop.item(0)
