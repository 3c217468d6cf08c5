# members: 3
sexton leader transfer --to 1
