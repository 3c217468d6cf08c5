# members: 3
